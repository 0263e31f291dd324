/** The clock skew between monitors above which a warning is raised. */
import type { Options } from '#ceph/config/options.ts'
import type { LeaseState } from '#monitor/lease/state.ts'

/**
 * The skew that is allowed under the strict lease protocol, as a fraction of auth_service_ticket_ttl. Tickets are renewed, and their keys
 * rotated, long before they expire.
 */
const TICKET_TTL_FRACTION = 1 / 60

/**
 * Returns the allowed clock skew in seconds. Under Ceph's lease protocol a lease ends at a wall-clock time, so mon_clock_drift_allowed
 * (0.05 s by default) applies.
 *
 * Differs (output): Under the strict lease protocol, which compares no clocks, clock skew is reported only above one minute, unless
 * mon_clock_drift_allowed is set. Only tickets are at risk then, and they are valid for an hour. Ceph reports a skew above 0.05 s.
 */
export const allowedSkew = (rule: LeaseState['rule'], options: Options): number => {
  const allowed = options.float('mon_clock_drift_allowed')
  const isConfigured = options.levelOf('mon_clock_drift_allowed') !== 'default'
  if (rule !== 'strict' || isConfigured) return allowed
  return Math.max(allowed, options.float('auth_service_ticket_ttl') * TICKET_TTL_FRACTION)
}
