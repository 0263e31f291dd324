/**
 * `mon set election_strategy <strategy>`. The new monmap causes an election, which uses the new strategy.
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command.
 * Differs (accepts): in stretch mode, `mon set election_strategy connectivity` succeeds and changes nothing. Ceph 20 replies with EINVAL.
 */
import { ERRNO } from '#ceph/errno.ts'
import { ELECTION_STRATEGY } from '#ceph/map/mon-map/mon-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'

const STRATEGIES: ReadonlyMap<string, number> = new Map(Object.entries(ELECTION_STRATEGY))

export const monSetElectionStrategy = serviceCommand({
  service: 'monmap',
  signature: 'mon set election_strategy name=strategy,type=CephString',
  help: 'set the election strategy to use; choices classic, disallow, connectivity',
  module: 'mon',
  perms: 'rw',
  update: ({ monmap, release }, pendings, request, { args: { strategy: name } }) => {
    const strategy = STRATEGIES.get(name)
    if (strategy === undefined) return replied(request, failed(ERRNO.EINVAL, ''))
    if (release >= SINCE.fixedStretchStrategy && strategy === monmap.strategy)
      return replied(request, done(`You are already in ${name} election strategy`))
    if (release >= SINCE.fixedStretchStrategy && monmap.stretchModeEnabled)
      return replied(
        request,
        failed(
          ERRNO.EINVAL,
          'Stretch mode is enabled, so you cannot change the election strategy; please disable stretch mode first!',
        ),
      )
    return changeMonmap(pendings, request, done(), (map) => ({ ...map, strategy }))
  },
})
