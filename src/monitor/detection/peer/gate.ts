/**
 * What the pre-vote allows in probing and elections. It only withholds messages and lowers scores, both of which spec/MonElection.tla
 * allows at any time, so safety does not depend on it.
 *
 * Differs (timing): A monitor outside a working quorum calls an election only if it would join, and a monitor that does not reach all
 * members of the best majority does not lead, with any election strategy. Ceph's repeat elections while the fault lasts.
 */
import { isDown } from '#consensus/detector/link.ts'
import { excludes, isSamePlan, mayJoin, type Plan } from '#consensus/pre-vote/plan.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isWithdrawn, linkTo, peerRanks } from './access.ts'
import { hasSameRanks, isInEffect, reportsOf } from './support.ts'

/** The best offer that this monitor has heard. */
export const planOf = (state: MonitorState): Plan | null => {
  const { report } = state.peers
  return report?.plan && hasSameRanks(state, report) && isInEffect(state) ? report.plan : null
}

const settledPlanOf = (state: MonitorState): Plan | null => {
  const plan = planOf(state)
  return plan?.isSettled === true ? plan : null
}

export const barredRanks = (state: MonitorState): readonly number[] => settledPlanOf(state)?.barred ?? []

/** Whether `rank` reaches a majority with this monitor in it. This monitor then need not reach one itself to call an election. */
export const leadsPlan = (state: MonitorState, rank: number): boolean => {
  const plan = settledPlanOf(state)
  return plan !== null && plan.members.includes(rank) && !plan.barred.includes(rank)
}

/** Whether elections go on without `rank`. */
export const isLeftOut = (turn: Turn, rank: number): boolean => excludes(planOf(turn.state), rank)

/** Whether to ignore a PROPOSE or an ACK of `rank`. Source: `Accepts` in spec/MonPreVote.tla. */
export const rejects = (turn: Turn, rank: number): boolean => {
  const { ranks } = turn.state.quorum
  if (ranks.length === 0) return isLeftOut(turn, rank)
  const plan = planOf(turn.state)
  return plan !== null && !ranks.includes(rank) && !mayJoin(plan, rank, ranks)
}

/** A quorum without this monitor that a peer has reported. */
export const otherQuorumOf = (state: MonitorState): readonly number[] | undefined =>
  peerRanks(state)
    .flatMap((rank) => {
      const link = linkTo(state, rank)
      const { heartbeat } = link
      return heartbeat !== undefined && !isDown(link) && hasSameRanks(state, heartbeat.report)
        ? [heartbeat.report.quorum]
        : []
    })
    .find((quorum) => quorum.length > 0 && !quorum.includes(state.rank))

/** Whether this probing monitor may call an election, which interrupts a working quorum. Source: `MayCall`. */
export const mayCall = (state: MonitorState): boolean => {
  if (state.participation !== 'full' || !isInEffect(state)) return true
  if (isWithdrawn(state) || state.peers.join === 'rejected') return false
  const quorum = otherQuorumOf(state)
  if (quorum === undefined) return true
  const [plan, reports] = [planOf(state), reportsOf(state)]
  const agrees = (member: number): boolean => {
    const other = reports[member]?.plan
    return other === undefined || (isSamePlan(other, plan) && mayJoin(other, state.rank, quorum))
  }
  return mayJoin(plan, state.rank, quorum) && plan?.members.every(agrees) === true
}
