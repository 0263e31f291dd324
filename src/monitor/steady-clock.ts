/**
 * The clock by which the core measures timeouts, ages and intervals. It shows the time of day when the process starts, and then
 * follows the monotonic `awakeMs`, so that 0 is long ago. Its readings mean nothing to another process: what is stored or sent has
 * the time of day.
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
  { awakeOriginMs }: { readonly awakeOriginMs?: number },
  { now, awakeMs }: { readonly now: number; readonly awakeMs: number },
): Instant => ({ now, steadyMs: awakeOriginMs === undefined ? now : Math.floor(awakeOriginMs + awakeMs) })

/** By how much the time of day was set ahead since the process started. */
// eslint-disable-next-line no-restricted-syntax -- Compares the two clocks.
export const steppedMs = ({ now, steadyMs }: Instant): number => now - steadyMs

/** The time of day of a reading of the steady clock, for output. */
export const timeOfDayMs = (at: Instant, readingMs: number): number => readingMs + steppedMs(at)
