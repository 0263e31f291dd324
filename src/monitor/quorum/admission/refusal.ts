/**
 * Refuses peers with another history, such as a clone, or a monitor that has continued from a store that was rolled back. Each probe,
 * probe reply and election message is checked before it has any effect. Both sides refuse each other, and keep their stores.
 *
 * Differs (safe): Monitors compare their histories before they adopt a monmap, sync or vote, and refuse a peer whose history differs.
 * Ceph's monitors compare only version numbers, so the members of one quorum can have different data.
 * Source: `Admits` in spec/MonMembership.tla.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withoutEntry } from '#base/ordered.ts'
import { type EntityAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { StoreInfo, WithStoreInfo } from '#ceph/codec/type/store-info.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { haveSameVoters, minQuorum, monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { MMonElection } from '#ceph/message/mon-election.ts'
import { type MMonProbe, PROBE_OP } from '#ceph/message/mon-probe.ts'
import { effectiveMonmap } from '#monitor/core/peer-address.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isAway } from '#monitor/detection/peer/access.ts'
import { describeRefusal, isRecent, type RefusedPeer } from '#service/health/history.ts'
import { exitAsRemoved } from '../monmap/joined.ts'
import { decodePeerMonmap, isNewerMonmap, versionOfSender } from '../monmap/peer-monmap.ts'
import { sendToAddrs, sendToRank } from '../peer.ts'
import { probeMessage } from '../probe/probe.ts'
import { compareHistories, readCommittedHistory } from './history.ts'
import { storeInfoOf } from './store-info.ts'
import { updateAdmission } from './update.ts'

/** When more peers are refused, the one that has been silent for the longest time is forgotten. */
export const REFUSED_PEERS_MAX = 32

type Checked = MMonProbe | MMonElection

const listsThisMonitor = ({ config, monmap }: MonitorState, peerMap: MonMap): boolean =>
  [config.addrs, monmap.mons.get(config.name)?.publicAddrs ?? []].some(
    (addrs) => monOfAddrs(peerMap, addrs) !== undefined,
  )

/**
 * Whether a peer outside this monitor's monmap may be a clone. The values of a clone extend those of an idle original, so only its
 * injected monmap tells it from a monitor that has moved or joined: that map lacks this monitor, or needs none of the known ones,
 * under their names or at their addresses.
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
  // An injection that no term has recorded yet may have the epoch of a clone's by chance.
  const ownEpochs = [own.history, readCommittedHistory(state.store)].map(({ injectedEpoch }) => injectedEpoch)
  if (ownEpochs.every((epoch) => epoch === peer.history.injectedEpoch)) return false
  const unknown = [...peerMap.mons.values()].filter(
    ({ name, publicAddrs }) =>
      !state.monmap.mons.has(name) && monOfAddrs(state.monmap, publicAddrs) === undefined,
  )
  return !listsThisMonitor(state, peerMap) || unknown.length >= minQuorum(peerMap.mons.size)
}

/** The sender's monmap, if it is a cluster's: a probe has none, and a new monitor has its initial one. */
const monmapOf = (turn: Turn, m: Checked): MonMap | undefined => {
  if (m._tag === 'MMonProbe' && (m.op !== PROBE_OP.REPLY || (!m.hasEverJoined && m.paxosLastVersion === 0n)))
    return undefined
  const map = decodePeerMonmap(turn, m.monmapBytes)
  return E.isRight(map) && map.right.epoch > 0 ? map.right : undefined
}

/** Whether the peer's monmap is not one from its log, so that the peer gives it up for a newer one of the same epoch. */
const mayYield = ({ storeInfo: peer }: Checked, { epoch }: MonMap): boolean =>
  peer !== undefined && (peer.monmapEpoch < epoch || peer.history.injectedEpoch === epoch)

const findDifference = (
  turn: Turn,
  m: Checked,
  isMember: boolean,
  before: RefusedPeer | undefined,
): RefusedPeer['difference'] | undefined => {
  const { state } = turn
  const { monmap, hasEverJoined } = state
  const [own, peer] = [storeInfoOf(state), m.storeInfo]
  const comparison = peer && compareHistories(own, peer)
  if (comparison === 'different' || (comparison === 'unknown' && before?.difference === 'values'))
    return 'values'
  const peerMap = hasEverJoined ? monmapOf(turn, m) : undefined
  if (peerMap === undefined) {
    const isMemberOfCluster = m._tag === 'MMonProbe' && m.op === PROBE_OP.PROBE && m.hasEverJoined
    return isMemberOfCluster && before?.difference !== 'values' ? before?.difference : undefined
  }
  const isNewer = isNewerMonmap(state, peerMap, versionOfSender(m))
  const hasConflict = peerMap.epoch === monmap.epoch && !haveSameVoters(peerMap, monmap)
  if (hasConflict && !(isMember && (isNewer || mayYield(m, peerMap)))) return 'monmap'
  const isAhead = isNewer || (m._tag === 'MMonProbe' && m.paxosLastVersion > own.version)
  if (!isMember && isAhead && isForeign(state, peerMap, own, peer)) return 'monmap'
  return peer?.refusesReceiver === true ? 'refusal' : undefined
}

