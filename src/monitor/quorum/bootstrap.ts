/**
 * Bootstrap: look up our rank in the monmap, then probe all monitors for a quorum to join, or for enough of them to form one.
 *
 * Source: ceph src/mon/Monitor.cc bootstrap, handle_probe_probe, handle_probe_reply, probe_timeout.
 */
import * as E from 'fp-ts/lib/Either.js'
import { rank as toRank } from '../../base/brand.ts'
import { sameEntries, withEntry } from '../../base/ordered.ts'
import { isBlankIp, printAddrvec, sameAddrvec, type EntityAddrvec } from '../../codec/type/entity-addr.ts'
import { replaceMon } from '../../map/mon-map/edit.ts'
import { monMapBytes } from '../../map/mon-map/mon-map.ts'
import { addrsOfRank, monOfAddrs, rankOfAddrs, ranksByAddr, minQuorum } from '../../map/mon-map/rank.ts'
import { nameMon } from '../../map/mon-map/seed.ts'
import { NEWEST_RELEASE } from '../../map/release.ts'
import { RELEASE, releaseName } from '../../codec/type/release.ts'
import type { PeerInfo } from '../../election/state.ts'
import { PROBE_OP, type MMonProbe } from '../../message/mon-probe.ts'
import { takeoverRefusal } from '../../service/nvmeofgw/group.ts'
import { put } from '../../store/transaction.ts'
import { isWithdrawn } from '../disk/state.ts'
import { usesFastTimeouts } from '../liveness/failure-detector.ts'
import { isCephMon, ownInfo, ownRelease } from '../release.ts'
import { mustSyncFlag, lacksTooManyBytes, lastVersionFor } from '../sync/missing-values.ts'
import { startElection } from './election.ts'
import { eraseRecordIfLeftBehind, handleLostMonitorReply } from './lost-majority.ts'
import { isMoving, recordMove, effectiveMonmap, dropFinishedMoves } from './move.ts'
import { sendToRank } from './peer.ts'
import { decodePeerMonmap } from './peer-monmap.ts'
import { enterPhase } from './phase.ts'
import { beginPing, resetScoresIfRanksChanged } from './ping.ts'
import { mustProbeFirst, probeMessage, probePeers } from './probe.ts'
import { leaveQuorum } from './quorum.ts'
import type { Turn } from '../turn.ts'
import { unknownFormat } from './unknown-format.ts'

export const bootstrap = (turn: Turn<'quorum'>, reason: string): void => {
  if (turn.state.phase === 'shutdown') return
  turn.log(1, `bootstrap: ${reason}`)
  turn.update({ bootstrapReason: reason })
  // A monmap of epoch 0 is not committed, so its ranks are sorted by address, not by when the monitors were added.
  const { monmap } = turn.state
  if (monmap.epoch === 0) turn.update({ monmap: { ...monmap, ranks: ranksByAddr(monmap.mons) } })
  dropFinishedMoves(turn)
  if (!updateRank(turn) || !checkFormats(turn)) return
  resetScoresIfRanksChanged(turn)
  leaveQuorum(turn)
  enterPhase(turn, 'Bootstrap')
  const { rank, monmap: map } = turn.state
  const size = Math.max(map.ranks.length, 1)
  const self = updateRelease(turn)
  turn.defer({ _tag: 'Election', event: { _tag: 'Bootstrap', rank: toRank(Math.max(rank, 0)), size, self } })
  if (map.ranks.length === 1 && rank === 0 && !mustProbeFirst(turn)) {
    turn.defer({ _tag: 'Election', event: { _tag: 'StandaloneVictory' } })
    return
  }
  if (!isWithdrawn(turn.state)) probe(turn)
}

/**
 * Updates this monitor's rank from the monmap. Returns false if the process must exit instead.
 *
 * Differs (safe): A monitor that finds its name at other addresses in a newer monmap restarts at those addresses. Ceph's monitor does so
 * only if it still has one of the addresses; otherwise it exits as if it had been removed, at each start.
 */
