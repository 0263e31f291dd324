/** The share of time that clients wait. */
import { median } from '#tools/harness/median.ts'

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

/**
 * Combines the lines that the turns of a case have printed, such as `66 %, 5`, into the median share, the worst share, and the median
 * number of elections. A turn that has failed has no line.
 */
export const cellOfTurns = (lines: readonly (string | undefined)[]): string => {
  const turns = lines.map((line) => /^(\d+) %, (\d+)$/.exec(line ?? ''))
  if (turns.includes(null)) return 'failed'
  const shares = turns.map((turn) => Number(turn?.[1]))
  const worst = lines.length === 1 ? '' : ` (${Math.max(...shares)} %)`
  return `${median(shares)} %${worst}, ${median(turns.map((turn) => Number(turn?.[2])))}`
}
