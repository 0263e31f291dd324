/**
 * `mds count-metadata PROPERTY`: counts the daemons for each value of a metadata property.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::count_metadata.
 */
import { serviceCommand } from '#service/command/command.ts'
import { countMetadata } from '#service/command/count-metadata.ts'
import { prettyOutput, streamed } from '#service/command/reply.ts'

export const mdsCountMetadata = serviceCommand({
  service: 'mdsmap',
  signature: 'mds count-metadata name=property,type=CephString',
  help: 'count MDSs by metadata field property',
  module: 'mds',
  perms: 'r',
  query: ({ services }, _request, command) =>
    streamed(
      prettyOutput(command, new Map(countMetadata(services.mdsmap.metadata.values(), command.args.property))),
    ),
})
