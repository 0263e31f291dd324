/**
 * Decides whether a majority may become a quorum. A monitor that abstains may have forgotten values and promises, so the other
 * members, whose stores are intact, must overlap every majority by themselves.
 *
 * Differs (safe): A monitor whose store is new, damaged or partly synced is admitted only to a quorum in which at least half of the
 * monmap's monitors have intact stores. Ceph's votes at once, which loses an acknowledged write if the only other member lacks it too.
 * Source: `HasEnoughIntact` and `ProposalNumber` in spec/MonMembership.tla.
 */
import { type MMonPaxos, PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isDownForAll, reportsOf } from '#monitor/detection/peer/support.ts'
import { rankOfConnection } from '../peer.ts'
import { compareHistories } from './history.ts'
import { abstentionOf } from './marker.ts'
import { infoOf } from './store-info.ts'

export const minIntact = (monitorCount: number): number => Math.ceil(monitorCount / 2)

/** Why the monitor `name` abstains; empty if it does not. */
export const abstentionOfMember = (state: MonitorState, name: string): string =>
  (name === state.config.name ? abstentionOf(state)?.reason : infoOf(state, name)?.abstention) ?? ''

export const hasEnoughIntact = (state: MonitorState, names: readonly string[]): boolean => {
  const { ranks, epoch } = state.monmap
  const intact = names.filter((name) => abstentionOfMember(state, name) === '')
  if (intact.length === names.length) return true
  // The intact members need not overlap the quorum that committed the monmap, so one member must have the log up to that commit.
  const hasMonmap = (name: string): boolean => (infoOf(state, name)?.monmapEpoch ?? epoch) >= epoch
  // A member that has stored the monmap knows whether it has been used; see growth.ts.
  const demands = names
    .filter((name) => hasMonmap(name) && infoOf(state, name)?.version !== 0n)
    .map((name) => infoOf(state, name)?.minIntact ?? Infinity)
  const needed = Math.min(minIntact(ranks.length), demands.length > 0 ? Math.max(...demands) : Infinity)
  return intact.length >= needed && names.some(hasMonmap)
}

export const namesOfRanks = ({ monmap }: MonitorState, ranks: Iterable<number>): readonly string[] =>
  [...ranks].flatMap((rank) => monmap.ranks[rank] ?? [])

const votersOf = (state: MonitorState): readonly string[] =>
  namesOfRanks(state, state.election.ackedMe.keys())

/** Whether the monitors that have voted for this candidate include enough intact members. */
export const votersHaveEnoughIntact = (state: MonitorState): boolean =>
  hasEnoughIntact(state, votersOf(state))

/**
 * Leaves an election that needs the intact store of a monitor which all have lost, without waiting for its timeout. Probes may then end
 * an abstention, as that of a founder whose first leader hangs. Called in each round of heartbeats.
 */
export const leaveFutileElection = (turn: Turn): void => {
  const { state } = turn
  if (state.phase !== 'electing' || !reportsOf(state).some((report) => report?.abstains === true)) return
  const reachable = state.monmap.ranks.filter((_, rank) => !isDownForAll(state, rank))
  if (reachable.length < state.monmap.ranks.length && !hasEnoughIntact(state, reachable))
    turn.defer({ _tag: 'Bootstrap', reason: 'too many of the reachable monitors abstain' })
}

/** Whether the history of a new voter differs from that of an earlier one. Both may be ahead of this candidate, and so agree with it. */
export const contradictsVoters = (state: MonitorState, name: string): boolean => {
  const info = infoOf(state, name)
  return votersOf(state).some((voter) => {
    const other = state.admission.peers.get(voter)?.info
    return info !== undefined && other !== undefined && compareHistories(info, other) === 'different'
  })
}

/**
 * Ends the term if a peon had promised this leader's proposal number before it voted: a leader that abstains may have proposed another
 * value under that number. The number is on disk now, so the next one is higher. Returns true if `m` must not be passed to Paxos.
 */
export const abandonReusedNumber = (turn: Turn, connection: number, m: MMonPaxos): boolean => {
  const { admission, monmap, paxos } = turn.state
  if (!admission.isAbstainingMember || m.op !== PAXOS_OP.LAST || paxos.mode !== 'leader.recovering')
    return false
  const name = monmap.ranks[rankOfConnection(turn, connection)] ?? ''
  if (infoOf(turn.state, name)?.promise !== paxos.stored.acceptedPn) return false
  turn.defer({
    _tag: 'Bootstrap',
    reason: `mon.${name} has promised the proposal number ${paxos.stored.acceptedPn} before`,
  })
  return true
}
