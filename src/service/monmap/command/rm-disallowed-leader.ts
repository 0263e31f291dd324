/** `mon rm disallowed_leader <name>`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import { serviceCommand } from '#service/command/command.ts'
import { replied, done } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'
import { leaderProblem } from '../disallowed-leader.ts'

export const monRmDisallowedLeader = serviceCommand({
  service: 'monmap',
  signature: 'mon rm disallowed_leader name=name,type=CephString',
  help: 'allow the named mon to be a leader again',
  module: 'mon',
  perms: 'rw',
  absent: '',
  update: (_context, pendings, request, { args: { name } }) => {
    const { map } = pendings.monmap
    // Differs (safe): If all monitors are disallowed leaders, `mon rm disallowed_leader` works under the classic election strategy
    // too, so that the strategy can be changed afterwards.
    const areAllDisallowed =
      map.mons.has(name) && map.ranks.every((other) => map.disallowedLeaders.has(other))
    const problem = areAllDisallowed ? undefined : leaderProblem(map, name)
    if (problem !== undefined) return replied(request, problem)
    if (!map.disallowedLeaders.has(name)) return replied(request, done(`mon.${name} is already allowed`))
    return changeMonmap(pendings, request, done(), (pendingMap) => ({
      ...pendingMap,
      disallowedLeaders: new Set([...pendingMap.disallowedLeaders].filter((other) => other !== name)),
    }))
  },
})
