/**
 * Beacons wait in the same queues as everything else. A leader that took its own delay for the silence of daemons would mark
 * them down, their boots would delay further beacons, and so on without end. So daemons get more time while it is under load.
 *
 * Differs (timing): While more than a thousand requests wait at the leader, managers and metadata servers may be silent for five
 *          minutes longer; OSDs also during sustained logins or boots, over twenty a second. Reports of failed OSDs count as always.
 */

/** `overload`: see monitor/lease/overload.ts. `behind`: more than WAITING_MAX requests wait. */
export type Load = 'usual' | 'overload' | 'behind'

export const WAITING_MAX = 1000
const EXTRA_MS = 300_000

/** For OSDs, whose peers report them long before their beacons are missed. */
export const extraForOsdsMs = (load: Load): number => (load === 'usual' ? 0 : EXTRA_MS)

/** For daemons that only their beacons watch. Many logins alone must not delay their replacement. */
export const extraForOthersMs = (load: Load): number => (load === 'behind' ? EXTRA_MS : 0)
