/** `osd count-metadata <property>`: the number of up OSDs for each value of the property. */
import { serviceCommand } from '#service/command/command.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'
import { countOsdMetadata } from '../metadata.ts'

export const osdCountMetadata = serviceCommand({
  service: 'osdmap',
  signature: 'osd count-metadata name=property,type=CephString',
  help: 'count OSDs by metadata field property',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) =>
    longReply(longStructured(command, countOsdMetadata(context, command.args.property))),
})
