/** `osd versions`: the number of up OSDs that run each version. */
import { serviceCommand } from '#service/command/command.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'
import { countOsdMetadata } from '../metadata.ts'

export const osdVersions = serviceCommand({
  service: 'osdmap',
  signature: 'osd versions',
  help: 'check running versions of OSDs',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) =>
    longReply(longStructured(command, countOsdMetadata(context, 'ceph_version'))),
})
