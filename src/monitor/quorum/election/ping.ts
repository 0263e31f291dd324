/**
 * Monitors ping each other and score each peer by its replies. The classic strategy does not use the scores, but peers lower the score of a
 * monitor that does not reply, so every monitor takes part.
 *
 * Differs (timing): Monitors ping each other less often than Ceph's, unless the election strategy is `connectivity`. The other strategies
 * do not use the scores, and pings are most of the work of an idle monitor.
 * Source: ceph src/mon/Elector.cc begin_peer_ping, ping_check, handle_ping; src/mon/ConnectionTracker.cc.
 */
import { trackerBytes } from '#ceph/codec/type/connection-tracker.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import { ELECTION_STRATEGY } from '#ceph/map/mon-map/mon-map.ts'
import { type MMonPing, MON_PING_OP } from '#ceph/message/mon-ping.ts'
import { put } from '#ceph/store/transaction.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { shedsWork } from '#monitor/detection/peer/pace.ts'
import { rankOfConnection, sendToRank } from '../peer.ts'
import { NO_PINGS } from '../state.ts'
import { isLive, newConnectionTracker, reportDead, reportLive, withEpoch } from './connection-tracker.ts'
import { learnScores } from './peer-scores.ts'

/**
 * Resets the scores when the monmap changes the ranks, because scores are indexed by rank.
 *
 * Differs (output): When the monmap changes the ranks of monitors, their connectivity scores are reset; Ceph moves them to the
 *          new ranks.
 * Source: ceph src/mon/Elector.cc Elector::notify_rank_removed, notify_rank_changed.
 */
export const resetScoresIfRanksChanged = (turn: Turn<'quorum'>): void => {
  const { pings, monmap, rank, tracker } = turn.state
  if (pings.ranks.join() === monmap.ranks.join()) return
  const isFirst = pings.ranks.length === 0 && tracker.rank === Math.max(rank, 0)
  turn.update({
    pings: { ...NO_PINGS, ranks: monmap.ranks },
    ...(isFirst
      ? {}
      : { tracker: withEpoch(newConnectionTracker(Math.max(rank, 0), tracker.halfLife), tracker.epoch) }),
  })
}

/**
 * Marks a peer that has sent a message as reachable, and starts pinging it. Old monitors do not support pings, so this requires the monmap
 * feature `MON_FEATURE.pinging`.
 */
export const beginPing = (turn: Turn<'quorum'>, rank: number): void => {
  const { pings, rank: ownRank, monmap, tracker } = turn.state
  if (rank === ownRank || (monmap.persistentFeatures & MON_FEATURE.pinging) === 0n) return
  if (pings.lastAckMs.has(rank) && isLive(tracker, rank)) return
  const isFirstPeer = pings.lastAckMs.size === 0
  turn.update({
    tracker: reportLive(tracker, rank, 0),
    pings: {
      ...pings,
      lastAckMs: new Map(pings.lastAckMs).set(rank, turn.steadyMs),
      scoredMs: new Map(pings.scoredMs).set(rank, turn.steadyMs),
    },
  })
  ping(turn, rank)
  if (isFirstPeer) turn.emit({ _tag: 'StartTimer', timer: 'ping', ms: periodMs(turn.state) })
}

/** Starts pinging the members of the current quorum; called when the first monmap is committed. */
export const beginPings = (turn: Turn<'quorum'>): void => {
  for (const member of turn.state.quorum.ranks) beginPing(turn, member)
}

const SLOW_PERIOD_MS = 5000

const periodMs = (state: MonitorState): number => {
  const { options } = state.config
  const period = options.ms('mon_elector_ping_timeout') / options.int('mon_elector_ping_divisor')
  const isFrequent = state.monmap.strategy === ELECTION_STRATEGY.connectivity && !shedsWork(state)
  return isFrequent ? period : state.peers.pace.waitFactor * Math.max(SLOW_PERIOD_MS, period)
}

export const ping = (turn: Turn, rank: number): void =>
  sendToRank(turn, rank, {
    _tag: 'MMonPing',
    op: MON_PING_OP.PING,
    stamp: utimeOfMs(turn.steadyMs),
    tracker: trackerBytes(turn.state.tracker),
  })

/** Handles the ping timer: pings again, and lowers the scores of peers that have been silent for too long. */
export const handlePingTimer = (turn: Turn<'quorum'>): void => {
  const { monmap, config } = turn.state
  const ms = periodMs(turn.state)
  const timeoutMs = Math.max(config.options.ms('mon_elector_ping_timeout'), 2 * ms)
  for (const [rank, lastAckMs] of turn.state.pings.lastAckMs) {
    if (rank >= monmap.ranks.length || turn.state.peers.disk.hangs) continue
    if (turn.steadyMs - lastAckMs > timeoutMs) scorePeer(turn, rank, false)
    ping(turn, rank)
  }
  turn.emit({ _tag: 'StartTimer', timer: 'ping', ms })
}

const scorePeer = (turn: Turn<'quorum'>, rank: number, alive: boolean): void => {
  const { pings, tracker, config } = turn.state
  const seconds = Math.max(0, turn.steadyMs - (pings.scoredMs.get(rank) ?? turn.steadyMs)) / 1000
  const next = alive ? reportLive(tracker, rank, seconds) : reportDead(tracker, rank, seconds)
  turn.update({
    tracker: next,
    pings: { ...pings, scoredMs: new Map(pings.scoredMs).set(rank, turn.steadyMs) },
  })
  const interval = BigInt(config.options.int('mon_con_tracker_persist_interval'))
  if (next.version % interval === 0n)
    turn.write([put('monitor', 'connectivity_scores', trackerBytes(turn.state.tracker))], { durable: false })
}

export const handleMonPing = (turn: Turn<'quorum'>, connection: number, m: MMonPing): void => {
  const from = rankOfConnection(turn, connection)
  if (from < 0) return
  const peerTracker = learnScores(turn, from, m.tracker)
  if (peerTracker === undefined) return
  beginPing(turn, from)
  if (m.op === MON_PING_OP.PING) {
    turn.send(connection, {
      _tag: 'MMonPing',
      op: MON_PING_OP.PING_REPLY,
      stamp: m.stamp,
      tracker: trackerBytes(turn.state.tracker),
    })
    return
  }
  // A ceph-mon also replies to a heartbeat, which may precede the first ping. An entry for it would keep the ping timer from starting.
  if (!turn.state.pings.lastAckMs.has(from)) return
  scorePeer(turn, from, true)
  const { pings, election } = turn.state
  turn.update({ pings: { ...pings, lastAckMs: new Map(pings.lastAckMs).set(from, turn.steadyMs) } })
  if (election.mode === 'deferring' && election.leaderAcked === from && peerTracker.epoch > election.epoch)
    turn.defer({ _tag: 'Bootstrap', reason: `the vote for rank ${from} came after the end of its election` })
}
