/**
 * Sends PeerMessages, which are Monclave's own messages in the padding of a ping. They do not depend on the store, so they do not wait
 * for the disk.
 */
import { trackerBytes } from '#ceph/codec/type/connection-tracker.ts'
import { isBlankIp } from '#ceph/codec/type/entity-addr.ts'
import { type PeerMessage, encodePeerMessage } from '#ceph/codec/type/peer-message.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { addrsOfRank } from '#ceph/map/mon-map/rank.ts'
import { MON_PING_OP } from '#ceph/message/mon-ping.ts'
import { effectiveMonmap } from './peer-address.ts'
import type { Turn } from './turn.ts'

/**
 * Sends a PeerMessage to the monitor with `rank`. A peer that cannot decode it sends an ordinary ping reply. That reply has no timestamp,
 * so it is not mistaken for the reply to another ping.
 */
export const sendPeerMessage = (
  turn: Turn,
  rank: number,
  peerMessage: PeerMessage,
  { overtakes = true } = {},
): void => {
  const { state } = turn
  const addrs = addrsOfRank(effectiveMonmap(state), rank)
  if (addrs.every(isBlankIp)) return
  const message = {
    _tag: 'MMonPing',
    op: MON_PING_OP.PING,
    stamp: UTIME_ZERO,
    tracker: trackerBytes(state.tracker),
    padding: encodePeerMessage(peerMessage),
  } as const
  turn.emit({ _tag: 'SendToMon', addrs, message, tid: 0n, ...(overtakes && { overtakes }) })
}
