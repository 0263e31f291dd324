/**
 * The clock by which the core measures timeouts, ages and intervals. It equals the wall clock when the process starts, and then follows the
 * monotonic `awakeMs`, so that 0 is long ago. Its readings mean nothing to another process: stored and sent times use the wall clock.
 *
 * Differs (timing): A step of the system clock neither expires nor prolongs sessions and the grace periods of daemons: they are
 * measured with a monotonic clock.
 */

/** Both clocks at one moment. */
export interface Instant {
  readonly now: number
  readonly steadyMs: number
}

export const instantOf = (
  { awakeOriginMs }: { readonly awakeOriginMs: number },
  { now, awakeMs }: { readonly now: number; readonly awakeMs: number },
): Instant => ({ now, steadyMs: Math.floor(awakeOriginMs + awakeMs) })

/** Returns how far the wall clock has been set forward since the process started. */
// eslint-disable-next-line no-restricted-syntax -- Compares the two clocks.
export const steppedMs = ({ now, steadyMs }: Instant): number => now - steadyMs

/** Converts a reading of the steady clock to wall-clock time, for output. */
export const timeOfDayMs = (at: Instant, readingMs: number): number => readingMs + steppedMs(at)
