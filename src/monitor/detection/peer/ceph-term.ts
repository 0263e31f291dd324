/**
 * Finds the elections that Ceph's monitors would not have held, so that they restart no beacon timeout. Those monitors elect when one of
 * them starts, when the monmap changes, on command, and when a member has not answered for two lease periods, 10 s. They wait out a
 * shorter stall, for which this monitor leaves the member out and admits it again.
 *
 * Each monitor judges by what it has seen itself, and in doubt assumes that Ceph's monitors have elected.
 *
 * Source: `Exclude` and `Readmit` in spec/MonBeacon.tla; ceph src/mon/Paxos.cc Paxos::lease_ack_timeout, lease_timeout, accept_timeout.
 */
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { linkTo, peerRanks, updatePeers } from './access.ts'
import type { CephTerm } from './state.ts'
import { isInEffect } from './support.ts'

const isWhole = ({ quorum, monmap }: MonitorState): boolean => quorum.ranks.length === monmap.ranks.length

const hasLapsed = ({ state: { config }, steadyMs }: Turn, { workedMs }: CephTerm): boolean =>
  steadyMs - workedMs >= config.options.ms('mon_lease') * config.options.float('mon_lease_ack_timeout_factor')

/** Otherwise the election has another cause, such as a command. A link that loses packets may be down although its monitor has voted. */
const isAnyStallKnown = ({ peers }: MonitorState): boolean =>
  [peers.report, ...peers.links.values().map(({ heartbeat }) => heartbeat?.report)].some(
    (report) =>
      report !== undefined &&
      (report.links.includes('down') || report.stalls.some(({ longestMs }) => longestMs > 0)),
  )

/** Runs when a quorum forms. */
export const continueCephTerm = (turn: Turn<'peer'>): void => {
  const { state, steadyMs } = turn
  if (!isWhole(state)) return
  const { cephTerm } = state.peers
  const starts = peerRanks(state).map((rank) => linkTo(state, rank).heartbeat?.startedMs)
  // A new cluster commits its first monmap without an election.
  const members = [Math.max(1, state.monmap.epoch), ...starts].join()
  const continues =
    cephTerm?.members === members && !hasLapsed(turn, cephTerm) && isInEffect(state) && isAnyStallKnown(state)
  updatePeers(turn, {
    cephTerm: { members, sinceMs: continues ? cephTerm.sinceMs : steadyMs, workedMs: steadyMs },
  })
}

/** Runs after each heartbeat, with the peers whose heartbeats are due. A proposal that is waiting shows a stalled disk. */
export const watchCephTerm = (turn: Turn<'peer'>, ranks: readonly number[]): void => {
  const { state, steadyMs, awakeMs } = turn
  const { cephTerm } = state.peers
  if (cephTerm === undefined || !isWhole(state)) return
  const waitsMs = ranks
    .map((rank) => linkTo(state, rank))
    .flatMap(({ receivedMs, silentMs }) => [awakeMs - receivedMs, silentMs])
  const waitMs = Math.max(awakeMs - (state.proposal?.sinceMs ?? awakeMs), ...waitsMs)
  const sinceMs = hasLapsed(turn, cephTerm) ? steadyMs : cephTerm.sinceMs
  updatePeers(turn, {
    cephTerm: { ...cephTerm, sinceMs, workedMs: Math.max(cephTerm.workedMs, steadyMs - waitMs) },
  })
}

/** See `Context.cephElectedMs`. */
export const cephElectedMsOf = (state: MonitorState): number | undefined => {
  const sinceMs = state.peers.cephTerm?.sinceMs ?? Infinity
  return isWhole(state) && sinceMs < state.quorum.sinceMs ? sinceMs : undefined
}
