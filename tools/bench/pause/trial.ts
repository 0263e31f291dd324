/** The result of one trial, with the cluster log during its longest write. */
import * as t from 'io-ts'
import { median } from '#tools/harness/median.ts'
import type { Write } from './writer.ts'

export const Trial = t.type({
  /** The duration of the longest write. */
  seconds: t.number,
  /** The surviving daemons and clients that had their session with a monitor that failed. */
  disconnected: t.readonlyArray(t.string),
  /** Entries of the cluster log, with the seconds since the write began. */
  log: t.readonlyArray(t.tuple([t.number, t.string])),
})
export type Trial = t.TypeOf<typeof Trial>

const ENTRY = /^(\S+) mon\.\S+ .*? : cluster \[\w+\] (.*)$/gm
/** The write begins just after the fault, whose first effects may be logged earlier. */
const LEAD_MS = 100

/** The monitors' entries during a write, in order. All monitors append to one file, so each entry is there several times. */
export const entriesDuring = (clusterLog: string, { beganMs, endedMs }: Write): Trial['log'] =>
  [...new Map([...clusterLog.matchAll(ENTRY)].map((match) => [match[0], match])).values()]
    .map(([, stamp = '', text = '']) => ({ atMs: Date.parse(stamp), text }))
    .filter(({ atMs }) => atMs >= beganMs - LEAD_MS && atMs <= endedMs)
    .sort((a, b) => a.atMs - b.atMs)
    .map(({ atMs, text }) => [Math.round(Math.max(0, atMs - beganMs)) / 1000, text])

const worstOf = (trials: readonly Trial[]): Trial => trials.reduce((a, b) => (b.seconds > a.seconds ? b : a))

export const pauseText = (trials: readonly Trial[]): string =>
  `${median(trials.map(({ seconds }) => seconds)).toFixed(1)} s (${worstOf(trials).seconds.toFixed(1)} s)`

const DAEMON_DOWN = /^osd\.\d+ (?:failed|marked itself down)|^Replacing daemon/

/** The times in the worst trial at which a leader was elected, the last daemon was declared down, and the write completed; 0 for never. */
export const timelineText = (trials: readonly Trial[]): string => {
  const { log, seconds } = worstOf(trials)
  const elected = log.find(([, text]) => text.includes('is new leader'))?.[0] ?? 0
  const down = log.findLast(([, text]) => DAEMON_DOWN.test(text))?.[0] ?? 0
  return [elected, down, seconds].map((at) => at.toFixed(3)).join(', ')
}
