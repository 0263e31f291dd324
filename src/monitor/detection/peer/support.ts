/** Which program each peer runs, whether the pre-vote is on, and the reports that count in it. */
import { sameStrings } from '#base/ordered.ts'
import type { LinkReport } from '#ceph/codec/type/heartbeat.ts'
import { ELECTION_STRATEGY, isDisallowedLeader } from '#ceph/map/mon-map/mon-map.ts'
import type { Reports } from '#consensus/pre-vote/plan.ts'
import { acceptedMoves } from '#monitor/core/peer-address.ts'
import { wasCephMon } from '#monitor/core/release.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { linkTo, peerRanks } from './access.ts'
import { shedsWork } from './pace.ts'

/**
 * The program that a peer runs; `other` is a version of Monclave that does not know this one's heartbeats. What the peer has sent counts
 * before the committed metadata, which describes its last vote. A peer is assumed to be `current` until something shows that it is not.
 */
export const programOf = (state: MonitorState, rank: number): 'current' | 'other' | 'ceph' => {
  const name = state.monmap.ranks[rank] ?? ''
  const peer = state.admission.peers.get(name)
  if (peer?.info === undefined && wasCephMon(state, name)) return 'ceph'
  return linkTo(state, rank).isUnsupported || (peer !== undefined && peer.info === undefined)
    ? 'other'
    : 'current'
}

export const isCephMon = (state: MonitorState, name: string): boolean =>
  programOf(state, state.monmap.ranks.indexOf(name)) === 'ceph'

/** A monitor may have a rank without that: the first quorum lists a monitor that it has not met as `noname-c`, by its address. */
export const isListedByName = ({ monmap, rank, config }: MonitorState): boolean =>
  monmap.ranks[rank] === config.name

/** Why this monitor takes no part in the pre-vote, which needs all monitors of the monmap to support it. */
const whyDisabled = (state: MonitorState): string | undefined => {
  const { monmap } = state
  if (!isListedByName(state)) return 'this monitor is not in the monmap'
  const [moved] = acceptedMoves(state).keys()
  if (moved !== undefined) return `the new address of mon.${moved} is not committed yet`
  const other = peerRanks(state).find((peer) => programOf(state, peer) !== 'current')
  return other === undefined
    ? undefined
    : `mon.${monmap.ranks[other]} is a ceph-mon or an earlier version of Monclave`
}

export const isEnabled = (state: MonitorState): boolean =>
  state.monmap.ranks.length > 1 && whyDisabled(state) === undefined

export const hasSameRanks = ({ monmap }: MonitorState, { monmapEpoch, names }: LinkReport): boolean =>
  monmapEpoch === monmap.epoch && sameStrings(names, monmap.ranks)

/** This monitor's last report, and those of the peers whose links are up at both ends. */
export const reportsOf = (state: MonitorState): Reports<LinkReport> =>
  state.monmap.ranks.map((_, rank) => {
    const { status, heartbeat } = linkTo(state, rank)
    const isUp = status === 'up' && heartbeat?.status === 'up'
    const report = rank === state.rank ? state.peers.report : isUp ? heartbeat.report : undefined
    return report !== undefined && hasSameRanks(state, report) ? report : undefined
  })

/**
 * Why elections follow Ceph's rules alone; undefined if this monitor and all peers that it hears take part in the pre-vote. A peer with an
 * older monmap is ignored: it adopts this one when it probes.
 */
export const whyPreVoteIsOff = (state: MonitorState): string | undefined => {
  const { monmap, peers } = state
  const reason = whyDisabled(state)
  if (reason !== undefined) return reason
  if (peers.suspendedMs !== undefined) return 'it is suspended, because the chosen offer led to no quorum'
  if (shedsWork(state)) return 'the monitors are short of CPU time'
  for (const rank of peerRanks(state)) {
    const { status, heartbeat } = linkTo(state, rank)
    if (status !== 'up' || heartbeat === undefined || heartbeat.report.monmapEpoch < monmap.epoch) continue
    if (!hasSameRanks(state, heartbeat.report)) return `mon.${monmap.ranks[rank]} has another monmap`
    if (!heartbeat.report.isEnabled) return `it is off on mon.${monmap.ranks[rank]}`
  }
  return undefined
}

export const isInEffect = (state: MonitorState): boolean =>
  state.monmap.ranks.length > 1 && whyPreVoteIsOff(state) === undefined

/** Whether the monmap lets this rank lead. */
export const isEligible = ({ monmap }: MonitorState, rank: number): boolean =>
  monmap.strategy === ELECTION_STRATEGY.classic || !isDisallowedLeader(monmap, monmap.ranks[rank] ?? '')

/** Whether the link to `rank` is down here and at every peer that this monitor hears, of which there is at least one. */
export const isDownForAll = (state: MonitorState, rank: number): boolean => {
  const links = reportsOf(state).flatMap((report) => report?.links[rank] ?? [])
  return links.length > 1 && links.every((status) => status === 'down' || status === 'refused')
}
