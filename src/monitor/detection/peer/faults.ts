/** The faults that this monitor knows of, for health, metrics and `mon_status`. */
import type { MonitorState } from '#monitor/core/state.ts'
import type { LateMember } from '#service/health/late-member.ts'
import type { LinkStatus } from '#service/health/link.ts'
import type { PeerFaults } from '#service/health/peer-findings.ts'
import { hungDisksOf, stallsOf } from './stalls.ts'
import { isEnabled, reportsOf } from './support.ts'

/** The links that are down in any report. Links to a monitor that nobody reaches are omitted, because that monitor is down. */
const downLinksOf = (state: MonitorState): readonly LinkStatus[] => {
  if (!isEnabled(state) || state.peers.report?.plan?.isSettled === false) return []
  const reports = reportsOf(state)
  const { ranks } = state.monmap
  const isRunning = (rank: number): boolean => reports.some((report) => report?.links[rank] === 'up')
  return ranks.flatMap((from, rank) =>
    ranks.flatMap((to, peer) => {
      const status = reports[rank]?.links[peer]
      return (status === 'down' || status === 'refused') && isRunning(peer) ? [{ from, to, status }] : []
    }),
  )
}

/** On a leader: the members that keep delaying its commits. */
const lateMembersOf = ({ peers, monmap }: MonitorState): readonly LateMember[] =>
  monmap.ranks.flatMap((name, rank) => {
    const delay = peers.commits.members.get(rank)?.delay
    return delay === undefined ? [] : [{ name, ...delay }]
  })

export const faultsOf = (state: MonitorState): PeerFaults => ({
  downLinks: downLinksOf(state),
  hungDisks: hungDisksOf(state),
  stalls: stallsOf(state),
  late: lateMembersOf(state),
})
