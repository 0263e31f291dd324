/** `mon ok-to-stop <name>…`: whether the other monitors would still have a quorum. */
import { ERRNO } from '#ceph/errno.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { quorumNames } from '#monitor/operator/status/mon-status.ts'
import { done, failed } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const monOkToStop = monitorCommand({
  signature: 'mon ok-to-stop name=ids,type=CephString,n=N',
  help: 'check whether mon(s) can be safely stopped without reducing immediate availability',
  module: 'mon',
  perms: 'r',
  run: (state, { release }, { args: { ids }, fields }) => {
    if (!fields.has('ids')) return failed(ERRNO.EINVAL, 'unrecognized command')
    const unknownNames =
      release < SINCE.okToStopNamesUnknown ? [] : ids.filter((name) => !state.monmap.mons.has(name))
    if (unknownNames.length > 0) return done(`invalid mon(s) specified: [${unknownNames.join(',')}]`)
    const remaining = quorumNames(state).filter((name) => !ids.includes(name))
    return remaining.length < minQuorum(state.monmap.ranks.length)
      ? failed(
          ERRNO.EBUSY,
          `not enough monitors would be available (${remaining.join(',')}) after stopping mons [${ids.join(',')}]`,
        )
      : done(`quorum should be preserved (${remaining.join(',')}) after stopping [${ids.join(',')}]`)
  },
})
