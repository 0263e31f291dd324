/** `osd count-metadata <property>`: the number of OSDs for each value of the property. */
import { serviceCommand } from '../../../command.ts'
import { countMetadata } from '../../../count-metadata.ts'
import { alwaysJson } from '../../output.ts'
import { metadataOfOsds } from '../metadata.ts'

export const osdCountMetadata = serviceCommand({
  service: 'osdmap',
  signature: 'osd count-metadata name=property,type=CephString',
  help: 'count OSDs by metadata field property',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) =>
    alwaysJson(
      command,
      new Map(countMetadata(metadataOfOsds(context, command.args.property).values(), command.args.property)),
    ),
})
