/** `mon ok-to-add-offline`: whether there would still be a quorum with one more monitor that is not running. */
import { ERRNO } from '#ceph/errno.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { done, failed } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const monOkToAddOffline = monitorCommand({
  signature: 'mon ok-to-add-offline',
  help: 'check whether adding a mon and not starting it would break quorum',
  module: 'mon',
  perms: 'r',
  run: ({ monmap, quorum }) =>
    quorum.ranks.length < minQuorum(monmap.ranks.length + 1)
      ? failed(ERRNO.EBUSY, 'adding a monitor may break quorum (until that monitor starts)')
      : done('adding another mon that is not yet online will not break quorum'),
})
