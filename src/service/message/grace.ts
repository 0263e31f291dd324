/**
 * Extends beacon timeouts after the loss of a monitor, and while the leader is under load. Beacons wait in the same queues as all other
 * messages. A leader that mistook its own backlog for missing beacons would mark the daemons down, their boot messages would delay further
 * beacons, and so on.
 *
 * Differs (timing): While more than a thousand requests wait for their turn at the leader, the beacon timeouts of managers, metadata servers and
 *          OSDs are five minutes longer. For OSDs this also applies during a sustained rate of over twenty logins or boots a second.
 *          Failure reports from other OSDs are handled as usual.
 */
import type { Context } from '../contract.ts'

/**
 * The leader's load. For `overload`, see consensus/detector/load.ts; `behind` means that more than QUEUED_REQUESTS_MAX requests
 * wait for their turn.
 */
export type Load = 'usual' | 'overload' | 'behind'

export const QUEUED_REQUESTS_MAX = 1000
const EXTRA_GRACE_MS = 300_000

/**
 * Returns the extra beacon grace for OSDs. It applies to both `overload` and `behind`, because peer OSDs report a real failure long before
 * the beacon timeout.
 */
export const extraOsdGraceMs = (load: Load): number => (load === 'usual' ? 0 : EXTRA_GRACE_MS)

/**
 * Returns the extra beacon grace for daemons whose failure is detected only by missing beacons. Many logins alone must not delay their
 * failover.
 */
export const extraMgrMdsGraceMs = (load: Load): number => (load === 'behind' ? EXTRA_GRACE_MS : 0)

export const isMonMissing = ({ quorum, monmap }: Context): boolean =>
  quorum.ranks.length < monmap.ranks.length

/**
 * Returns the extra beacon grace, while a monitor is missing, for a daemon from which the quorum has had no beacon yet. Ceph's
 * monitors need 15 s by default to notice that one of them is unresponsive and to elect a leader, and only then start the timeouts. A daemon that
 * is cut off with that monitor must not lose this time to a faster election. The extra grace is at most `graceMs`, so that short timeouts
 * stay short.
 *
 * Source: ceph src/mon/Paxos.cc Paxos::lease_ack_timeout, lease_timeout; src/mon/Elector.cc Elector::reset_timer.
 */
export const extraElectionGraceMs = ({ options }: Context, graceMs: number): number => {
  const cephElectionMs =
    options.ms('mon_lease') * options.float('mon_lease_ack_timeout_factor') +
    options.ms('mon_election_timeout')
  return Math.min(graceMs, cephElectionMs)
}
