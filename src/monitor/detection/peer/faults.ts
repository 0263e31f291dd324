/** The faults that this monitor knows of, for health, metrics and `mon_status`. */
import { probationOf } from '../../../detector/link.ts'
import { remainingMs } from '../../../detector/probation.ts'
import { GRADE } from '../../../pre-vote/plan.ts'
import type { LinkFault } from '../../../service/health/link.ts'
import type { LateMember } from '../../../service/health/late-member.ts'
import type { MonitorState } from '../../core/state.ts'
import { clockOf, linkTo } from './access.ts'
import { otherQuorumOf } from './gate.ts'
import { isEnabled, reportsOf } from './support.ts'

const NO_FAULTS: readonly LinkFault[] = []

/** Lists the faults in all reports. Links to a monitor that nobody reaches are omitted, because that monitor is down. */
export const linkFaultsOf = (state: MonitorState): readonly LinkFault[] => {
  if (!isEnabled(state)) return NO_FAULTS
  const reports = reportsOf(state)
  const { ranks } = state.monmap
  const isRunning = (rank: number): boolean =>
    reports.some((report) => (report?.grades[rank] ?? GRADE.down) > GRADE.down)
  return ranks.flatMap((from, rank) =>
    ranks.flatMap((to, peer) => {
      const fault = reports[rank]?.faults[peer] ?? ''
      const isReal =
        fault === 'down' || fault === 'refused'
          ? isRunning(peer) && state.peers.report?.plan?.isSettled !== false
          : fault !== ''
      return isReal ? [{ from, to, fault }] : []
    }),
  )
}

/** On a leader: the members that keep delaying its commits. */
export const lateMembersOf = ({ peers, monmap }: MonitorState): readonly LateMember[] =>
  monmap.ranks.flatMap((name, rank) => {
    const delay = peers.commits.members.get(rank)?.delay
    return delay === undefined ? [] : [{ name, ...delay }]
  })

/** By rank, the rest of each link's probation at this end; at this monitor's own rank, that of its disk. */
export const ownProbationsMs = (state: MonitorState, awakeMs: number): readonly number[] => {
  const clock = clockOf(state, awakeMs)
  return state.monmap.ranks.map((_, rank) => {
    const probation =
      rank === state.rank ? state.peers.disk.probation : probationOf(clock, linkTo(state, rank))
    return Math.ceil(remainingMs(clock, probation))
  })
}

interface Absence {
  readonly name: string
  readonly cause: string
  readonly remainingMs: number
}

/** For each monitor that probations keep out of the quorum: the longest of them, at any monitor that this one hears. */
export const probationsOf = (state: MonitorState, awakeMs: number): readonly Absence[] => {
  const members = state.quorum.ranks.length > 0 ? state.quorum.ranks : otherQuorumOf(state)
  if (members === undefined) return []
  const all = reportsOf(state).flatMap((report, from) => {
    const reported =
      from === state.rank ? ownProbationsMs(state, awakeMs) : linkTo(state, from).heartbeat?.probationsMs
    return (report === undefined ? [] : (reported ?? [])).map((ms, to) => {
      const cause = from === to ? 'disk' : (report?.faults[to] ?? '')
      return { ends: cause === 'restarts' ? [to] : [from, to], cause, ms }
    })
  })
  return state.monmap.ranks.flatMap((name, rank) => {
    const [longest] = all.filter(({ ends, ms }) => ends.includes(rank) && ms > 0).sort((a, b) => b.ms - a.ms)
    return longest === undefined || members.includes(rank)
      ? []
      : [{ name, cause: longest.cause, remainingMs: longest.ms }]
  })
}
