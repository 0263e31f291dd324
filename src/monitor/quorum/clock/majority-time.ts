/**
 * The time that a majority of the monmap agrees with, computed from each round of the time check. It is kept as an offset from `bootMs`, so
 * that a later step of this monitor's wall clock does not change it.
 *
 * Differs (safe): Blocklist entries, rotating keys, tickets, health mutes and the timestamps of maps follow the time that a majority of the
 * monitors agrees with. In Ceph, a wrong clock at the leader ends blocklist entries and locks clients out of the OSDs.
 */
import { byNumber } from '#base/ordered.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { WallClock } from '#service/proposal/time.ts'
import type { OffsetRange } from './timecheck-state.ts'

/** Clocks agree if they differ by no more than this. */
const AGREEMENT_MS = 1000

const agree = (aMs: number, bMs: number): boolean => Math.abs(aMs - bMs) <= AGREEMENT_MS

/** This monitor's wall clock as an offset from `bootMs`. */
// eslint-disable-next-line no-restricted-syntax -- Compares the two clocks.
export const ownOffsetMs = ({ now, bootMs }: Turn): number => now - bootMs

/**
 * Returns the range of times that no majority of `monCount` monitors contradicts, given the clocks of a quorum. If the quorum is divided,
 * a clock that still shows the time of the last agreement decides.
 */
export const majorityRange = (
  offsetsMs: readonly number[],
  monCount: number,
  before: OffsetRange | undefined,
): OffsetRange | undefined => {
  const sorted = offsetsMs.filter(Number.isFinite).sort(byNumber)
  const majority = minQuorum(monCount)
  const [minMs, maxMs] = [sorted.at(-majority), sorted[majority - 1]]
  if (minMs === undefined || maxMs === undefined) return before
  if (before === undefined || agree(minMs, maxMs)) return { minMs, maxMs }
  const unchangedMs = sorted.find(
    (ms) => ms >= minMs && ms <= maxMs && agree(ms, before.minMs) && agree(ms, before.maxMs),
  )
  return { minMs: unchangedMs ?? minMs, maxMs: unchangedMs ?? maxMs }
}

export const wallClockOf = (turn: Turn): WallClock => {
  const { state, now: ownMs, bootMs } = turn
  if (state.monmap.ranks.length <= 1) return { now: ownMs }
  const { majority } = state.timecheck
  if (majority === undefined) return { now: ownMs, majorityTime: { ownMs, earliestMs: 0, latestMs: ownMs } }
  const earliestMs = Math.round(bootMs + majority.minMs)
  const latestMs = Math.round(bootMs + majority.maxMs)
  if (agree(ownMs, earliestMs) && agree(ownMs, latestMs)) return { now: ownMs }
  return {
    now: Math.min(Math.max(ownMs, earliestMs), latestMs),
    majorityTime: { ownMs, earliestMs, latestMs },
  }
}
