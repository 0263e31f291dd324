/** `mgr stat`. Source: ceph src/mon/MgrMonitor.cc preprocess_command. */
import { serviceCommand } from '#service/command/command.ts'
import { prettyOutput } from '#service/command/reply.ts'

export const mgrStat = serviceCommand({
  service: 'mgr',
  signature: 'mgr stat',
  help: 'dump basic info about the mgr cluster state',
  module: 'mgr',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { map } = services.mgr
    return prettyOutput(command, {
      epoch: map.epoch,
      available: map.available,
      active_name: map.activeName,
      num_standby: map.standbys.size,
    })
  },
})
