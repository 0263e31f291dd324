/**
 * When the last scrub ended, and how far the current one has come. The record is committed with the scrub's lines in the cluster log.
 *
 * Differs (timing): An election neither restarts mon_scrub_interval nor ends a scrub: the next leader continues.
 */
import * as t from 'io-ts'
import type { Turn } from '#monitor/core/turn.ts'
import { wallClockOf } from '#monitor/quorum/clock/majority-time.ts'
import { readTimerRecord, writeTimerRecord } from '../timer-record.ts'
import type { ScrubPosition } from './state.ts'

const RECORD = {
  key: 'scrub',
  type: t.type({
    /** The wall-clock time from which mon_scrub_interval counts. */
    sinceMs: t.number,
    /** The position of an unfinished scrub. */
    place: t.union([t.readonly(t.tuple([t.string, t.string])), t.null]),
  }),
}

/** Records the position of an unfinished scrub; `null` starts the interval. */
export const saveProgress = (turn: Turn<'commit'>, place: ScrubPosition | null): void =>
  writeTimerRecord(turn, RECORD, { sinceMs: Math.floor(wallClockOf(turn).now), place })

export const unfinishedPlace = (turn: Turn): ScrubPosition | undefined =>
  readTimerRecord(turn, RECORD)?.place ?? undefined

/** The time since the last scrub: infinite if that is unfinished, undefined if it is unknown or the clock has been set back. */
export const sinceLastScrubMs = (turn: Turn): number | undefined => {
  const record = readTimerRecord(turn, RECORD)
  if (record === undefined) return undefined
  if (record.place !== null) return Infinity
  const { now: timeMs } = wallClockOf(turn)
  return timeMs < record.sinceMs ? undefined : timeMs - record.sinceMs
}
