/** `mgr services`: prints the addresses of the services that modules offer. Source: ceph src/mon/MgrMonitor.cc preprocess_command. */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { serviceCommand } from '#service/command/command.ts'
import { prettyOutput } from '#service/command/reply.ts'

export const mgrServices = serviceCommand({
  service: 'mgr',
  signature: 'mgr services',
  help: 'list service endpoints provided by mgr modules',
  module: 'mgr',
  perms: 'r',
  query: ({ services }, _request, command) =>
    prettyOutput(command, new Map(sortedEntries(services.mgr.map.services, byBytes))),
})