const updateRank = (turn: Turn<'quorum'>): boolean => {
  const { state } = turn
  const { config } = state
  const monmap = effectiveMonmap(state)
  const ownAddrs = monmap.mons.get(config.name)?.publicAddrs ?? []
  const rank = rankOfAddrs(monmap, config.addrs)
  const listedAddrs =
    monmap.epoch > 0 && ownAddrs.length > 0 && !ownAddrs.some(isBlankIp) ? ownAddrs : undefined
  if (listedAddrs === undefined && rank < 0 && state.rank >= 0 && state.hasEverJoined) {
    turn.emit({ _tag: 'Exit', code: 0, reason: 'this monitor was removed from the monmap' })
    enterPhase(turn, 'Shutdown')
    return false
  }
  const addrs = listedAddrs ?? (rank >= 0 ? addrsOfRank(monmap, rank) : config.addrs)
  if (!sameAddrvec(addrs, config.addrs)) {
    turn.write([put('mon_sync', 'temp_newer_monmap', monMapBytes(state.monmap))], true)
    turn.emit({
      _tag: 'Exit',
      code: 0,
      reason: `the monmap has other addresses for this monitor: ${printAddrvec(addrs)}`,
      again: true,
    })
    enterPhase(turn, 'Shutdown')
    return false
  }
  if (rank !== state.rank) {
    turn.log(0, `my rank is now ${rank} (was ${state.rank})`)
    turn.update({ rank })
    turn.emit({ _tag: 'SetRank', rank })
  }
  return true
}

/** Checks that this monitor understands the cluster's data. If it might lose data as the leader, exits and returns false. */
const checkFormats = (turn: Turn<'quorum'>): boolean => {
  const unknown = unknownFormat(turn.state)

  const { minMonRelease } = turn.state.monmap
  const reason =
    unknown === undefined
      ? takeoverRefusal(turn.state.services, turn.state.config.name)
      : `this cluster of release ${minMonRelease} has ${unknown} that this monitor does not know and would lose as` +
        ` the leader; run a ceph-mon of release ${minMonRelease} in its place`
  if (reason === undefined) return true
  turn.emit({ _tag: 'Exit', code: 1, reason })
  enterPhase(turn, 'Shutdown')
  return false
}

/** Switches to the release that the monmap requires. Peers learn of the change from new connections and from this monitor's votes. */
const updateRelease = (turn: Turn): PeerInfo => {
  const { self: before } = turn.state.election
  const { release, monFeatures } = ownRelease(turn.state)
  if (before.release === release && before.monFeatures === monFeatures) return before
  const self = ownInfo(turn.state)
  if (before.release === release) return self
  const name = releaseName(release)
  turn.log(0, `acting as release ${release} (${name})`)
  turn.emit({ _tag: 'SetRelease', name, features: self.connectionFeatures })
  return self
}

const probe = (turn: Turn<'quorum'>): void => {
  const { config, monmap } = turn.state
  turn.emit({ _tag: 'StartTimer', timer: 'probe', ms: config.options.ms('mon_probe_timeout') })
  if (monmap.mons.has(config.name)) turn.update({ outsideQuorum: new Set([config.name]) })
  probePeers(turn)
}

/** The maximum size of `extraProbePeers`: monitors that have probed this one but are not in the monmap. */
export const EXTRA_PROBE_PEERS_MAX = 32

export const handleProbe = (turn: Turn<'quorum'>, connection: number, m: MMonProbe): void => {
  if (m.fsid !== turn.state.config.fsid) {
    turn.log(0, `probe from mon.${m.name} ignored: its fsid is ${m.fsid}, mine is ${turn.state.config.fsid}`)
    return
  }
  turn.log(10, () => `handle_probe ${m.op === PROBE_OP.PROBE ? 'from' : 'reply from'} mon.${m.name}`)
  const addrs = turn.state.monConnections.get(connection)?.addrs
  if (addrs !== undefined && m.op === PROBE_OP.REPLY) handleLostMonitorReply(turn, m, addrs)
  if (addrs !== undefined && m.op === PROBE_OP.PROBE) recordMove(turn, m, addrs)
  if (m.op === PROBE_OP.PROBE) handleProbeProbe(turn, connection, m)
  else if (m.op === PROBE_OP.REPLY) handleProbeReply(turn, connection, m)
  else if (m.op === PROBE_OP.MISSING_FEATURES) handleMissingFeatures(turn, m)
}

/**
 * Handles a MISSING_FEATURES reply. A monitor whose initial monmap predates its cluster's release, such as a map from `monmaptool
 * --create`, learns the release from this reply. Ceph's monitors always announce their own release, so they are refused only if they are
 * too old.
 */
