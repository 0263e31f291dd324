/**
 * The server side of the msgr v1 (legacy) handshake: `(state, bytes) → state, reply`. This does not authenticate
 * the peer: clients and daemons log in afterwards, with MAuth messages.
 *
 * Grammar: server banner = "ceph v027", legacy address of the server, legacy address that the client comes from
 *          client banner = "ceph v027", legacy address of the client
 *          CONNECT       = u64 features, u32 host type, u32 global_seq, u32 connect_seq, u32 protocol version,
 *                          u32 authorizer protocol, u32 authorizer length, u8 flags, authorizer
 *          reply         = u8 tag, u64 features, u32 global_seq, u32 connect_seq, u32 protocol version,
 *                          u32 authorizer length, u8 flags; after the tag SEQ: u64 in_seq, to which the peer replies with its u64 in_seq
 *
 * Differs (refuses): Clients of Ceph before release 14 are refused. Refusing a msgr v1 connection also closes its socket. In Ceph the peer
 * may retry on the same socket, but only monitors do that with each other, and Monclave's monitors use msgr v2.
 * Source:  ceph src/msg/async/ProtocolV1.cc handle_connect_message_2, src/include/msgr.h ceph_msg_connect.
 */
import * as E from 'fp-ts/lib/Either.js'
import { Reader } from '#ceph/codec/reader.ts'
import {
  decodeLegacyAddr,
  encodeLegacyAddr,
  entityAddr,
  ipOf,
  isBlankIp,
  LEGACY_ADDR_BYTES,
  portOf,
  type EntityAddr,
} from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURE, hasFeature } from '#ceph/codec/type/feature.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { ByteQueue } from '../byte-queue.ts'
import { AUTHORIZER_BYTES_MAX } from '../limit.ts'
import type { StreamError } from './stream-error.ts'

/** What this monitor sends to a peer in its banner and its connect reply. */
export interface LegacyServer {
  /** The address that the peer dialled; the peer checks that our banner contains it. */
  readonly addr: EntityAddr
  /** The peer's address, as its socket shows it. */
  readonly peerAddr: EntityAddr
  readonly globalSeq: bigint
  readonly featuresSupported: bigint
  readonly featuresRequired: (peerType: number) => bigint
}

/** The peer that opened the connection, as it describes itself. */
export interface LegacyPeer {
  readonly type: number
  readonly addr: EntityAddr
  /** Features that both sides support. */
  readonly features: bigint
}

export type AcceptState =
  | { readonly phase: 'BANNER' }
  | { readonly phase: 'CONNECT'; readonly addr: EntityAddr }
  | { readonly phase: 'SEQ'; readonly peer: LegacyPeer }
  | { readonly phase: 'OPEN'; readonly peer: LegacyPeer }
  /** Close the socket once the reply is sent. */
  | { readonly phase: 'REFUSED'; readonly reason: string }

interface AcceptStep {
  readonly next: AcceptState
  readonly reply?: Buffer
}

export const MAGIC = Buffer.from('ceph v027', 'latin1')
const MSGR2_MAGIC = Buffer.from('ceph v2\n', 'latin1')
const BANNER_BYTES = MAGIC.length + LEGACY_ADDR_BYTES
const CONNECT_BYTES = 33
export const SEQ_BYTES = 8
const U32_MAX = 0xffffffff

export const REPLY_TAG = { BADPROTOVER: 10, BADAUTHORIZER: 11, FEATURES: 12, SEQ: 13 } as const
export const FLAG_LOSSY = 1
/** Protocol version between a monitor and its clients. Source: ceph src/include/ceph_fs.h CEPH_MONC_PROTOCOL. */
export const MONC_PROTOCOL_VERSION = 15

/** Without these features, parts of the protocol have older forms, which no supported peer uses. */
const FEATURES_REQUIRED = FEATURE.MSG_AUTH | FEATURE.RECONNECT_SEQ | FEATURE.MSGR_KEEPALIVE2
/** Features that every userspace Ceph client announces, but the kernel client before Linux 5.11 does not. */
const USERSPACE_FEATURES = FEATURE.MONENC | FEATURE.MONNAMES

/**
 * Features that a peer needs to read our maps. Maps are encoded as in Nautilus, or for the kernel client of Linux 4.13 or newer.
 * Ceph before 14 would need yet another encoding.
 */
const requiredMapFeatures = (peerFeatures: bigint): bigint =>
  (peerFeatures & USERSPACE_FEATURES) === 0n
    ? FEATURE.SERVER_LUMINOUS
    : FEATURE.SERVER_NAUTILUS | FEATURE.MONENC

export const serverBanner = ({ addr, peerAddr }: LegacyServer): Buffer =>
  toBytes((w) => {
    w.raw(MAGIC)
    encodeLegacyAddr(w, addr)
    encodeLegacyAddr(w, peerAddr)
  })

/**
 * Advances the handshake by one step. Returns undefined while more bytes are needed, and once the connection is open or refused.
 *
 * Errors: OtherProtocol, BadBanner, AuthorizerTooLong, ConnectSeqOverflow.
 */
