/**
 * Measures what each member of a quorum adds to commits: how much later than the majority's its ACCEPT, or the leader's own write, arrives.
 * Only differences count, so an evenly slow quorum has no late member. Health names a late member, but it stays in the quorum.
 */
import { transferMsOf } from './load.ts'
import type { Pace } from './pace.ts'
import {
  COMMIT_WEIGHT_MS_MAX,
  LATE_FACTOR,
  LATE_LEVEL_MS,
  PUNCTUAL_SHARE,
  ROUND_TRIPS,
  SMOOTHING,
} from './tuning.ts'

export interface Accept {
  readonly rank: number
  /** The time since the commit began. */
  readonly ms: number
  /** The shortest round trip to the member. */
  readonly distanceMs: number
  /** What the member says of its fsyncs, of its rounds and of its load. Another version reports nothing. */
  readonly syncMs: number | undefined
  readonly lagMs: number
  readonly slackMs: number
}

/** `link` is what remains if neither the member's fsyncs nor its process explain the delay. */
type DelayCause = 'disk' | 'process' | 'link' | 'unknown'

/** What health says of a late member. It changes rarely, because each change needs a commit. */
interface Delay {
  readonly cause: DelayCause
  readonly addedMs: number
}

interface Member {
  /** What it has added to the last commit, and the moving average of that. */
  readonly addedMs: number
  readonly meanMs: number
  /** A leaky bucket of the time for which it has made commits late. It has a `delay` from when that is full until it is empty. */
  readonly levelMs: number
  readonly delay: Delay | undefined
}

const NEW_MEMBER: Member = { addedMs: 0, meanMs: 0, levelMs: 0, delay: undefined }

/** A leader's record of the commits of its quorum. */
export interface Commits {
  /** When the last commit ended. */
  readonly endedMs: number
  /** By rank. */
  readonly members: ReadonlyMap<number, Member>
}

export const NO_COMMITS: Commits = { endedMs: -Infinity, members: new Map() }

interface Commit {
  /** In the order of their arrival. */
  readonly accepts: readonly Accept[]
  readonly majority: number
  readonly bytes: number
  readonly endedMs: number
}

/** The cause that explains most of `meanMs`. The last one is kept while it explains half of that. */
const causeOf = (
  accept: Accept,
  majorityMs: number,
  meanMs: number,
  last: DelayCause | undefined,
): DelayCause => {
  if (accept.syncMs === undefined) return 'unknown'
  const [disk, process] = [accept.syncMs - majorityMs, accept.lagMs]
  const explainedMs = { disk, process, link: meanMs - Math.max(disk, process), unknown: 0 }
  if (last !== undefined && explainedMs[last] >= meanMs / 2) return last
  return explainedMs.link > meanMs / 2 ? 'link' : disk >= process ? 'disk' : 'process'
}

/** Rounds to one digit, and keeps the last figure while that is within a factor of two. */
const roundedMs = (meanMs: number, lastMs = 0): number =>
  meanMs > lastMs / 2 && meanMs < 2 * lastMs ? lastMs : Number(meanMs.toPrecision(1))

export const afterCommit = (
  pace: Pace,
  last: Commits,
  { accepts, majority, bytes, endedMs }: Commit,
): Commits => {
  const majorityMs = accepts[majority - 1]?.ms ?? 0
  const transferMs = transferMsOf(bytes)
  const weightMs = Math.min(endedMs - last.endedMs, COMMIT_WEIGHT_MS_MAX)
  const members = accepts.map((accept): readonly [number, Member] => {
    const member = last.members.get(accept.rank) ?? NEW_MEMBER
    const addedMs = Math.max(0, accept.ms - majorityMs)
    // A constant distance is no fault. Even a small value may take two round trips, after TCP's slow start (RFC 5681, 4.1).
    const isLate =
      addedMs - transferMs - (transferMs > 0 ? ROUND_TRIPS : 2) * accept.distanceMs >
      Math.max(pace.lateMs, LATE_FACTOR * majorityMs, accept.slackMs)
    const change = isLate ? weightMs : -PUNCTUAL_SHARE * weightMs
    const levelMs = Math.min(Math.max(0, member.levelMs + change), LATE_LEVEL_MS)
    const meanMs = member.levelMs === 0 ? addedMs : member.meanMs + SMOOTHING * (addedMs - member.meanMs)
    const delay =
      levelMs === LATE_LEVEL_MS && isLate
        ? {
            cause: causeOf(accept, majorityMs, meanMs, member.delay?.cause),
            addedMs: roundedMs(meanMs, member.delay?.addedMs),
          }
        : member.delay
    return [accept.rank, { addedMs, meanMs, levelMs, delay: levelMs > 0 ? delay : undefined }]
  })
  return { endedMs, members: new Map(members) }
}
