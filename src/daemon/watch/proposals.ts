/** Combines the monitors' reports of their proposals. */
import { byNumber } from '#base/ordered.ts'
import type { Proposal } from './peer-report.ts'

export const PROPOSALS_MAX = 50

/** One report of each proposal, the newest first: the leader's, which has the wait times, or else the first. */
export const mergeProposals = (reports: readonly (readonly Proposal[])[]): readonly Proposal[] =>
  [...Map.groupBy(reports.flat(), ({ version }) => version)]
    .sort(([a], [b]) => byNumber(b, a))
    .slice(0, PROPOSALS_MAX)
    .flatMap(([, group]) => group.find(({ diskMs }) => diskMs !== undefined) ?? group.slice(0, 1))

/** The median time of a monitor's proposals, from BEGIN to the commit; null when there are none. */
export const medianCommitMs = (proposals: readonly Proposal[]): number | null => {
  const sorted = proposals.map(({ commitMs }) => commitMs).sort(byNumber)
  return sorted[Math.floor(sorted.length / 2)] ?? null
}
