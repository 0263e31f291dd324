/** Sends heartbeats. Each echoes the receiver's last one, which measures the link, and carries this monitor's report. */
import { HEARTBEAT_PROTOCOL } from '#ceph/codec/type/heartbeat.ts'
import { isStarved } from '#consensus/detector/load.ts'
import { incompleteMsOf } from '#monitor/commit/sync/incomplete.ts'
import { sendPeerMessage } from '#monitor/core/peer-message.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { linkTo, updateLink, updatePeers } from '../peer/access.ts'
import { watchedRanks } from './round.ts'

export const sendHeartbeat = (turn: Turn<'peer'>, rank: number): void => {
  const { peers, config } = turn.state
  const { heartbeat, receivedMs, status } = linkTo(turn.state, rank)
  if (peers.report === undefined) return
  updateLink(turn, rank, { sentMs: turn.awakeMs })
  sendPeerMessage(turn, rank, {
    _tag: 'Heartbeat',
    protocol: HEARTBEAT_PROTOCOL,
    fsid: config.fsid,
    startedMs: config.startedMs,
    sentMs: turn.steadyMs,
    echoMs: heartbeat?.sentMs ?? 0,
    heldMs: heartbeat === undefined ? 0 : turn.awakeMs - receivedMs,
    status: status === 'refused' ? 'down' : status,
    lagMs: peers.load.lagMs,
    isStarved: isStarved(peers.load),
    slackMs: peers.pace.slackMs,
    roundsLeft: peers.roundsLeft,
    report: peers.report,
    syncMs: Math.round(peers.disk.syncMs),
    incompleteMs: incompleteMsOf(turn.state, turn.steadyMs) ?? null,
  })
}

export const sendReport = (turn: Turn<'peer'>, ranks = watchedRanks(turn.state)): void => {
  if (turn.state.peers.isReportDue) turn.emit({ _tag: 'StopTimer', timer: 'report' })
  updatePeers(turn, { isReportDue: false })
  for (const rank of ranks) sendHeartbeat(turn, rank)
}
