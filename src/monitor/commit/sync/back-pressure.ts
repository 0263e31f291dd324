/**
 * Slows the leader's proposals while a monitor syncs its store. A monitor may join only when it is at most paxos_max_join_drift versions
 * behind, and a sync fails if the versions that it needs are trimmed, so it could never catch up with a leader that proposes without pause.
 * The provider therefore notifies the leader of each chunk request, and the leader makes about one proposal per request. Writes are batched
 * meanwhile, at about the pace that the quorum will have once that monitor has joined.
 *
 * When the requests stop, as after the last chunk, the pause doubles with each commit: few versions are added until the
 * monitor has loaded its store and called an election.
 */
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { addrsOfRank } from '#ceph/map/mon-map/rank.ts'
import { isDown } from '#consensus/detector/link.ts'
import { effectiveMonmap } from '#monitor/core/peer-address.ts'
import { sendPeerMessage } from '#monitor/core/peer-message.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { linkTo } from '#monitor/detection/peer/access.ts'
import { isEnabled } from '#monitor/detection/peer/support.ts'
import { rankOfConnection } from '#monitor/quorum/peer.ts'
import type { SyncState } from './state.ts'

/** The bounds of the pause between proposals. The maximum is Ceph's default paxos_propose_interval. */
const PAUSE_MS = { min: 10, max: 1000 }
/** After this time plus four request intervals without a request, the syncing monitor is assumed to have given up. */
const REQUEST_TIMEOUT_MS = 4000

/** Whether a monitor is lost. The link to a distant new monitor is down too, but only until its first echo. */
const isLost = ({ state }: Turn, rank: number): boolean => {
  const link = linkTo(state, rank)
  return (
    (isDown(link) && link.peerStartedMs !== undefined && isEnabled(state)) ||
    link.heartbeat?.report.diskHangs === true
  )
}

/**
 * On the provider, notifies the leader of a chunk request. `roundMs` is the time since the peer's last request. `monclave vault` is
 * ignored: it syncs too, but never probes or joins. So is a monitor that has withdrawn, which will not join.
 */
export const reportChunkRequest = (turn: Turn<'sync'>, connection: number, roundMs: number): void => {
  const { phase, quorum, monConnections, extraProbePeers } = turn.state
  const addrs = printAddrvec(monConnections.get(connection)?.addrs ?? [])
  const rank = rankOfConnection(turn, connection)
  if (rank < 0 ? !extraProbePeers.has(addrs) : isLost(turn, rank)) return
  if (linkTo(turn.state, rank).heartbeat?.report.isWithdrawn === true) return
  if (phase === 'peon') sendPeerMessage(turn, quorum.leader, { _tag: 'ChunkAsked', addrs, roundMs })
  else handleChunkRequest(turn, addrs, roundMs)
}

export const handleChunkRequest = (turn: Turn<'sync'>, addrs: string, roundMs: number): void => {
  const { phase, sync } = turn.state
  const lastChunk = { addrs, atMs: turn.steadyMs, roundMs: Math.min(roundMs, 2 * PAUSE_MS.max) }
  if (phase === 'leader') turn.update({ sync: { ...sync, lastChunk } })
}

const hasAsked = ({ state }: Turn, rank: number): boolean =>
  state.sync.lastChunk?.addrs === printAddrvec(addrsOfRank(effectiveMonmap(state), rank))

const recentChunkRequest = (turn: Turn): SyncState['lastChunk'] => {
  const { lastChunk } = turn.state.sync
  if (lastChunk === undefined) return undefined
  const timeoutMs = REQUEST_TIMEOUT_MS + 4 * lastChunk.roundMs
  return turn.steadyMs - lastChunk.atMs <= timeoutMs ? lastChunk : undefined
}

/** Whether the leader is delaying proposals for the monitor with `rank`. */
export const isCatchingUp = (turn: Turn, rank: number): boolean =>
  recentChunkRequest(turn) !== undefined && hasAsked(turn, rank)

/**
 * Ends back pressure when a quorum has formed, but only if the syncing monitor is a member: a new monitor may miss the first quorum after
 * it was added to the monmap.
 */
export const endBackPressure = (turn: Turn<'sync'>): void => {
  const { sync, quorum } = turn.state
  if (quorum.ranks.some((rank) => isCatchingUp(turn, rank)))
    turn.update({ sync: { ...sync, lastChunk: undefined } })
}

/** Whether the syncing monitor has been lost since its last chunk request, which may have waited for a slow disk or link. */
const isRequesterLost = (turn: Turn): boolean =>
  turn.state.monmap.ranks.some((_, rank) => isCatchingUp(turn, rank) && isLost(turn, rank))

/** Returns how much longer the next proposal must wait for a syncing monitor. */
export const backPressureMs = (turn: Turn): number => {
  const chunk = recentChunkRequest(turn)
  if (chunk === undefined || isRequesterLost(turn)) return 0
  const { atMs, roundMs } = chunk
  const { lastCommitMs } = turn.state
  const pauseMs = Math.min(Math.max(PAUSE_MS.min, roundMs, lastCommitMs - atMs), PAUSE_MS.max)
  return Math.max(0, lastCommitMs + pauseMs - turn.steadyMs)
}
