/**
 * Shared by `mon add disallowed_leader` and `mon rm disallowed_leader`.
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { ELECTION_STRATEGY, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { failed } from '../command/reply.ts'
import type { CommandReply } from '../contract.ts'

/** Returns an error reply if mon.`name` cannot be allowed or disallowed as leader; otherwise undefined. */
export const leaderProblem = (map: MonMap, name: string): CommandReply | undefined => {
  if (map.strategy === ELECTION_STRATEGY.classic)
    return failed(ERRNO.EINVAL, 'You cannot disallow monitors in your current election mode')
  return map.mons.has(name) ? undefined : failed(ERRNO.ENOENT, `mon.${name} does not exist`)
}
