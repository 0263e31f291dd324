/** `mon scrub`: the leader compares its store with those of its peons. The result appears in the cluster log. */
import { ERRNO } from '#ceph/errno.ts'
import { done, failed } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const monScrub = monitorCommand({
  signature: 'mon scrub',
  help: 'scrub the monitor stores',
  module: 'mon',
  perms: 'rw',
  isLeaderOnly: true,
  run: ({ scrub }) => (scrub === undefined ? done() : failed(ERRNO.EBUSY, '')),
  task: { _tag: 'Scrub' },
})
