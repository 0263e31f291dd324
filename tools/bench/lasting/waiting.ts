/** The share of time that clients wait. */

/** A client's pause between a reply and its next write. */
export const PAUSE_MS = 200
const SLOW_WRITE_MS = 500

/**
 * The mean share of the time from `fromMs` to `toMs` that a client spent in slow writes, including one that is still unanswered.
 * `clients` has the times of each client's replies, ascending.
 */
export const waitingShare = (
  clients: readonly (readonly number[])[],
  fromMs: number,
  toMs: number,
): number => {
  let waitedMs = 0
  for (const ackedMs of clients) {
    let sentMs = -Infinity
    for (const endMs of [...ackedMs.filter((ms) => ms < toMs), toMs]) {
      if (endMs > fromMs && endMs - sentMs > SLOW_WRITE_MS) waitedMs += endMs - Math.max(sentMs, fromMs)
      sentMs = endMs + PAUSE_MS
    }
  }
  return waitedMs / (clients.length * (toMs - fromMs))
}