/**
 * Whether an operator has removed this monitor, by giving one of its peers a monmap without it. That peer need not have had all values,
 * so its history may differ. Like Ceph's monitor, this one obeys when it boots. Ceph's election would have waited for the peer's reply,
 * so a quorum that has formed in the first seconds of this process does not count. An older process, or one that has known the peer
 * before, obeys only if it finds no quorum.
 *
 * Source: `IsRemoved` in spec/MonMembership.tla; ceph src/mon/Monitor.cc handle_probe_reply.
 */
const isRemovedBy = (turn: Turn, m: Checked, { wasAdmitted }: RefusedPeer): boolean => {
  const { state, steadyMs } = turn
  const { monmap, hasEverJoined, hasProbeTimedOut, config } = state
  const peerMap = monmapOf(turn, m)
  const hasHadQuorum = state.quorum.ranks.length > 0 || state.exitedQuorumMs > 0
  const isBooting = !hasHadQuorum || isRecent(config.startedMs, steadyMs, config.options)
  return (
    hasEverJoined &&
    (m.storeInfo?.history.injectedEpoch ?? 0) > monmap.epoch &&
    peerMap !== undefined &&
    !listsThisMonitor(state, peerMap) &&
    (hasProbeTimedOut || (isBooting && wasAdmitted !== true))
  )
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
  const { monConnections, admission } = turn.state
  const addrs = monConnections.get(connection)?.addrs
  if (addrs === undefined) return false
  const key = printAddrvec(addrs)
  const before = admission.refused.get(key)
  const member = monOfAddrs(effectiveMonmap(turn.state), addrs)
  const difference = findDifference(turn, m, member !== undefined, before)
  if (difference === undefined) {
    if (before !== undefined) updateAdmission(turn, { refused: withoutEntry(admission.refused, key) })
    return false
  }
  const name = m._tag === 'MMonProbe' ? m.name : (member?.name ?? '')
  const isInQuorum = m.quorum.size > 0 || (m.storeInfo?.quorumEpoch ?? 0) > 0
  const wasAdmitted = before?.wasAdmitted ?? admission.peers.has(member?.name ?? '')
  const peer = { name, addrs, difference, heardMs: turn.steadyMs, isInQuorum, wasAdmitted }
  if (before === undefined) turn.log(0, describeRefusal(peer))
  if (difference !== 'refusal')
    turn.reach(difference === 'values' ? 'a peer has other values' : 'a peer has a foreign monmap')
  if (member !== undefined && isRemovedBy(turn, m, peer)) {
    // The peer may only have a probe from before this monitor's last commits, and must record them (service/health/split.ts).
    if (difference === 'values')
      turn.emit({
        _tag: 'SendToMon',
        addrs,
        message: probeMessage(turn, PROBE_OP.PROBE),
        tid: 0n,
        overtakes: true,
      })
    exitAsRemoved(turn)
    return true
  }
  const entries = [...withoutEntry(admission.refused, key), [key, peer] as const]
  updateAdmission(turn, {
    refused: new Map(entries.slice(-REFUSED_PEERS_MAX)),
    peers: withoutEntry(admission.peers, member?.name ?? ''),
    ...(reportsMajority(turn, m) && { outvotedMs: turn.steadyMs }),
  })
  turn.update({ extraProbePeers: withoutEntry(turn.state.extraProbePeers, key) })
  return true
}

/** The field for a reply to a refused peer. It tells the peer of the refusal, unless that only answers the peer's own. */
export const refusalInfo = (state: MonitorState, addrs: EntityAddrvec = []): WithStoreInfo =>
  state.admission.refused.get(printAddrvec(addrs))?.difference === 'monmap'
    ? { storeInfo: { ...storeInfoOf(state), refusesReceiver: true } }
    : {}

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

const isOutsider = ({ phase, quorum }: MonitorState, rank: number): boolean =>
  phase === 'leader' && rank >= 0 && !quorum.ranks.includes(rank)

/**
 * On a leader, probes a peer outside the quorum as soon as it connects. If that peer is in another quorum, it ignores all other messages,
 * and would count as unreachable by the next tick.
 */
export const probeIfOutsider = (turn: Turn, rank: number): void => {
  if (isOutsider(turn.state, rank)) sendToRank(turn, rank, probeMessage(turn, PROBE_OP.PROBE))
}

/**
 * Looks for a second quorum at every tick, because its members send no probes. The leader probes the monitors outside its quorum, and
 * each member those that it has refused, for as long as they reply.
 */
export const probeOutsiders = (turn: Turn): void => {
  const { config, monmap, quorum, peers, admission, monConnections } = turn.state
  if (quorum.ranks.length === 0) return
  const connected = [...monConnections.values()].map(({ addrs }) => monOfAddrs(monmap, addrs)?.name)
  for (const [rank, name] of monmap.ranks.entries())
    if (connected.includes(name) && !isAway(peers, name)) probeIfOutsider(turn, rank)
  for (const { addrs, heardMs } of admission.refused.values())
    if (isRecent(heardMs, turn.steadyMs, config.options))
      sendToAddrs(turn, addrs, probeMessage(turn, PROBE_OP.PROBE))
}
