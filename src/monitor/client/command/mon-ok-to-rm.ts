/** `mon ok-to-rm <name>`: whether there would still be a quorum without that monitor. */
import { ERRNO } from '../../../service/errno.ts'
import { done, failed } from '../../../service/reply.ts'
import { minQuorum } from '../../../map/mon-map/rank.ts'
import { monitorCommand } from './monitor-command.ts'
import { remainingWithout } from '../../commit/sync/follower/copy.ts'

export const monOkToRm = monitorCommand({
  signature: 'mon ok-to-rm name=id,type=CephString',
  help: 'check whether removing the specified mon would break quorum',
  module: 'mon',
  perms: 'r',
  run: (state, { steadyMs }, { args: { id }, fields }) => {
    const { monmap, quorum } = state
    if (!fields.has('id')) return failed(ERRNO.EINVAL, 'must specify a monitor id')
    const rank = monmap.ranks.indexOf(id)
    if (rank < 0) return done(`mon.${id} does not exist`)
    const size = monmap.ranks.length - 1
    const breaksQuorum =
      quorum.ranks.includes(rank) && remainingWithout(state, steadyMs, [id], size).length < minQuorum(size)
    return breaksQuorum
      ? failed(ERRNO.EBUSY, `removing mon.${id} would break quorum`)
      : done(`safe to remove mon.${id}`)
  },
})
