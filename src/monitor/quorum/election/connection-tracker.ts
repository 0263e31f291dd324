/**
 * The connectivity scores that one monitor knows: its own report, and the newest report of each other monitor.
 *
 * A score is a moving average: 1 for a peer that always replies; each update has the weight of the elapsed time divided by twice the
 * half-life. A report is identified by the election epoch in which it was created and a version within that epoch.
 * Source: ceph src/mon/ConnectionTracker.cc.
 */
import { withEntry } from '#base/ordered.ts'
import type { ConnectionReport, ConnectionTracker } from '#ceph/codec/type/connection-tracker.ts'

const emptyReport = (rank: number): ConnectionReport => ({
  rank,
  current: new Map(),
  history: new Map(),
  epoch: 0,
  version: 0n,
})

/** Creates the tracker of a monitor that has no report from any peer yet. `halfLife` is in seconds. */
export const newConnectionTracker = (rank: number, halfLife: number): ConnectionTracker => ({
  rank,
  epoch: 0,
  version: 0n,
  halfLife,
  reports: new Map([[rank, emptyReport(rank)]]),
})

const ownReport = ({ rank, reports }: ConnectionTracker): ConnectionReport =>
  reports.get(rank) ?? emptyReport(rank)

/** Resets all scores: every peer is trusted again. The reports of peers arrive with their next pings. */
export const withoutScores = (tracker: ConnectionTracker): ConnectionTracker => {
  const { rank, epoch, version } = tracker
  return { ...tracker, reports: new Map([[rank, { ...emptyReport(rank), epoch, version }]]) }
}

// Scores start at 1: a peer is trusted until it fails.
const FIRST_SCORE = 1

const updateScore = (
  tracker: ConnectionTracker,
  peer: number,
  alive: boolean,
  seconds: number,
): ConnectionTracker => {
  const previousReport = ownReport(tracker)
  const weight = seconds / (2 * tracker.halfLife)
  const decayed = (previousReport.history.get(peer) ?? FIRST_SCORE) * (1 - weight)
  const score = alive ? Math.min(1, decayed + weight) : Math.max(0, decayed - weight)
  const version = tracker.version + 1n
  const updated: ConnectionReport = {
    ...previousReport,
    version,
    current: withEntry(previousReport.current, peer, alive),
    history: withEntry(previousReport.history, peer, score),
  }
  return { ...tracker, version, reports: withEntry(tracker.reports, tracker.rank, updated) }
}

/** Raises the score of `peer`, which has replied `seconds` after it was last scored. */
export const reportLive = (tracker: ConnectionTracker, peer: number, seconds: number): ConnectionTracker =>
  updateScore(tracker, peer, true, seconds)

/** Lowers the score of `peer`, which has been silent for `seconds` since it was last scored. */
export const reportDead = (tracker: ConnectionTracker, peer: number, seconds: number): ConnectionTracker =>
  updateScore(tracker, peer, false, seconds)

/** Whether `peer` was reachable when it was last scored; false if it has never been scored. */
export const isLive = (tracker: ConnectionTracker, peer: number): boolean =>
  ownReport(tracker).current.get(peer) === true

/**
 * Returns how well `rank` is connected: the sum of its scores from the monitors that currently reach it.
 *
 * Result: from 0, when no monitor reaches it, to the number of the other monitors.
 * Source: ceph src/mon/ConnectionTracker.cc get_total_connection_score.
 */
export const totalScore = ({ reports }: ConnectionTracker, rank: number): number => {
  let total = 0
  // Added in order of rank, so that monitors with the same reports get exactly the same sum.
  for (const reporter of [...reports.keys()].sort((a, b) => a - b)) {
    const peerReport = reports.get(reporter)
    if (reporter !== rank && peerReport?.current.get(rank) === true)
      total += peerReport.history.get(rank) ?? 0
  }
  return total
}

// Clamps a score to the range 0 to 1. A peer can send any number, including NaN.
const clampScore = (score: number): number => (score >= 0 ? Math.min(score, 1) : 0)

/** Returns `tracker` without data about ranks of `size` or above. Such ranks do not exist, and a peer could send millions of them. */
export const withinRanks = (tracker: ConnectionTracker, size: number): ConnectionTracker => {
  const entriesInRange = <A>(map: ReadonlyMap<number, A>): readonly (readonly [number, A])[] =>
    [...map].filter(([rank]) => rank >= 0 && rank < size)
  const reports = entriesInRange(tracker.reports).filter(
    ([rank, { rank: reportRank }]) => rank === reportRank,
  )
  return {
    ...tracker,
    reports: new Map(
      reports.map(([rank, r]) => {
        const history = entriesInRange(r.history).map(([peer, score]) => [peer, clampScore(score)] as const)
        return [rank, { ...r, current: new Map(entriesInRange(r.current)), history: new Map(history) }]
      }),
    ),
  }
}

/**
 * Returns `tracker` advanced to a later election epoch, in which versions restart at 0. Ignores an epoch that is not later.
 *
 * Source: ceph src/mon/ConnectionTracker.cc increase_epoch, called by ElectionLogic::bump_epoch.
 */
export const withEpoch = (tracker: ConnectionTracker, epoch: number): ConnectionTracker =>
  epoch <= tracker.epoch
    ? tracker
    : {
        ...tracker,
        epoch,
        version: 0n,
        reports: withEntry(tracker.reports, tracker.rank, { ...ownReport(tracker), epoch, version: 0n }),
      }

/** Adopts every report of `other` that is newer than ours, except for this monitor's own report. */
export const receivePeerReport = (
  tracker: ConnectionTracker,
  other: ConnectionTracker,
): ConnectionTracker => {
  const newerReports = [...other.reports.values()].filter((theirs) => {
    if (theirs.rank === tracker.rank) return false
    const ours = tracker.reports.get(theirs.rank)
    if (ours === undefined) return true
    return theirs.epoch > ours.epoch || (theirs.epoch === ours.epoch && theirs.version > ours.version)
  })
  if (newerReports.length === 0) return tracker
  return {
    ...tracker,
    reports: new Map([...tracker.reports, ...newerReports.map((r) => [r.rank, r] as const)]),
  }
}
