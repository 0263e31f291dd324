/** `mon ok-to-rm <name>`: whether there would still be a quorum without that monitor. */
import { ERRNO } from '#ceph/errno.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { done, failed } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const monOkToRm = monitorCommand({
  signature: 'mon ok-to-rm name=id,type=CephString',
  help: 'check whether removing the specified mon would break quorum',
  module: 'mon',
  perms: 'r',
  run: ({ monmap, quorum }, _context, { args: { id }, fields }) => {
    if (!fields.has('id')) return failed(ERRNO.EINVAL, 'must specify a monitor id')
    const rank = monmap.ranks.indexOf(id)
    if (rank < 0) return done(`mon.${id} does not exist`)
    const breaksQuorum =
      quorum.ranks.includes(rank) && quorum.ranks.length - 1 < minQuorum(monmap.ranks.length - 1)
    return breaksQuorum
      ? failed(ERRNO.EBUSY, `removing mon.${id} would break quorum`)
      : done(`safe to remove mon.${id}`)
  },
})
