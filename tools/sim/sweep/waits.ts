/** What a client that writes one key after another has experienced. The simulator and the benchmark of real monitors share it. */

/** The client's pause between a reply and its next write. */
export const PAUSE_MS = 500
const BLOCKED_MS = 1000

export interface Write {
  readonly fromMs: number
  /** Infinity while it has no reply. */
  readonly toMs: number
}

export interface Waits {
  /** The percentage of the time that was spent in writes of over a second. */
  readonly blocked: number
  /** The longest part of a write within that time, in seconds. */
  readonly longest: number
}

export const waitsOf = (writes: readonly Write[], fromMs: number, toMs: number): Waits => {
  const overlapMs = (write: Write): number =>
    Math.max(0, Math.min(write.toMs, toMs) - Math.max(write.fromMs, fromMs))
  const blockedMs = writes
    .filter((write) => Math.min(write.toMs, toMs) - write.fromMs > BLOCKED_MS)
    .reduce((sum, write) => sum + overlapMs(write), 0)
  return {
    blocked: Math.round((100 * blockedMs) / (toMs - fromMs)),
    longest: Math.round(Math.max(0, ...writes.map(overlapMs)) / 100) / 10,
  }
}

export const printWaits = ({ blocked, longest }: Waits): string => `${blocked} %, ${longest.toFixed(1)} s`
