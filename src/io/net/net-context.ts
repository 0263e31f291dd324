/** The context that all connections share: the messenger's identity, clock, log, limits and callbacks. `messenger.ts` provides it. */
import type { AuthClient } from '#ceph/auth/contract.ts'
import type { EntityAddr, EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { AuthClientFor, ConnectionId, NetEvent } from '#ceph/message/connection.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import type { HandshakeAttempt, AttemptHost } from './attempt.ts'
import {
  ACK_BYTES_MAX,
  CHUNK_BYTES,
  CONNECT_TIMEOUT_MS,
  CONNECTIONS_MAX,
  FRAME_BYTES_MAX,
  FRONT_BYTES_MAX,
  HANDSHAKES_MAX,
  BUFFERED_BYTES_MAX,
  IDLE_TIMEOUT_MS,
  KEEPALIVE_MS,
  MON_FRAME_BYTES_MAX,
  type OptionalCrcs,
  OSD_STALL_TIMEOUT_MS,
  QUEUE_BYTES_MAX,
  QUEUE_MESSAGES_MAX,
  READY_TIMEOUT_MS,
  STALL_TIMEOUT_MS,
  UNSENT_BYTES_MAX,
} from './limit.ts'
import type { Gcm } from './msgr2/gcm.ts'
import type { OwnIdent, QueueLimits } from './msgr2/session.ts'
import type { OpeningParams } from './msgr2/session-opening.ts'
import type { NetCounts } from './net-counts.ts'
import type { LinkView, SocketPool } from './socket-link.ts'
import type { Membership } from './staggered-accept.ts'
import type { Network, Scheduler } from './system.ts'
import type { Throttle } from './throttle.ts'

/** The size limits. Each is described at the constant of the same name in limit.ts. */
export interface NetSizes extends QueueLimits {
  readonly frameBytesMax: number
  readonly frontBytesMax: number
  readonly monFrameBytesMax: number
  readonly ackBytesMax: number
  readonly chunkBytes: number
  readonly unsentBytesMax: number
  readonly bufferedBytesMax: number
  readonly handshakesMax: number
}

export const NET_SIZES: NetSizes = {
  frameBytesMax: FRAME_BYTES_MAX,
  frontBytesMax: FRONT_BYTES_MAX,
  monFrameBytesMax: MON_FRAME_BYTES_MAX,
  queueBytesMax: QUEUE_BYTES_MAX,
  queueMessagesMax: QUEUE_MESSAGES_MAX,
  ackBytesMax: ACK_BYTES_MAX,
  chunkBytes: CHUNK_BYTES,
  unsentBytesMax: UNSENT_BYTES_MAX,
  bufferedBytesMax: BUFFERED_BYTES_MAX,
  handshakesMax: HANDSHAKES_MAX,
}

export interface NetLimits extends NetSizes {
  readonly connectTimeoutMs: number
  readonly readyTimeoutMs: number
  readonly keepaliveMs: number
  /** Returns how many times longer than usual to wait for the reply to a keepalive, and between attempts to reconnect. */
  readonly waitFactor?: () => number
  readonly idleTimeoutMs: number
  readonly stallTimeoutMs: number
  readonly osdStallTimeoutMs: number
  readonly connectionsMax: number
  readonly optionalCrcs: OptionalCrcs
}

export const NET_LIMITS: NetLimits = {
  ...NET_SIZES,
  connectTimeoutMs: CONNECT_TIMEOUT_MS,
  readyTimeoutMs: READY_TIMEOUT_MS,
  keepaliveMs: KEEPALIVE_MS,
  idleTimeoutMs: IDLE_TIMEOUT_MS,
  stallTimeoutMs: STALL_TIMEOUT_MS,
  osdStallTimeoutMs: OSD_STALL_TIMEOUT_MS,
  connectionsMax: CONNECTIONS_MAX,
  optionalCrcs: {},
}

export interface MessengerOptions {
  readonly entityType: number
  /** Rank, OSD id or global id; -1 while there is none. */
  readonly num: bigint
  /** Our addresses. If the first one is blank, it gets the IP that the first peer reports; its type and nonce are kept. */
  readonly addrs: EntityAddrvec
  readonly featuresSupported: bigint
  /** Further features, which are advertised once a peer monitor has refused us for their lack. */
  readonly featuresOnDemand?: bigint
  /** Returns the features that a peer of this type must support. */
  readonly featuresRequired: (peerType: number) => bigint
  readonly clock: Clock
  readonly random: Random
  /** Timers and TCP; those of Node.js by default. */
  readonly scheduler?: Scheduler
  readonly network?: Network
  readonly log: Logger
  readonly authClientFor: AuthClientFor
  readonly onEvent: (event: NetEvent) => void
  /** Returns a monitor's position in the quorum; see staggered-accept.ts. */
  readonly membership?: () => Membership
  readonly limits?: Partial<NetLimits>
  /** Back pressure: true while the runtime accepts no further messages from this client or daemon. */
  readonly mustWait?: (connection: ConnectionId) => boolean
  /** Creates the reply to an oversized message, of which only the header may have been read. Without a reply, the connection is closed. */
  readonly tooLargeReply?: (message: RawMessage, why: string) => RawMessage | undefined
  /** Throttles clients; daemons are never throttled. */
  readonly throttle?: Throttle
  /** Limits the unsent bytes that the kernel queues for a socket. It is called once a client or daemon has authenticated. */
  readonly limitSendQueue?: SocketPool['limitSendQueue']
  /** Encrypts and decrypts frames; NODE_GCM by default. */
  readonly gcm?: Gcm
}

export interface NetContext {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly log: Logger
  readonly limits: NetLimits
  readonly counts: NetCounts
  /** The options of every socket. */
  readonly socketOptions: {
    readonly pool: SocketPool
    readonly gcm: Gcm
    readonly optionalCrcs: OptionalCrcs
  }
  /** Our identity and features, as sent to a peer of this type. */
  readonly own: (peerType: number) => OwnIdent
  /** Queues an event for the runtime. `isUrgent`: the event concerns a peer monitor; see pump.ts. */
  readonly emit: (event: NetEvent, isUrgent?: boolean) => void
  readonly throttle: Throttle | undefined
  readonly mustWait: MessengerOptions['mustWait']
  readonly tooLargeReply: MessengerOptions['tooLargeReply']
  /** Returns a global_seq greater than every earlier one and than `above`. */
  readonly nextGlobalSeq: (above?: bigint) => bigint
  /** Returns a random session cookie that is not 0. */
  readonly newCookie: () => bigint
  /** A peer monitor requires these features, which we have not advertised. */
  readonly featuresDemanded: (features: bigint) => void
  readonly learnAddr: (addr: EntityAddr) => void
  readonly authClientFor: (peer: {
    readonly type: number
    readonly addrs: EntityAddrvec
  }) => AuthClient | undefined
  /** Dials the peer and starts the handshake. */
  readonly dial: (
    peer: { readonly id: ConnectionId; readonly type: number; readonly target: EntityAddr },
    authClient: AuthClient,
    host: AttemptHost,
  ) => HandshakeAttempt
  /** Registers the session under the addresses that its peer has announced, and closes any other session with that peer. */
  readonly register: (connection: Connection, addrs: EntityAddrvec) => void
  /** Removes a permanently closed connection from the messenger, and emits ConnectionClosed. */
  readonly forget: (connection: Connection, reason: string) => void
}

/** The common interface of lossy and lossless connections. */
export interface Connection {
  readonly id: ConnectionId
  readonly peerType: number
  readonly peerAddrs: EntityAddrvec
  /** The established socket. */
  readonly link: LinkView | undefined
  /** When the last bytes arrived from the peer, by the monotonic clock; undefined without an established socket. */
  readonly lastReceivedMs: number | undefined
  /** The number of messages queued for the peer. */
  readonly queuedCount: number
  /** Sends or queues a message. With `canWait` it may be delayed by a few milliseconds. */
  readonly send: (message: RawMessage, canWait?: boolean) => void
  readonly sendKeepalive: () => void
  /** Drops the socket, as if it had broken. */
  readonly breakSocket: (reason: string) => void
  /** Closes the connection permanently, without notifying the messenger. */
  readonly end: () => void
}

/** The parameters with which an outgoing connection to this peer requests its session. */
export const createOpeningParams = (
  net: NetContext,
  peerType: number,
  target: EntityAddr,
): OpeningParams => ({
  own: net.own(peerType),
  target,
  cookie: net.newCookie(),
  nextGlobalSeq: net.nextGlobalSeq,
})

/** The clocks for code that does I/O. Pure code gets the time as a field of the event instead. */
export interface Clock {
  /** Milliseconds since 1970. */
  readonly now: () => number
  /** Milliseconds on the monotonic clock, used for all durations. */
  readonly awakeMs: () => number
}

/** The messenger's logger; `fields` are for programs, `message` is for people. */
interface Logger {
  readonly debug: (message: string, fields?: Readonly<Record<string, unknown>>) => void
  readonly info: (message: string, fields?: Readonly<Record<string, unknown>>) => void
  readonly warn: (message: string, fields?: Readonly<Record<string, unknown>>) => void
}

/** A cryptographically secure random source. Pure code gets random bytes as a field of the event. */
interface Random {
  readonly bytes: (count: number) => Buffer
}
