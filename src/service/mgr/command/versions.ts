/** `mgr versions`: counts the managers for each version. Source: ceph src/mon/MgrMonitor.cc count_metadata. */
import { serviceCommand } from '#service/command/command.ts'
import { countMetadata } from '#service/command/count-metadata.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { daemonMetadata } from '../summary.ts'

export const mgrVersions = serviceCommand({
  service: 'mgr',
  signature: 'mgr versions',
  help: 'check running versions of ceph-mgr daemons',
  module: 'mgr',
  perms: 'r',
  query: (context, _request, command) =>
    prettyOutput(command, new Map(countMetadata(daemonMetadata(context).values(), 'ceph_version'))),
})