export const accept = (
  state: AcceptState,
  bytes: ByteQueue,
  server: LegacyServer,
): E.Either<StreamError, AcceptStep | undefined> => {
  switch (state.phase) {
    case 'BANNER':
      return takeBanner(bytes, server)
    case 'CONNECT':
      return takeConnect(state.addr, bytes, server)
    case 'SEQ':
      if (bytes.length < SEQ_BYTES) return E.right(undefined)
      bytes.take(SEQ_BYTES)
      return E.right({ next: { phase: 'OPEN', peer: state.peer } })
    case 'OPEN':
    case 'REFUSED':
      return E.right(undefined)
  }
}

const takeBanner = (
  bytes: ByteQueue,
  { peerAddr }: LegacyServer,
): E.Either<StreamError, AcceptStep | undefined> => {
  const magic = bytes.peek(Math.min(bytes.length, MAGIC.length))
  // Fails at the first wrong byte, instead of waiting for more from a peer of another protocol.
  if (!magic.equals(MAGIC.subarray(0, magic.length)))
    return magic.subarray(0, MSGR2_MAGIC.length).equals(MSGR2_MAGIC.subarray(0, magic.length))
      ? E.left({ _tag: 'OtherProtocol' })
      : E.left({ _tag: 'BadBanner', bytes: Buffer.from(magic) })
  if (bytes.length < BANNER_BYTES) return E.right(undefined)
  bytes.take(MAGIC.length)
  const claimed = decodeLegacyAddr(new Reader(bytes.take(LEGACY_ADDR_BYTES)))
  return E.right({ next: { phase: 'CONNECT', addr: withSocketIp(claimed, peerAddr) } })
}

// Fills in a blank IP address from the socket: the Linux kernel client sends none, nor does a peer bound to the wildcard address.
const withSocketIp = (claimed: EntityAddr, from: EntityAddr): EntityAddr => {
  const ip = isBlankIp(claimed) ? ipOf(from) : ipOf(claimed)
  return entityAddr('legacy', ip, portOf(claimed), claimed.nonce)
}

interface Connect {
  readonly features: bigint
  readonly hostType: number
  readonly connectSeq: number
  readonly protocol: number
  readonly authorizerBytes: number
}

const takeConnect = (
  addr: EntityAddr,
  bytes: ByteQueue,
  server: LegacyServer,
): E.Either<StreamError, AcceptStep | undefined> => {
  if (bytes.length < CONNECT_BYTES) return E.right(undefined)
  const fixed = bytes.peek(CONNECT_BYTES)
  const connect: Connect = {
    features: fixed.readBigUInt64LE(0),
    hostType: fixed.readUInt32LE(8),
    connectSeq: fixed.readUInt32LE(16),
    protocol: fixed.readUInt32LE(20),
    authorizerBytes: fixed.readUInt32LE(28),
  }
  const { authorizerBytes, connectSeq } = connect
  if (authorizerBytes > AUTHORIZER_BYTES_MAX)
    return E.left({ _tag: 'AuthorizerTooLong', bytes: authorizerBytes, bytesMax: AUTHORIZER_BYTES_MAX })
  if (bytes.length < CONNECT_BYTES + authorizerBytes) return E.right(undefined)
  if (connectSeq === U32_MAX) return E.left({ _tag: 'ConnectSeqOverflow' })
  bytes.take(CONNECT_BYTES + authorizerBytes)
  return E.right(validate(connect, addr, server))
}

const validate = (connect: Connect, addr: EntityAddr, server: LegacyServer): AcceptStep => {
  const { features: peerFeatures, hostType } = connect
  const required = server.featuresRequired(hostType) | FEATURES_REQUIRED | requiredMapFeatures(peerFeatures)
  const refuse = (tag: number, reason: string): AcceptStep => ({
    next: { phase: 'REFUSED', reason },
    reply: encodeReply(tag, (peerFeatures & server.featuresSupported) | required, connect, server),
  })
  if (hostType === ENTITY_TYPE.mon)
    return refuse(REPLY_TAG.BADAUTHORIZER, 'peer is a monitor, and monitors must use msgr v2')
  if (connect.protocol !== MONC_PROTOCOL_VERSION)
    return refuse(
      REPLY_TAG.BADPROTOVER,
      `unsupported protocol version ${connect.protocol}, expected ${MONC_PROTOCOL_VERSION}`,
    )
  if (!hasFeature(peerFeatures, required))
    return refuse(REPLY_TAG.FEATURES, `peer lacks the features 0x${(required & ~peerFeatures).toString(16)}`)
  if (connect.authorizerBytes > 0)
    return refuse(REPLY_TAG.BADAUTHORIZER, 'peer sent an authorizer, but clients and daemons must log in')
  const peer: LegacyPeer = { type: hostType, addr, features: peerFeatures & server.featuresSupported }
  const accepted = encodeReply(REPLY_TAG.SEQ, server.featuresSupported, connect, server)
  return { next: { phase: 'SEQ', peer }, reply: Buffer.concat([accepted, Buffer.alloc(SEQ_BYTES)]) }
}

// Encodes the connect reply. The peer's process aborts unless connect_seq is the peer's value plus one.
const encodeReply = (
  tag: number,
  features: bigint,
  { connectSeq }: Connect,
  { globalSeq }: LegacyServer,
): Buffer =>
  toBytes((w) => {
    w.u8(tag)
    w.u64(features)
    w.u32(Number(BigInt.asUintN(32, globalSeq)))
    w.u32(connectSeq + 1)
    w.u32(MONC_PROTOCOL_VERSION)
    w.u32(0)
    w.u8(FLAG_LOSSY)
  })
