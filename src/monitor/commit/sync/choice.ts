/**
 * Decides from a peer's reply to a probe whether this monitor syncs its store, and with which kind of sync.
 *
 * Source: `HandleProbeReply` in spec/MonSync.tla; ceph src/mon/Monitor.cc handle_probe_reply.
 */
import { type EntityAddrvec, sameAddrvec } from '../../../codec/type/entity-addr.ts'
import { rankOfAddrs } from '../../../map/mon-map/rank.ts'
import type { MMonProbe } from '../../../message/mon-probe.ts'
import { GRADE } from '../../../pre-vote/plan.ts'
import type { Turn } from '../../core/turn.ts'
import { planOf } from '../../detection/peer/gate.ts'
import { isInEffect } from '../../detection/peer/support.ts'
import { needsEveryVersion } from '../../quorum/admission/abstention.ts'
import { isAwaitingHandover, mustKeepStore } from '../../quorum/admission/handover.ts'
import { enterPhase } from '../../quorum/phase.ts'
import { lacksTooManyBytes } from './missing-values.ts'

/** A provider refuses to send the values after a version that it has trimmed, even if it has the next one. */
const needsFullSync = ({ state }: Turn, m: MMonProbe): boolean =>
  state.paxos.stored.lastCommitted < m.paxosFirstVersion && m.paxosFirstVersion > 1n

/** Starts a store sync and returns true if this monitor is too far behind for the leader to bring it up to date. */
export const startSyncIfBehind = (turn: Turn<'quorum'>, m: MMonProbe, addrs: EntityAddrvec): boolean => {
  const { paxos, sync, config } = turn.state
  const last = paxos.stored.lastCommitted
  if (m.paxosLastVersion < sync.lastCommittedFloor) {
    turn.reach('a peer is behind the version before an interrupted sync')
    return false
  }
  const needsAll = needsEveryVersion(turn.state, m) || isAwaitingHandover(turn.state)
  const drift = needsAll ? 0n : BigInt(config.options.int('paxos_max_join_drift'))
  const full = needsFullSync(turn, m)
  if (!full && last + drift >= m.paxosLastVersion && !lacksTooManyBytes(turn, m)) return false
  turn.emit({ _tag: 'StopTimer', timer: 'probe' })
  enterPhase(turn, 'SyncStart')
  turn.defer({ _tag: 'SyncStart', provider: addrs, full })
  return true
}

/**
 * Whether a monitor that has fallen too far behind a working quorum keeps its old store, because its link to `addrs` is faulty: it would
 * not finish a full sync over that link either. It does try if the quorum needs it, or if it was already so far behind when it started.
 * Each outage ends following, so this holds in every mode of the follower.
 */
export const keepsOldStore = (turn: Turn, m: MMonProbe, addrs: EntityAddrvec): boolean => {
  const { state } = turn
  const { peers, sync, paxos, exitedQuorumMs } = state
  const plan = planOf(state)
  const keeps =
    m.quorum.size > 0 &&
    paxos.stored.lastCommitted > 0n &&
    needsFullSync(turn, m) &&
    (exitedQuorumMs > 0 || sync.hasFollowed === true) &&
    isInEffect(state) &&
    (peers.report?.grades[rankOfAddrs(state.monmap, addrs)] ?? GRADE.good) < GRADE.good &&
    !(plan?.isSettled === true && plan.members.includes(state.rank))
  if (keeps) turn.reach('a follower on a faulty link keeps its store')
  return keeps
}

/**
 * Continues a follower's batch if `m` is its provider's reply. Returns true if a store sync has begun instead, because the store is empty
 * or the values are trimmed.
 */
export const followProvider = (turn: Turn<'quorum'>, m: MMonProbe, addrs: EntityAddrvec): boolean => {
  const { sync, paxos } = turn.state
  const batch = sync.follower?.batch
  const last = paxos.stored.lastCommitted
  if (batch?.mode !== 'awaitingProbe' || !sameAddrvec(addrs, batch.provider)) return false
  if (m.quorum.size === 0 || m.paxosLastVersion < last) return false
  if (last > 0n && last >= m.paxosFirstVersion) {
    turn.defer({ _tag: 'Fetch' })
    return false
  }
  return !keepsOldStore(turn, m, addrs) && startSyncIfBehind(turn, m, addrs)
}

/** Starts a sync and returns true if the sender of `m` is ahead at all, even if it is left out. Source: `Fetch` in spec/MonHandover.tla. */
export const fetchHandover = (turn: Turn<'quorum'>, m: MMonProbe, addrs: EntityAddrvec): boolean => {
  if (!needsFullSync(turn, m) || !mustKeepStore(turn.state, rankOfAddrs(turn.state.monmap, addrs)))
    return startSyncIfBehind(turn, m, addrs)
  turn.reach('a member keeps its store while another fetches a handover')
  return false
}
