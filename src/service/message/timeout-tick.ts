/**
 * Requests ticks for the moments at which grace periods end. For example, the active MDS sends its last beacon at 1 s. The regular tick
 * at 15 s finds that its grace period ends at 16 s, and requests a tick for then; clients would otherwise wait until 20 s.
 *
 * Differs (timing): A silent manager or MDS is replaced, and an OSD with enough failure reports is marked down, when its grace period ends.
 * Ceph waits for the next tick, up to mon_tick_interval later.
 */
import type { Context, ServiceEffect } from '../contract.ts'

/** Timers can fire a millisecond early, so one that must not is set this much later. */
export const TIMER_MARGIN_MS = 5

/** Requests a tick for the earliest future time among `timesMs`, unless a regular tick is certain to come first. */
export const tickAtEarliest = (
  { steadyMs, options }: Context,
  timesMs: readonly number[],
): readonly ServiceEffect[] => {
  const atMs = timesMs.reduce(
    (earliest, ms) => (ms >= steadyMs ? Math.min(earliest, ms) : earliest),
    Infinity,
  )
  return atMs - steadyMs <= options.ms('mon_tick_interval')
    ? [{ _tag: 'TickAt', atMs: atMs + TIMER_MARGIN_MS }]
    : []
}