const handleMissingFeatures = (
  turn: Turn<'quorum'>,
  { name, release, requiredFeatures }: MMonProbe,
): void => {
  const { monmap, phase } = turn.state
  const currentRelease = ownRelease(turn.state).release
  if (release > NEWEST_RELEASE.release) {
    const newest = `${NEWEST_RELEASE.release} (${releaseName(NEWEST_RELEASE.release)})`
    const why = `the cluster requires release ${release}, but the newest supported release is ${newest}`
    turn.log(0, `mon.${name} refuses this monitor: ${why}`)
  } else if (release > currentRelease && phase === 'probing') {
    turn.update({ monmap: { ...monmap, minMonRelease: release } })
    turn.defer({ _tag: 'Bootstrap', reason: `mon.${name} requires release ${release}` })
  } else turn.log(0, `mon.${name} refuses this monitor: features ${requiredFeatures} required`)
}

const handleProbeProbe = (turn: Turn<'quorum'>, connection: number, m: MMonProbe): void => {
  const { state } = turn
  if (m.release !== RELEASE.unknown && m.release < state.monmap.minMonRelease) {
    turn.send(
      connection,
      probeMessage(turn, PROBE_OP.MISSING_FEATURES, { release: state.monmap.minMonRelease }),
    )
    return
  }
  const { firstCommitted, lastCommitted } = state.paxos.stored
  const isPastProbing = state.phase !== 'probing' && state.phase !== 'synchronizing'
  if (isPastProbing && lastCommitted + 1n < m.paxosFirstVersion) {
    turn.defer({ _tag: 'Bootstrap', reason: `mon.${m.name} has trimmed versions that this monitor needs` })
    return
  }
  turn.send(
    connection,
    probeMessage(turn, PROBE_OP.REPLY, {
      quorum: new Set(state.quorum.ranks),
      leader: state.quorum.leader,
      monmapBytes: monMapBytes(state.monmap),
      paxosFirstVersion: firstCommitted,
      paxosLastVersion: lastVersionFor(turn, m),
      requiredFeatures: mustSyncFlag(turn, m),
    }),
  )
  const addrs = state.monConnections.get(connection)?.addrs ?? []
  const rank = rankOfAddrs(effectiveMonmap(state), addrs)
  // The peer may not have been running when we probed; Ceph probes it again only after the probe timeout.
  if (rank >= 0 && state.phase === 'probing' && !state.outsideQuorum.has(m.name) && usesFastTimeouts(turn))
    sendToRank(turn, rank, probeMessage(turn, PROBE_OP.PROBE))
  if (rank >= 0) beginPing(turn, rank)
  else if (addrs.length > 0 && state.extraProbePeers.size < EXTRA_PROBE_PEERS_MAX)
    turn.update({ extraProbePeers: withEntry(state.extraProbePeers, printAddrvec(addrs), addrs) })
}

const handleProbeReply = (turn: Turn<'quorum'>, connection: number, m: MMonProbe): void => {
  const { phase } = turn.state
  const addrs = turn.state.monConnections.get(connection)?.addrs
  if (addrs === undefined || (phase !== 'probing' && phase !== 'electing')) return
  eraseRecordIfLeftBehind(turn, m)
  if (adoptNewerMap(turn, m) || learnPeer(turn, m, addrs) || phase !== 'probing') return
  if (startSyncIfBehind(turn, m, addrs)) return
  // A monitor that has moved waits until the quorum has updated the monmap. Its votes would only disturb Ceph's monitors, which cannot
  // reply to its new address.
  if (m.quorum.size > 0 && isMoving(turn.state)) return
  if (m.quorum.size > 0) joinQuorum(turn, m)
  else if (canVote(turn, m.name, addrs)) countOutsideQuorum(turn, m)
}

/** Whether the monitor that has replied from `addrs` and this one would get each other's votes. */
const canVote = ({ state }: Turn, name: string, addrs: EntityAddrvec): boolean =>
  state.addrChanges.size === 0 ||
  (monOfAddrs(effectiveMonmap(state), addrs)?.name === name && !(isMoving(state) && isCephMon(state, name)))

/**
 * Adopts a newer monmap from a probe reply, and returns true if the reply needs no further handling. Maps are compared by their bytes, as
 * in Ceph. A new monitor's initial map may have any epoch, so any committed map replaces it.
 *
 * Differs (safe): A new monitor adopts a peer's differing monmap once, and then only newer ones. Ceph's also adopts older maps, and
 * alternates between a lagging peer and the others, probing each time.
 */
