/** Merges what several monitors report about the same events. */
import { byNumber } from '#base/ordered.ts'
import type { Election, Proposal } from './peer-report.ts'

export const ELECTIONS_MAX = 20
export const PROPOSALS_MAX = 50

/** Groups the items of all reports by `numberOf`, the highest first; within a group the items keep the order of the reports. */
const groupByNumber = <A>(
  reports: readonly (readonly A[])[],
  numberOf: (item: A) => number,
): readonly (readonly [A, ...A[]])[] => {
  const groups = new Map<number, [A, ...A[]]>()
  for (const item of reports.flat()) {
    const groupItems = groups.get(numberOf(item))
    if (groupItems === undefined) groups.set(numberOf(item), [item])
    else groupItems.push(item)
  }
  return [...groups].sort(([a], [b]) => byNumber(b, a)).map(([, group]) => group)
}

/**
 * Merges the reports of each election. The cause is that of the monitor that observed one first, unless that monitor has missed a quorum
 * since. The shortest outage is used, because the cluster had no quorum only while no monitor was in one. But a monitor that has started
 * meanwhile has seen only the end of it.
 */
export const mergeElections = (reports: readonly (readonly Election[])[]): readonly Election[] =>
  groupByNumber(reports, ({ epoch }) => epoch)
    .slice(0, ELECTIONS_MAX)
    .map((group) => {
      const longestFirst = group.toSorted((a, b) => b.tookMs - a.tookMs)
      const [longest = group[0]] = longestFirst
      const { tookMs, isSinceStart } = longestFirst.findLast((one) => one.isSinceStart !== true) ?? longest
      const lastEpoch = Math.max(...group.map(({ leftEpoch = 0 }) => leftEpoch))
      const informed = longestFirst.filter(({ leftEpoch = lastEpoch }) => leftEpoch === lastEpoch)
      return {
        ...(informed.find(({ isHearsay }) => !isHearsay) ?? informed[0] ?? longest),
        tookMs,
        isSinceStart,
      }
    })

/** Merges the reports of each proposal, preferring the leader's report. */
export const mergeProposals = (reports: readonly (readonly Proposal[])[]): readonly Proposal[] =>
  groupByNumber(reports, ({ version }) => version)
    .slice(0, PROPOSALS_MAX)
    .map((groupItems) => groupItems.find(({ diskMs }) => diskMs !== undefined) ?? groupItems[0])

/** The median time of a monitor's proposals, from BEGIN to the commit; null when there are none. */
export const medianCommitMs = (proposals: readonly Proposal[]): number | null => {
  const sorted = proposals.map(({ commitMs }) => commitMs).sort(byNumber)
  return sorted[Math.floor(sorted.length / 2)] ?? null
}
