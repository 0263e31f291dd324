/**
 * `mgr count-metadata PROPERTY`: counts the managers for each value of a metadata property. Source: ceph src/mon/MgrMonitor.cc
 * count_metadata.
 */
import { serviceCommand } from '#service/command/command.ts'
import { countMetadata } from '#service/command/count-metadata.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { daemonMetadata } from '../summary.ts'

export const mgrCountMetadata = serviceCommand({
  service: 'mgr',
  signature: 'mgr count-metadata name=property,type=CephString',
  help: 'count ceph-mgr daemons by metadata field property',
  module: 'mgr',
  perms: 'r',
  query: (context, _request, command) =>
    prettyOutput(command, new Map(countMetadata(daemonMetadata(context).values(), command.args.property))),
})
