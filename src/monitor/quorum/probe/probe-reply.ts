/**
 * Handles the reply to a probe, as decision.ts says. It may bring a newer monmap, start a store sync, or complete a majority for an election.
 *
 * Source: ceph src/mon/Monitor.cc handle_probe_reply.
 */
import * as E from 'fp-ts/lib/Either.js'
import { isBlankIp, printAddrvec, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { replaceMon } from '#ceph/map/mon-map/edit.ts'
import { ELECTION_STRATEGY, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { monOfAddrs, minQuorum } from '#ceph/map/mon-map/rank.ts'
import { nameMon } from '#ceph/map/mon-map/seed.ts'
import type { MMonProbe } from '#ceph/message/mon-probe.ts'
import { beginSync, mustSync } from '#monitor/commit/sync/choice.ts'
import { effectiveMonmap } from '#monitor/core/peer-address.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isLeftOut, leadsPlan } from '#monitor/detection/peer/gate.ts'
import { isInEffect, isCephMon } from '#monitor/detection/peer/support.ts'
import { endAbstentionIfNew } from '../admission/abstention.ts'
import { hasEnoughIntact } from '../admission/intact.ts'
import { abstains } from '../admission/marker.ts'
import { recordRefusalBy } from '../admission/refused-by.ts'
import { recordStoreInfo } from '../admission/store-info.ts'
import { updateAdmission } from '../admission/update.ts'
import { totalScore } from '../election/connection-tracker.ts'
import { startElection } from '../election/election.ts'
import { eraseRecordIfLeftBehind } from '../lost-majority.ts'
import { joinMessage } from '../monmap/location.ts'
import { isMoving } from '../monmap/move.ts'
import { decodePeerMonmap, isNewerMonmap } from '../monmap/peer-monmap.ts'
import { sendToRank } from '../peer.ts'
import { standingOf } from '../standing.ts'
import { type Decision, REPLY_DECISIONS, type Sender } from './decision.ts'

export const handleProbeReply = (turn: Turn<'quorum'>, connection: number, m: MMonProbe): void => {
  const addrs = turn.state.monConnections.get(connection)?.addrs
  const decisions = REPLY_DECISIONS[standingOf(turn.state)]
  if (addrs === undefined || decisions === 'ignore') return
  eraseRecordIfLeftBehind(turn, m)
  if (adoptNewerMap(turn, m) || learnPeer(turn, m, addrs) || decisions === 'learn') return
  const sender = senderOf(turn, m, addrs)
  if (sender !== 'ahead') recordReply(turn, connection, m, sender)
  ACTIONS[decisions[sender]](turn, m, addrs)
}

const senderOf = (turn: Turn, m: MMonProbe, addrs: EntityAddrvec): Sender => {
  if (mustSync(turn, m)) return 'ahead'
  if (m.quorum.size > 0) return 'member'
  return isVoter(turn, m.name, addrs) ? 'voter' : 'other'
}

/** Whether a reply of this monitor counts towards a majority. An uncommitted monmap learns its name from the reply. */
export const isVoter = (turn: Turn, name: string, addrs: EntityAddrvec): boolean => {
  const { monmap } = turn.state
  return (
    (monmap.epoch === 0 ? nameMon(monmap, name, addrs) : monmap).mons.has(name) && canVote(turn, name, addrs)
  )
}

const recordReply = (turn: Turn<'quorum'>, connection: number, m: MMonProbe, sender: Sender): void => {
  // Recorded again, because the monmap may have had no name for the peer until now.
  const name = recordStoreInfo(turn, connection, m)
  if (name !== undefined) updateAdmission(turn, { replied: new Set(turn.state.admission.replied).add(name) })
  if (sender === 'voter') turn.update({ outsideQuorum: new Set(turn.state.outsideQuorum).add(m.name) })
  endAbstentionIfNew(turn, m)
}

/** Calls an election, unless the sender is left out: its reply does not show whether this monitor is behind the members. */
const callElection = (turn: Turn<'quorum'>, m: MMonProbe): void => {
  const rank = turn.state.monmap.ranks.indexOf(m.name)
  if (rank < 0 || standingOf(turn.state) === 'abstaining' || !isLeftOut(turn, rank)) startElection(turn)
}

const ACTIONS: Readonly<
  Record<Decision, (turn: Turn<'quorum'>, m: MMonProbe, addrs: EntityAddrvec) => void>
> = {
  sync: beginSync,
  call: callElection,
  callIfIntact: (turn, m) => {
    if (repliesHaveEnoughIntact(turn) || repliesForMajority(turn, m)) callElection(turn, m)
  },
  callIfMajority: (turn, m) => {
    if (hasMajority(turn) || repliesForMajority(turn, m) || isOnlyWayToQuorum(turn, m)) callElection(turn, m)
  },
  requestJoin: (turn, m, addrs) => {
    const { monmap, config, newLocation } = turn.state
    // A request to join gets no reply. This reason is reported only if the monitor is still no member when its probes time out.
    if (monmap.stretchModeEnabled && !monmap.mons.has(config.name))
      recordRefusalBy(
        turn,
        addrs,
        newLocation === undefined
          ? 'the cluster is in stretch mode: start this monitor with --set-crush-location TYPE=NAME'
          : 'the cluster is in stretch mode, and its log says what is wrong with --set-crush-location',
      )
    sendToRank(turn, m.leader, joinMessage(turn.state))
  },
  postpone: (turn) => turn.defer({ _tag: 'PostponeJoin' }),
  wait: () => undefined,
}

/** Whether the monitors that have replied include enough intact members for those among them, or this one, that abstain. */
const repliesHaveEnoughIntact = ({ state }: Turn): boolean =>
  hasEnoughIntact(state, [...new Set(state.admission.replied).add(state.config.name)])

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
  const { monmap, hasEverJoined, hasAdoptedMonmap, services, paxos } = turn.state
  if (m.monmapBytes.equals(monMapBytes(monmap))) return false
  const decoded = decodePeerMonmap(turn, m.monmapBytes)
  if (E.isLeft(decoded)) {
    turn.log(0, `probe reply from mon.${m.name} has an unusable monmap: ${decoded.left}`)
    return true
  }
  // A monmap that was injected into a store without values is an initial one too.
  const isPeerMapCommitted =
    m.hasEverJoined || (m.paxosLastVersion > 0n && (m.storeInfo?.monmapEpoch ?? 0) > 0)
  const isOwnMapCommitted =
    hasEverJoined ||
    hasAdoptedMonmap ||
    (paxos.stored.lastCommitted > 0n && services.monmap.lastCommitted > 0n)
  if (!isPeerMapCommitted) return false
  if (isOwnMapCommitted && !isNewerMonmap(turn.state, decoded.right, m.paxosLastVersion)) return false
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

const hasMajority = (turn: Turn): boolean => {
  const { monmap, outsideQuorum, config } = turn.state
  return (
    outsideQuorum.size >= minQuorum(monmap.ranks.length) &&
    outsideQuorum.has(config.name) &&
    repliesHaveEnoughIntact(turn)
  )
}

/**
 * Without the pre-vote, as beside ceph-mon: whether the connectivity scores show that a majority reaches the monitor that has replied, but
 * not this one. Probing would never find a majority then.
 */
const isOnlyWayToQuorum = ({ state }: Turn, m: MMonProbe): boolean => {
  const { monmap, tracker, rank } = state
  const isReached = (other: number): boolean =>
    1 + Math.round(totalScore(tracker, other)) >= minQuorum(monmap.ranks.length)
  return (
    monmap.strategy === ELECTION_STRATEGY.connectivity &&
    !isInEffect(state) &&
    !abstains(state) &&
    rank >= 0 &&
    isReached(monmap.ranks.indexOf(m.name)) &&
    !isReached(rank)
  )
}

/** Whether the reply comes from a possible leader of the plan. Only such a leader hears all members, and can check their stores. */
const repliesForMajority = (turn: Turn, m: MMonProbe): boolean => {
  const { state } = turn
  return (
    leadsPlan(state, state.monmap.ranks.indexOf(m.name)) &&
    (!leadsPlan(state, state.rank) || repliesHaveEnoughIntact(turn))
  )
}