const adoptNewerMap = (turn: Turn<'quorum'>, m: MMonProbe): boolean => {
  const { monmap, hasEverJoined, hasAdoptedMonmap } = turn.state
  if (m.monmapBytes.equals(monMapBytes(monmap))) return false
  const decoded = decodePeerMonmap(turn, m.monmapBytes)
  if (E.isLeft(decoded)) {
    turn.log(0, `probe reply from mon.${m.name} has an unusable monmap: ${decoded.left}`)
    return true
  }
  if (!m.hasEverJoined || (decoded.right.epoch <= monmap.epoch && (hasEverJoined || hasAdoptedMonmap)))
    return false
  turn.update({ monmap: decoded.right, hasAdoptedMonmap: true })
  turn.defer({ _tag: 'Bootstrap', reason: `mon.${m.name} has monmap epoch ${decoded.right.epoch}` })
  return true
}

/** Fills in a peer's name and address in an uncommitted monmap, where they may still be unknown. Returns true if probing restarts. */
const learnPeer = (turn: Turn<'quorum'>, m: MMonProbe, addrs: EntityAddrvec): boolean => {
  const { monmap, phase } = turn.state
  if (monmap.epoch !== 0) return false
  const withName = nameMon(monmap, m.name, addrs)
  const peerEntry = withName.mons.get(m.name)
  const hasNoAddr = peerEntry?.publicAddrs[0] === undefined || isBlankIp(peerEntry.publicAddrs[0])
  const withAddrs =
    peerEntry !== undefined && hasNoAddr
      ? replaceMon(withName, { ...peerEntry, publicAddrs: addrs })
      : withName
  if (withAddrs === monmap) return false
  turn.update({ monmap: withAddrs })
  if (withAddrs === withName && phase !== 'electing') return false
  turn.defer({ _tag: 'Bootstrap', reason: `learned mon.${m.name} at ${printAddrvec(addrs)}` })
  return true
}

/** Starts a store sync and returns true if this monitor is too far behind for the leader to bring it up to date. */
const startSyncIfBehind = (turn: Turn<'quorum'>, m: MMonProbe, addrs: EntityAddrvec): boolean => {
  const { paxos, sync, config } = turn.state
  const last = paxos.stored.lastCommitted
  if (m.paxosLastVersion < sync.lastCommittedFloor) return false
  const drift = BigInt(config.options.int('paxos_max_join_drift'))
  const full = last < m.paxosFirstVersion && m.paxosFirstVersion > 1n
  if (!full && last + drift >= m.paxosLastVersion && !lacksTooManyBytes(turn, m)) return false
  turn.emit({ _tag: 'StopTimer', timer: 'probe' })
  enterPhase(turn, 'SyncStart')
  turn.defer({ _tag: 'SyncStart', provider: addrs, full })
  return true
}

/** Calls an election, or sends MMonJoin to the leader if the monmap lacks this monitor, its address or its new location. */
const joinQuorum = (turn: Turn<'quorum'>, m: MMonProbe): void => {
  const { monmap, config, newLocation } = turn.state
  const ownEntry = monmap.mons.get(config.name)
  const isListed = ownEntry !== undefined && !ownEntry.publicAddrs.every(isBlankIp)
  if (isListed && (newLocation === undefined || sameEntries(newLocation, ownEntry.crushLoc))) {
    startElection(turn)
    return
  }
  if (monmap.stretchModeEnabled && newLocation === undefined && ownEntry === undefined)
    turn.log(0, 'the cluster is in stretch mode: start this monitor with --set-crush-location TYPE=NAME')
  sendToRank(turn, m.leader, {
    _tag: 'MMonJoin',
    version: 0n,
    fsid: config.fsid,
    name: config.name,
    addrs: config.addrs,
    crushLoc: newLocation ?? new Map(),
    forceLoc: newLocation !== undefined,
  })
}

const countOutsideQuorum = (turn: Turn<'quorum'>, m: MMonProbe): void => {
  const { monmap, outsideQuorum, config } = turn.state
  if (!monmap.mons.has(m.name)) return
  const outside = new Set([...outsideQuorum, m.name])
  turn.update({ outsideQuorum: outside })
  if (outside.size >= minQuorum(monmap.ranks.length) && outside.has(config.name)) startElection(turn)
}

/** Restarts probing when no quorum was found in time. */
export const handleProbeTimeout = (turn: Turn<'quorum'>): void => {
  if (turn.state.phase !== 'probing' && turn.state.phase !== 'synchronizing') return
  turn.update({ hasProbeTimedOut: true })
  turn.defer({ _tag: 'Bootstrap', reason: 'probe timeout' })
}
