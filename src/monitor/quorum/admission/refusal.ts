/**
 * Refuses peers with another history, such as a clone, or a monitor that has continued from a store that was rolled back. Each probe,
 * probe reply and election message is checked before it has any effect. Both sides refuse each other, and keep their stores.
 *
 * Differs (safe): Monitors compare their histories before they adopt a monmap, sync or vote, and refuse a peer whose history differs.
 * Ceph's monitors compare only version numbers, so the members of one quorum can have different data.
 * Source: `Admits` in spec/MonMembership.tla.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withoutEntry } from '../../../base/ordered.ts'
import { type EntityAddrvec, printAddrvec, sameAddrvec } from '../../../codec/type/entity-addr.ts'
import type { StoreInfo } from '../../../codec/type/store-info.ts'
import type { MonMap } from '../../../map/mon-map/mon-map.ts'
import { minQuorum, monOfAddrs } from '../../../map/mon-map/rank.ts'
import type { MMonElection } from '../../../message/mon-election.ts'
import { type MMonProbe, PROBE_OP } from '../../../message/mon-probe.ts'
import { describeRefusal, isRecent, type RefusedPeer } from '../../../service/health/history.ts'
import type { MonitorState } from '../../state.ts'
import type { Turn } from '../../turn.ts'
import { effectiveMonmap } from '../move.ts'
import { sendToAddrs, sendToRank } from '../peer.ts'
import { decodePeerMonmap } from '../peer-monmap.ts'
import { probeMessage } from '../probe.ts'
import { compareHistories } from './history.ts'
import { updateAdmission } from './state.ts'
import { storeInfoOf } from './store-info.ts'

/** When more peers are refused, the one that has been silent for the longest time is forgotten. */
export const REFUSED_PEERS_MAX = 32

type Checked = MMonProbe | MMonElection

const haveSameMonitors = (a: MonMap, b: MonMap): boolean =>
  a.mons.size === b.mons.size &&
  [...a.mons].every(([name, { publicAddrs }]) =>
    sameAddrvec(publicAddrs, b.mons.get(name)?.publicAddrs ?? []),
  )

const listsThisMonitor = ({ config, monmap }: MonitorState, peerMap: MonMap): boolean =>
  [config.addrs, monmap.mons.get(config.name)?.publicAddrs ?? []].some(
    (addrs) => monOfAddrs(peerMap, addrs) !== undefined,
  )

/**
 * Whether a peer outside this monitor's monmap may be a clone. The values of a clone extend those of an idle original, so only its
 * injected monmap tells it from a monitor that has moved or joined: that map lacks this monitor, or needs none of the known ones.
 *
 * Source: `IsForeign` in spec/MonMembership.tla.
 */
const isForeign = (
  state: MonitorState,
  peerMap: MonMap,
  own: StoreInfo,
  peer: StoreInfo | undefined,
): boolean => {
  if (peer === undefined) return !listsThisMonitor(state, peerMap)
  if (peer.history.injectedEpoch === own.history.injectedEpoch) return false
  const unknown = [...peerMap.mons.values()].filter(
    ({ publicAddrs }) => monOfAddrs(state.monmap, publicAddrs) === undefined,
  )
  return !listsThisMonitor(state, peerMap) || unknown.length >= minQuorum(peerMap.mons.size)
}

/** The sender's committed monmap; a probe has none. */
const monmapOf = (turn: Turn, m: Checked): MonMap | undefined => {
  if (m._tag === 'MMonProbe' && m.op !== PROBE_OP.REPLY) return undefined
  const map = decodePeerMonmap(turn, m.monmapBytes)
  return E.isRight(map) && map.right.epoch > 0 ? map.right : undefined
}

