/**
 * Extends beacon timeouts while the leader is under load. Beacons wait in the same queues as all other messages. A leader that mistook its
 * own backlog for missing beacons would mark the daemons down, their boot messages would delay further beacons, and so on.
 *
 * Differs (timing): While more than a thousand requests wait at the leader, the beacon timeouts of managers, metadata servers and OSDs
 *          are five minutes longer. For OSDs this also applies during a sustained rate of over twenty logins or boots a second.
 *          Failure reports from other OSDs are handled as usual.
 */

/**
 * The leader's load. For `overload`, see detector/load.ts; `behind` means that more than QUEUED_REQUESTS_MAX requests are
 * queued.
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
