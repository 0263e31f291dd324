/** What a client that writes one key after another has experienced. The simulator and the benchmark of real monitors share it. */
import type { Schedule } from './cell.ts'

/** The client's pause between a reply and its next write. */
export const PAUSE_MS = 500
const BLOCKED_MS = 1000

interface Write {
  readonly fromMs: number
  /** Infinity while it has no reply. */
  readonly toMs: number
}

interface Waits {
  /** The percentage of the time that was spent in writes of over a second. */
  readonly blocked: number
  /** The longest part of a write within that time, in seconds. */
  readonly longest: number
}

const overlapMs = (write: Write, fromMs: number, toMs: number): number =>
  Math.max(0, Math.min(write.toMs, toMs) - Math.max(write.fromMs, fromMs))

export const waitsOf = (writes: readonly Write[], fromMs: number, toMs: number): Waits => {
  const blockedMs = writes
    .filter((write) => Math.min(write.toMs, toMs) - write.fromMs > BLOCKED_MS)
    .reduce((sum, write) => sum + overlapMs(write, fromMs, toMs), 0)
  return {
    blocked: Math.round((100 * blockedMs) / (toMs - fromMs)),
    longest: Math.round(Math.max(0, ...writes.map((write) => overlapMs(write, fromMs, toMs))) / 100) / 10,
  }
}

export const secondsInWrites = (writes: readonly Write[], fromMs: number, toMs: number): number =>
  writes.reduce((sum, write) => sum + overlapMs(write, fromMs, toMs), 0) / 1000

export interface Experience {
  /** While the fault has its lasting effect. */
  readonly lasting: Waits
  /** From the fault's beginning until the end of the run. */
  readonly whole: Pick<Waits, 'longest'>
}

export const experienceIn = (
  writes: readonly Write[],
  { onsetMs, lastingMs }: Schedule,
  beganMs: number,
  endedMs: number,
): Experience => ({
  lasting: waitsOf(writes, beganMs + onsetMs, beganMs + onsetMs + lastingMs),
  whole: waitsOf(writes, beganMs, endedMs),
})

/** The blocked share and the longest wait of the lasting effect, and in parentheses the longest wait of all. */
export const printExperience = ({ lasting, whole }: Experience): string =>
  `${lasting.blocked} %, ${lasting.longest.toFixed(1)} s (${whole.longest.toFixed(1)} s)`

export const parseExperience = (text: string): Experience => {
  const [, blocked, longest, whole] = (/^(\d+) %, ([\d.]+) s \(([\d.]+) s\)$/.exec(text) ?? []).map(Number)
  if (blocked === undefined || longest === undefined || whole === undefined)
    throw new Error(`'${text}' is no result of the sweep`)
  return { lasting: { blocked, longest }, whole: { longest: whole } }
}
