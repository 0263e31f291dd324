/**
 * Judges each member of a quorum by what it adds to commits: how much later than the majority's its ACCEPT, or the leader's own write,
 * arrives. That covers disks, loss, congestion and a lack of CPU time. Only differences count, so an evenly slow quorum has no late member.
 *
 * Differs (timing): A member that keeps multiplying the time of commits is left out of the quorum. Ceph's monitors wait for it for up to
 * ten seconds in each commit.
 */
import { transferMsOf } from './allowance.ts'
import {
  COMMIT_WEIGHT_MS_MAX,
  LATE_FACTOR,
  LATE_LEVEL_MS,
  LATE_MS,
  LIMIT_GROWTH,
  PUNCTUAL_LEVEL_MS,
  PUNCTUAL_SHARE,
  ROUND_TRIPS,
} from './tuning.ts'

interface Accept {
  readonly rank: number
  /** The time since the commit began. */
  readonly ms: number
  /** The shortest round trip to the member, and what its load explains (allowance.ts). */
  readonly distanceMs: number
  readonly allowanceMs: number
}

interface Member {
  /** What it has added to the last commit. */
  readonly addedMs: number
  /** A leaky bucket of the time for which it has made commits late. */
  readonly levelMs: number
}

/** A leader's record of the commits of its quorum. */
export interface Commits {
  /** When the last commit ended, and the time within which an ACCEPT has lately been punctual. */
  readonly endedMs: number
  readonly limitMs: number
  /** By rank. */
  readonly members: ReadonlyMap<number, Member>
}

export const NO_COMMITS: Commits = { endedMs: -Infinity, limitMs: LATE_MS, members: new Map() }

interface Commit {
  /** In the order of their arrival. */
  readonly accepts: readonly Accept[]
  readonly majority: number
  readonly bytes: number
  readonly endedMs: number
}

/** The level of a bucket of lateness after `ms` in which its member or disk was late, or punctual; see PUNCTUAL_SHARE. */
export const nextLevelMs = (levelMs: number, isLate: boolean, ms: number): number =>
  Math.min(Math.max(0, levelMs + (isLate ? ms : -PUNCTUAL_SHARE * ms)), LATE_LEVEL_MS)

export const afterCommit = (last: Commits, { accepts, majority, bytes, endedMs }: Commit): Commits => {
  const majorityMs = accepts[majority - 1]?.ms ?? 0
  const limitMs = majorityMs + Math.max(LATE_MS, LATE_FACTOR * majorityMs)
  const transferMs = transferMsOf(bytes)
  // A constant distance is no fault. Even a small value may take two round trips, after TCP's slow start (RFC 5681, 4.1).
  const isLate = ({ ms, distanceMs, allowanceMs }: Accept): boolean =>
    ms - transferMs - (transferMs > 0 ? ROUND_TRIPS : 2) * distanceMs >
    Math.max(limitMs, majorityMs + allowanceMs)
  const weightMs = Math.min(endedMs - last.endedMs, COMMIT_WEIGHT_MS_MAX)
  // A commit that one member has delayed does not speak for the others: on an evenly lossy network they take turns.
  const punctualMs = accepts.some(isLate) ? 0 : weightMs
  const members = accepts.map((accept) => {
    const lastMs = last.members.get(accept.rank)?.levelMs ?? 0
    const levelMs = nextLevelMs(lastMs, isLate(accept), isLate(accept) ? weightMs : punctualMs)
    return [accept.rank, { addedMs: Math.max(0, accept.ms - majorityMs), levelMs }] as const
  })
  return { endedMs, limitMs: Math.min(limitMs, LIMIT_GROWTH * last.limitMs), members: new Map(members) }
}

/** The members that keep delaying commits, provided that a majority does not. */
export const lateMembers = ({ members }: Commits, majority: number): readonly number[] => {
  const punctual = [...members.values()].filter(({ levelMs }) => levelMs <= PUNCTUAL_LEVEL_MS)
  return punctual.length < majority
    ? []
    : [...members].flatMap(([rank, { levelMs }]) => (levelMs >= LATE_LEVEL_MS ? [rank] : []))
}
