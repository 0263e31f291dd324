/** `mds versions`: counts the daemons by Ceph version. Source: ceph src/mon/MDSMonitor.cc MDSMonitor::count_metadata. */
import { serviceCommand } from '#service/command/command.ts'
import { countMetadata } from '#service/command/count-metadata.ts'
import { prettyOutput, streamed } from '#service/command/reply.ts'

export const mdsVersions = serviceCommand({
  service: 'mdsmap',
  signature: 'mds versions',
  help: 'check running versions of MDSs',
  module: 'mds',
  perms: 'r',
  query: ({ services }, _request, command) =>
    streamed(
      prettyOutput(command, new Map(countMetadata(services.mdsmap.metadata.values(), 'ceph_version'))),
    ),
})
