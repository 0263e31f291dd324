/**
 * A msgr v1 connection whose peer has not logged in yet. The legacy protocol opens a connection without authentication, so
 * this class takes the place of msgr v2's handshake, with the same limits. The peer's messages are passed to the runtime as
 * LoginMessageReceived, and the runtime admits or refuses the peer.
 *
 * Limits: LOGIN_MESSAGES_MAX messages, each of at most FRAME_BYTES_MAX_BEFORE_READY bytes, and one timeout for the whole login.
 */
import type { AuthIdentity } from '#ceph/auth/contract.ts'
import type { ConnectionId, Peer } from '#ceph/message/connection.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { LOGIN_MESSAGES_MAX } from '../limit.ts'
import { messageFrame } from '../ready-frame.ts'
import type { Cancel, Scheduler, Socket } from '../system.ts'
import type { LegacyPeer } from './accept.ts'
import type { LegacyLink, LoginHandler } from './legacy-link.ts'
import type { Unit } from './unit.ts'

/** Sequence numbers of the last messages: the peer expects the next ones without a gap. */
export interface SequenceNumbers {
  readonly inSeq: bigint
  readonly outSeq: bigint
}

export interface LegacyAttemptHost {
  /** The peer has sent a valid request to connect, or a frame. */
  readonly progressed: (attempt: LegacyAttempt) => void
  readonly loginMessage: (attempt: LegacyAttempt, peer: LegacyPeer, message: RawMessage) => void
  readonly adopt: (attempt: LegacyAttempt, peer: Peer, numbering: SequenceNumbers) => void
  readonly upgraded: (attempt: LegacyAttempt, socket: Socket) => void
  readonly failed: (attempt: LegacyAttempt, reason: string) => void
}

export class LegacyAttempt implements LoginHandler {
  readonly id: ConnectionId
  readonly link: LegacyLink
  /** The runtime was asked to authenticate the peer, and must be notified when the attempt ends. */
  isAuthRequested = false
  private readonly host: LegacyAttemptHost
  private readonly cancelTimeout: Cancel
  private peer: LegacyPeer | undefined
  /** The id in the peer's entity name; -1 while it has none. */
  private num = -1n
  private messageCount = 0
  private inSeq = 0n
  private outSeq = 0n

  constructor(options: {
    readonly id: ConnectionId
    readonly host: LegacyAttemptHost
    readonly scheduler: Scheduler
    readonly timeoutMs: number
    readonly timedOut: () => void
    readonly makeLink: (handler: LoginHandler) => LegacyLink
  }) {
    this.id = options.id
    this.host = options.host
    this.link = options.makeLink(this)
    this.cancelTimeout = options.scheduler.after(options.timeoutMs, () => {
      options.timedOut()
      this.fail('login timed out')
    })
  }

  send(message: RawMessage): void {
    this.link.send(messageFrame({ ...message, seq: ++this.outSeq }, 0n))
  }

  /** Turns the attempt into a connection after the peer has authenticated. */
  admit(identity: AuthIdentity): void {
    const { peer, num, inSeq, outSeq } = this
    if (peer === undefined) return
    this.cancelTimeout()
    const { type, addr, features } = peer
    const { peerAddr: socketAddr } = this.link
    this.host.adopt(
      this,
      { type, num, addrs: [addr], socketAddr, features, lossy: true, incoming: true, identity },
      { inSeq, outSeq },
    )
  }

  /** Ends the attempt without notifying the host. */
  abandon(): void {
    this.cancelTimeout()
    this.link.abandon()
  }

  /** Closes the socket, but first flushes the bytes already written, which carry the reason to the peer. */
  fail(reason: string): void {
    this.cancelTimeout()
    this.link.close()
    this.host.failed(this, reason)
  }

  opened(peer: LegacyPeer): void {
    this.host.progressed(this)
    this.peer = peer
  }

  refused(reason: string): void {
    this.fail(reason)
  }

  upgraded(socket: Socket): void {
    this.cancelTimeout()
    this.host.upgraded(this, socket)
  }

  frameReceived(unit: Unit): void {
    this.host.progressed(this)
    if (unit._tag === 'KEEPALIVE2') this.link.send({ _tag: 'KEEPALIVE2_ACK', stamp: unit.stamp })
    if (unit._tag !== 'MESSAGE' || this.peer === undefined) return
    const { message, src } = unit
    if (message.seq <= this.inSeq) return
    this.inSeq = message.seq
    this.num = src.num
    if (++this.messageCount > LOGIN_MESSAGES_MAX) {
      this.fail('too many messages before login')
      return
    }
    this.isAuthRequested = true
    this.host.loginMessage(this, this.peer, message)
  }

  linkLost(reason: string): void {
    this.fail(reason)
  }
}
