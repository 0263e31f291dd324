/**
 * Messages that Monclave's monitors exchange outside of Ceph's protocols. A PeerMessage is sent as the padding of an MMonPing, which Ceph's
 * monitors skip. Source: ceph src/messages/MMonPing.h decode_payload.
 *
 * Grammar: PeerMessage = JSON; a message of an unknown kind is ignored.
 */
import * as t from 'io-ts'
import { decodeJson } from '#base/decode-json.ts'
import { Heartbeat } from './heartbeat.ts'

const PEER_MESSAGE_BYTES_MAX = 64 << 10
/** A heartbeat is padded to exceed Ethernet's usual MTU, so that a link which drops only large packets is down. */
const HEARTBEAT_BYTES_MIN = 2000

const PeerMessage = t.union([
  // See monitor/lease/confirm.ts.
  t.type({ _tag: t.keyof({ Confirm: null, Confirmed: null }), epoch: t.number, number: t.number }),
  // See monitor/detection/heartbeat/.
  Heartbeat,
  t.type({ _tag: t.literal('Rejected'), epoch: t.number }),
  // See monitor/client/request/route.ts.
  t.type({ _tag: t.literal('Abandoned'), tids: t.array(t.number) }),
  // See monitor/commit/sync/back-pressure.ts.
  t.type({ _tag: t.literal('ChunkAsked'), addrs: t.string, roundMs: t.number }),
])

export type PeerMessage = Readonly<t.TypeOf<typeof PeerMessage>>

export const encodePeerMessage = (peerMessage: PeerMessage): Buffer =>
  Buffer.from(JSON.stringify(peerMessage).padEnd(peerMessage._tag === 'Heartbeat' ? HEARTBEAT_BYTES_MIN : 0))

/**
 * Decodes the PeerMessage in a ping's padding; undefined for Ceph's padding of zeros, and for a message that only another version
 * understands.
 */
export const decodePeerMessage = (padding: Buffer | undefined): PeerMessage | undefined => {
  if (padding === undefined || padding.length > PEER_MESSAGE_BYTES_MAX) return undefined
  return decodeJson(PeerMessage, padding)
}
