/** `mon add disallowed_leader <name>`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'
import { leaderProblem } from '../disallowed-leader.ts'

export const monAddDisallowedLeader = serviceCommand({
  service: 'monmap',
  signature: 'mon add disallowed_leader name=name,type=CephString',
  help: 'prevent the named mon from being a leader',
  module: 'mon',
  perms: 'rw',
  absent: '',
  update: (_context, pendings, request, { args: { name } }) => {
    const { map } = pendings.monmap
    const problem = leaderProblem(map, name)
    if (problem !== undefined) return replied(request, problem)
    if (map.disallowedLeaders.has(name)) return replied(request, done(`mon.${name} is already disallowed`))
    if (map.disallowedLeaders.size === map.mons.size - 1)
      return replied(request, failed(ERRNO.EINVAL, `mon.${name} is the only remaining allowed leader!`))
    return changeMonmap(pendings, request, done(), (pendingMap) => ({
      ...pendingMap,
      disallowedLeaders: new Set(pendingMap.disallowedLeaders).add(name),
    }))
  },
})
