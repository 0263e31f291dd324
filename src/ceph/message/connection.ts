/**
 * The interface between the messenger and the runtime. A connection means the same as in Ceph: for lossy peers it lives as long
 * as its socket; for a peer monitor it outlives sockets, keeps its queue, and reconnects.
 */
import type { AuthClient, AuthIdentity, AuthReply } from '../auth/contract.ts'
import type { EntityAddr, EntityAddrvec } from '../codec/type/entity-addr.ts'
import type { RawMessage } from './raw.ts'

/** Identifies a connection; never reused within a process. */
export type ConnectionId = number

export interface Peer {
  /** Entity type from HELLO, or from the msgr v1 CONNECT: see ENTITY_TYPE. */
  readonly type: number
  /** Entity id from the IDENT frame, or from msgr v1 message headers: a rank, OSD id or global id; -1 while the peer has none. */
  readonly num: bigint
  /** The addresses that the peer claims as its own. */
  readonly addrs: EntityAddrvec
  /** The remote address of the socket. */
  readonly socketAddr: EntityAddr
  /** Features that both sides support. */
  readonly features: bigint
  readonly lossy: boolean
  /** True when the peer opened the connection. */
  readonly incoming: boolean
  /** The authenticated identity; undefined on a connection that we opened. */
  readonly identity: AuthIdentity | undefined
}

export type NetEvent =
  /** The peer of an incoming socket requests authentication; the runtime replies by calling `authReply` with the same `attempt`. */
  | {
      readonly _tag: 'AuthRequestReceived'
      readonly attempt: ConnectionId
      readonly peerType: number
      readonly socketAddr: EntityAddr
      readonly method: number
      readonly modes: readonly number[]
      readonly payload: Buffer
    }
  | {
      readonly _tag: 'AuthRequestMoreReceived'
      readonly attempt: ConnectionId
      readonly socketAddr: EntityAddr
      readonly payload: Buffer
    }
  /**
   * A msgr v1 (legacy) peer sent a message before it has logged in. The runtime replies with `send`, and finally calls `admit` or
   * `close`. `attempt` is the connection's id, both during and after the login.
   */
  | {
      readonly _tag: 'LoginMessageReceived'
      readonly attempt: ConnectionId
      readonly peerType: number
      /** Features that both sides support. */
      readonly features: bigint
      readonly socketAddr: EntityAddr
      readonly message: RawMessage
    }
  /** The handshake ended without a new connection; the runtime can drop its state for the attempt. */
  | { readonly _tag: 'AuthAttemptClosed'; readonly attempt: ConnectionId }
  | { readonly _tag: 'ConnectionReady'; readonly connection: ConnectionId; readonly peer: Peer }
  | { readonly _tag: 'MessageReceived'; readonly connection: ConnectionId; readonly message: RawMessage }
  | { readonly _tag: 'KeepaliveReceived'; readonly connection: ConnectionId }
  /** The result of `awaitDrain`. */
  | { readonly _tag: 'Drained'; readonly connection: ConnectionId }
  /** A lossy connection has closed, or a lossless one was closed permanently. */
  | { readonly _tag: 'ConnectionClosed'; readonly connection: ConnectionId; readonly reason: string }
  /** A socket to a peer monitor was lost or could not be opened. `isRefused`: no process listens at its address. */
  | {
      readonly _tag: 'PeerLost'
      readonly connection: ConnectionId
      readonly addrs: EntityAddrvec
      readonly isRefused: boolean
      /** Why the peer has not admitted this monitor, for the operator. */
      readonly refusal?: string
    }
  /** The lossless peer restarted: its side of the session is new. */
  | { readonly _tag: 'RemoteReset'; readonly connection: ConnectionId }

export type NetError =
  | { readonly _tag: 'AddressInUse'; readonly addr: EntityAddr }
  | { readonly _tag: 'CannotBind'; readonly addr: EntityAddr; readonly cause: Error }

/** Returns the authentication client for a peer that we connect to; undefined without a key. */
export type AuthClientFor = (peer: {
  readonly type: number
  readonly addrs: EntityAddrvec
}) => AuthClient | undefined

/** The kernel's statistics of a socket, under the names of Ceph's output. */
export type TcpInfo = Readonly<Record<string, number | string | readonly string[]>>

export interface SocketReport {
  readonly fd: number | undefined
  readonly peerAddr: EntityAddr
  /** The time since the last bytes arrived. */
  readonly idleMs: number
  /** `legacy` is msgr v1. */
  readonly mode: 'crc' | 'secure' | 'legacy'
  /** Of msgr v2. */
  readonly revision?: number
  readonly tcpInfo: TcpInfo | undefined
}

export interface ConnectionReport {
  readonly id: number
  /** 0 while a socket is being accepted. */
  readonly peerType: number
  readonly peerAddrs: EntityAddrvec
  /** `standby`: a session with a peer monitor that has no socket, and nothing to send. */
  readonly phase: 'accepting' | 'connecting' | 'ready' | 'standby'
  readonly socket: SocketReport | undefined
}

/** A snapshot of the sockets as plain data, for the command `messenger dump`. */
export interface MessengerReport {
  readonly addrs: EntityAddrvec
  readonly listeningFds: readonly (number | undefined)[]
  readonly connections: readonly ConnectionReport[]
}

export type { AuthReply }
