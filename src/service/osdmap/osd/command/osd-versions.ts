/** `osd versions`: the number of OSDs that run each version. */
import { serviceCommand } from '../../../command.ts'
import { countMetadata } from '../../../count-metadata.ts'
import { alwaysJson } from '../../output.ts'
import { metadataOfOsds } from '../metadata.ts'

export const osdVersions = serviceCommand({
  service: 'osdmap',
  signature: 'osd versions',
  help: 'check running versions of OSDs',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) =>
    alwaysJson(
      command,
      new Map(countMetadata(metadataOfOsds(context, 'ceph_version').values(), 'ceph_version')),
    ),
})
