/** Dispatches PeerMessages. Each is a message between Monclave monitors that is carried in the padding of an MMonPing. */
import { decodePeerMessage } from '#ceph/codec/type/peer-message.ts'
import type { MMonPing } from '#ceph/message/mon-ping.ts'
import { handleChunkRequest } from '#monitor/commit/sync/back-pressure.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { handleRejected } from '#monitor/detection/heartbeat/pre-vote.ts'
import { handleHeartbeat } from '#monitor/detection/heartbeat/receive.ts'
import { takeConfirm, takeConfirmed } from '#monitor/lease/confirm.ts'
import { rankOfConnection } from '#monitor/quorum/peer.ts'
import { handleAbandoned } from './route.ts'

/** Handles the PeerMessage in `m`. Returns false for an ordinary ping. */
export const handlePeerMessage = (
  turn: Turn<'lease' | 'peer' | 'sync' | 'request' | 'mgrClient'>,
  connection: number,
  m: MMonPing,
): boolean => {
  const peerMessage = decodePeerMessage(m.padding)
  const from = rankOfConnection(turn, connection)
  if (peerMessage === undefined || from < 0) return false
  switch (peerMessage._tag) {
    case 'Confirm':
      takeConfirm(turn, from, peerMessage)
      break
    case 'Confirmed':
      takeConfirmed(turn, from, peerMessage)
      break
    case 'Heartbeat':
      handleHeartbeat(turn, from, peerMessage)
      break
    case 'Rejected':
      handleRejected(turn, from, peerMessage.epoch)
      break
    case 'Abandoned':
      handleAbandoned(turn, connection, peerMessage.tids)
      break
    case 'ChunkAsked':
      handleChunkRequest(turn, peerMessage.addrs, peerMessage.roundMs)
  }
  return true
}
