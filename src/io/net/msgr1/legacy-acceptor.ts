/**
 * Accepts the sockets that clients and daemons open on a msgr v1 (legacy) port. Each becomes a lossy connection, as over
 * msgr v2, once the runtime has admitted its peer.
 */
import type { AuthIdentity } from '#ceph/auth/contract.ts'
import type { EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import type { ConnectionId } from '#ceph/message/connection.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import type { Acceptor, AcceptorHost } from '../acceptor.ts'
import type { Handshakes } from '../handshakes.ts'
import type { NetContext } from '../net-context.ts'
import type { Socket } from '../system.ts'
import { LegacyAttempt, type LegacyAttemptHost } from './legacy-attempt.ts'
import { LegacyLink } from './legacy-link.ts'

export class LegacyAcceptor {
  private readonly net: NetContext
  private readonly host: AcceptorHost
  private readonly handshakes: Handshakes
  private readonly msgr2: Acceptor

  constructor(net: NetContext, host: AcceptorHost, handshakes: Handshakes, msgr2: Acceptor) {
    this.msgr2 = msgr2
    this.net = net
    this.host = host
    this.handshakes = handshakes
  }

  /** Starts the handshake on an accepted socket. `addr` is the address that the peer dialled, which it expects in our banner. */
  accept(socket: Socket, addr: EntityAddr): void {
    const { counts, limits, socketOptions, own, nextGlobalSeq } = this.net
    const { ownType, newId } = this.host
    const server = {
      addr,
      globalSeq: nextGlobalSeq(),
      featuresSupported: own(ownType).featuresSupported,
      featuresRequired: (peerType: number) => own(peerType).featuresRequired,
    }
    const src = () => ({ type: ownType, num: own(ownType).num })
    this.handshakes.add(
      new LegacyAttempt({
        id: newId(),
        host: this.attemptHost,
        scheduler: this.net.scheduler,
        timeoutMs: limits.readyTimeoutMs,
        timedOut: () => (counts.readyTimeouts += 1),
        makeLink: (handler) => new LegacyLink(socket, { ...socketOptions, handler, server, src }),
      }),
    )
  }

  /** Sends to a peer that has not logged in yet. Returns false if `id` is not such a peer. */
  send(id: ConnectionId, message: RawMessage): boolean {
    const attempt = this.find(id)
    attempt?.send(message)
    return attempt !== undefined
  }

  admit(id: ConnectionId, identity: AuthIdentity): void {
    this.find(id)?.admit(identity)
  }

  refuse(id: ConnectionId, reason: string): void {
    this.find(id)?.fail(reason)
  }

  private find(id: ConnectionId): LegacyAttempt | undefined {
    const attempt = this.handshakes.get(id)
    return attempt instanceof LegacyAttempt ? attempt : undefined
  }

  private readonly attemptHost: LegacyAttemptHost = {
    progressed: (attempt) => this.handshakes.progressed(attempt),
    loginMessage: ({ id, link }, { type: peerType, features }, message) =>
      this.net.emit({
        _tag: 'LoginMessageReceived',
        attempt: id,
        peerType,
        features,
        socketAddr: link.peerAddr,
        message,
      }),
    adopt: (attempt, peer, numbering) => {
      if (this.host.lossyCount() >= this.net.limits.connectionsMax) {
        attempt.fail('too many connections')
        return
      }
      this.handshakes.succeeded(attempt)
      this.host.addLossy(attempt.id, peer.type).establish(attempt.link, peer, numbering)
    },
    upgraded: (attempt, socket) => {
      this.handshakes.succeeded(attempt)
      this.msgr2.accept(socket)
    },
    failed: (attempt, reason) => this.handshakes.failed(attempt, reason),
  }
}