const findDifference = (
  turn: Turn,
  m: Checked,
  isMember: boolean,
  before: RefusedPeer | undefined,
): RefusedPeer['difference'] | undefined => {
  const { state } = turn
  const { monmap, config, hasEverJoined } = state
  const [own, peer] = [storeInfoOf(state), m.storeInfo]
  const peerMap = hasEverJoined ? monmapOf(turn, m) : undefined
  // `recover` or `restore` has removed this monitor. It adopts that monmap in order to exit, and so cannot form a second quorum.
  const isRemoved =
    peerMap?.mons.has(config.name) === false && (peer?.history.restoredEpoch ?? 0) > monmap.epoch
  if (isMember && isRemoved) return undefined
  const comparison = peer && compareHistories(own, peer)
  if (comparison === 'different' || (comparison === 'unknown' && before?.difference === 'values'))
    return 'values'
  if (peerMap === undefined) {
    const isMemberOfCluster = m._tag === 'MMonProbe' && m.op === PROBE_OP.PROBE && m.hasEverJoined
    return isMemberOfCluster && before?.difference === 'monmap' ? 'monmap' : undefined
  }
  if (peerMap.epoch === monmap.epoch && !haveSameMonitors(peerMap, monmap)) return 'monmap'
  const isAhead = peerMap.epoch > monmap.epoch || (m._tag === 'MMonProbe' && m.paxosLastVersion > own.version)
  return !isMember && isAhead && isForeign(state, peerMap, own, peer) ? 'monmap' : undefined
}

/** Whether the sender's quorum is a majority of this monitor's monmap too. */
const reportsMajority = (turn: Turn, m: Checked): boolean => {
  const { monmap } = turn.state
  const peerMap = monmapOf(turn, m)
  const members = [...m.quorum].filter(
    (rank) =>
      monOfAddrs(monmap, peerMap?.mons.get(peerMap.ranks[rank] ?? '')?.publicAddrs ?? []) !== undefined,
  )
  return members.length >= minQuorum(monmap.ranks.length)
}

/** Compares the history of the sender of `m` with this monitor's. Returns true if the sender is refused. */
export const refuseIfDifferent = (turn: Turn<'quorum'>, connection: number, m: Checked): boolean => {
  const { monConnections, admission, config } = turn.state
  const addrs = monConnections.get(connection)?.addrs
  if (addrs === undefined || config.isLegacy) return false
  const key = printAddrvec(addrs)
  const before = admission.refused.get(key)
  const member = monOfAddrs(effectiveMonmap(turn.state), addrs)
  const difference = findDifference(turn, m, member !== undefined, before)
  if (difference === undefined) {
    if (before !== undefined) updateAdmission(turn, { refused: withoutEntry(admission.refused, key) })
    return false
  }
  const name = m._tag === 'MMonProbe' ? m.name : (member?.name ?? '')
  const peer = { name, addrs, difference, heardMs: turn.steadyMs }
  if (before === undefined) turn.log(0, describeRefusal(peer))
  const entries = [...withoutEntry(admission.refused, key), [key, peer] as const]
  updateAdmission(turn, {
    refused: new Map(entries.slice(-REFUSED_PEERS_MAX)),
    peers: withoutEntry(admission.peers, member?.name ?? ''),
    ...(reportsMajority(turn, m) && { outvotedMs: turn.steadyMs }),
  })
  turn.update({ extraProbePeers: withoutEntry(turn.state.extraProbePeers, key) })
  return true
}

export const isRefused = (
  { admission: { refused } }: MonitorState,
  addrs: EntityAddrvec | undefined,
): boolean => refused.size > 0 && addrs !== undefined && refused.has(printAddrvec(addrs))

/**
 * Whether a majority runs with another history. This monitor then ignores its other peers too: a new or lagging monitor agrees with
 * both histories, and must not sync from this one.
 */
export const isOutvoted = ({ state: { admission, quorum, config }, steadyMs }: Turn): boolean =>
  admission.outvotedMs !== undefined &&
  quorum.ranks.length === 0 &&
  isRecent(admission.outvotedMs, steadyMs, config.options)

/** Called at every tick. A monitor that is in another quorum sends no probes, so the leader probes those that may be. */
export const probeOutsiders = (turn: Turn): void => {
  const { phase, config, monmap, quorum, liveness, admission, monConnections } = turn.state
  if (phase !== 'leader' || config.isLegacy) return
  const connected = [...monConnections.values()].map(({ addrs }) => monOfAddrs(monmap, addrs)?.name)
  for (const [rank, name] of monmap.ranks.entries())
    if (!quorum.ranks.includes(rank) && connected.includes(name) && !liveness.unreachable.has(name))
      sendToRank(turn, rank, probeMessage(turn, PROBE_OP.PROBE))
  for (const { addrs, heardMs } of admission.refused.values())
    if (isRecent(heardMs, turn.steadyMs, config.options) && monOfAddrs(monmap, addrs) === undefined)
      sendToAddrs(turn, addrs, probeMessage(turn, PROBE_OP.PROBE))
}
