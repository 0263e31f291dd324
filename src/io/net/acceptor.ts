/**
 * Accepts the sockets that peers open: one handshake each, until it becomes a connection. A lossless peer is matched to its
 * session by its addresses; any other peer gets a new connection.
 */
import type { AuthIdentity, AuthReply } from '#ceph/auth/contract.ts'
import type { EntityAddr, EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { ConnectionId, Peer } from '#ceph/message/connection.ts'
import { HandshakeAttempt, type AttemptHost } from './attempt.ts'
import type { Handshakes } from './handshakes.ts'
import { Link } from './link.ts'
import type { LosslessConnection } from './lossless-connection.ts'
import type { LossyConnection } from './lossy-connection.ts'
import type { ClientIdent, SessionReconnect } from './msgr2/frame.ts'
import type { HandshakeEvent, SessionFrame } from './msgr2/handshake-event.ts'
import {
  identProblem,
  validateIdent,
  validateReconnect,
  lossyServerIdent,
  type Verdict,
} from './msgr2/session-table.ts'
import type { NetContext } from './net-context.ts'
import type { Socket } from './system.ts'

/** The messenger's operations that the acceptor uses. */
export interface AcceptorHost {
  readonly ownType: number
  readonly isLossless: (peerType: number) => boolean
  readonly newId: () => ConnectionId
  /** The number of lossy connections, which close with their socket. */
  readonly lossyCount: () => number
  /** Whether a simulated network partition separates us from this peer monitor. */
  readonly isCutOff: (addrs: EntityAddrvec) => boolean
  /** Whether a monitor had this address before it moved. */
  readonly isFormerAddr: (addr: EntityAddr) => boolean
  readonly losslessAt: (addrs: EntityAddrvec) => LosslessConnection | undefined
  readonly addLossless: (id: ConnectionId, peerType: number, addrs: EntityAddrvec) => LosslessConnection
  readonly addLossy: (id: ConnectionId, peerType: number) => LossyConnection
}

/**
 * Whether the peer has authenticated as a monitor. The only entity key that identifies a monitor is `mon.`; `auth add mon.x` creates an
 * ordinary key. A peer that has not proved an entity's key has presented a ticket encrypted with the key of `mon.`, or authentication is
 * disabled; the peer's name may then be a monitor's own name, such as `mon.a`.
 */
const isMonitor = (identity: AuthIdentity | undefined): boolean =>
  identity?.entityName.type === ENTITY_TYPE.mon &&
  (identity.entityName.id === '' || identity.proved === undefined)

export class Acceptor {
  private readonly net: NetContext
  private readonly host: AcceptorHost
  private readonly handshakes: Handshakes

  constructor(net: NetContext, host: AcceptorHost, handshakes: Handshakes) {
    this.net = net
    this.host = host
    this.handshakes = handshakes
  }

  accept(socket: Socket): void {
    const { counts, limits, socketOptions } = this.net
    this.handshakes.add(
      new HandshakeAttempt({
        id: this.host.newId(),
        host: this.attemptHost,
        authClient: undefined,
        input: (peerAddr) => ({ side: 'accepting', ownType: this.host.ownType, peerAddr }),
        scheduler: this.net.scheduler,
        timeoutMs: limits.readyTimeoutMs,
        timedOut: () => (counts.readyTimeouts += 1),
        makeLink: (handler) => new Link(socket, { ...socketOptions, handler }),
      }),
    )
  }

  authReply(id: ConnectionId, reply: AuthReply, delayMs = 0): void {
    if (delayMs > 0) return void this.net.scheduler.after(delayMs, () => this.authReply(id, reply))
    const attempt = this.handshakes.get(id)
    if (attempt instanceof HandshakeAttempt) attempt.authReply(reply)
  }

  private readonly attemptHost: AttemptHost = {
    progressed: (attempt) => this.handshakes.progressed(attempt),
    askAuth: (attempt, { peerType, request }) => {
      const { id, link } = attempt
      const { method, modes, payload } = request
      const socketAddr = link.peerAddr
      this.net.emit({
        _tag: 'AuthRequestReceived',
        attempt: id,
        peerType,
        socketAddr,
        method,
        modes,
        payload,
      })
    },
    askAuthMore: ({ id, link }, payload) =>
      this.net.emit({ _tag: 'AuthRequestMoreReceived', attempt: id, socketAddr: link.peerAddr, payload }),
    learnAddr: () => undefined,
    openSession: () => ({ type: 'SessionRefused', reason: 'only the connecting side opens a session' }),
    validateSession: (attempt, frame, peerType) => this.validate(attempt, frame, peerType),
    adopt: (attempt) => {
      this.handshakes.succeeded(attempt)
      attempt.handOverSocket?.()
    },
    failed: (attempt, reason) => this.handshakes.failed(attempt, reason),
  }

  private validate(attempt: HandshakeAttempt, frame: SessionFrame, peerType: number): HandshakeEvent {
    // Differs (refuses): A peer that declares itself a monitor in the msgr v2 HELLO frame must also have authenticated as one. Ceph trusts
    // HELLO, so a client could take over a monitor's session.
    if (this.host.isLossless(peerType) && !isMonitor(attempt.identity))
      return { type: 'SessionRefused', reason: 'peer says it is a monitor, but has not authenticated as one' }
    if (frame._tag !== 'CLIENT_IDENT' && frame._tag !== 'SESSION_RECONNECT')
      return { type: 'SessionRefused', reason: `unexpected ${frame._tag} from the connecting side` }
    if (this.host.isLossless(peerType) && this.host.isCutOff(frame.addrs))
      return { type: 'SessionRefused', reason: 'the link to the peer is cut' }
    return frame._tag === 'CLIENT_IDENT'
      ? this.validateClientIdent(attempt, frame, peerType)
      : this.validateReconnect(attempt, frame, peerType)
  }

  private validateClientIdent(
    attempt: HandshakeAttempt,
    ident: ClientIdent,
    peerType: number,
  ): HandshakeEvent {
    // A client disconnects if SERVER_IDENT lacks the address that the client connected to. Source: ceph ProtocolV2::handle_server_ident.
    const isFormerAddr = !this.host.isLossless(peerType) && this.host.isFormerAddr(ident.target)
    const ownIdent = isFormerAddr
      ? { ...this.net.own(peerType), addrs: [ident.target] }
      : this.net.own(peerType)
    const problem = identProblem(ident, ownIdent)
    if (problem !== undefined) return this.applyVerdict(problem, undefined)
    const features = ident.supported & ownIdent.featuresSupported
    const peer: Peer = {
      type: peerType,
      num: ident.gid,
      addrs: ident.addrs,
      socketAddr: attempt.link.peerAddr,
      features,
      lossy: true,
      incoming: true,
      identity: attempt.identity,
    }
    if (!this.host.isLossless(peerType)) {
      // The limit applies only to lossy peers, so that clients cannot keep monitors from reaching each other.
      if (this.host.lossyCount() >= this.net.limits.connectionsMax)
        return { type: 'SessionRefused', reason: 'too many connections' }
      attempt.handOverSocket = () => this.host.addLossy(attempt.id, peerType).establish(attempt.link, peer)
      return { type: 'SessionAccepted', frame: lossyServerIdent(ownIdent, this.net.nextGlobalSeq()) }
    }
    const existing = this.host.losslessAt(ident.addrs)
    const freshIds = { globalSeq: this.net.nextGlobalSeq(), cookie: this.net.newCookie() }
    const verdict = validateIdent(existing?.session, ident, ownIdent, freshIds)
    if (verdict._tag === 'Accept') {
      const peerIdent = { num: ident.gid, features }
      attempt.handOverSocket = () => {
        const connection = existing ?? this.host.addLossless(attempt.id, peerType, ident.addrs)
        this.adoptInto(connection, attempt, verdict, peerIdent)
      }
    }
    return this.applyVerdict(verdict, existing)
  }

  private validateReconnect(
    attempt: HandshakeAttempt,
    reconnect: SessionReconnect,
    peerType: number,
  ): HandshakeEvent {
    const existing = this.host.isLossless(peerType) ? this.host.losslessAt(reconnect.addrs) : undefined
    const verdict = validateReconnect(existing?.session, reconnect, this.net.own(peerType))
    if (verdict._tag === 'Accept' && existing !== undefined)
      attempt.handOverSocket = () => this.adoptInto(existing, attempt, verdict, undefined)
    return this.applyVerdict(verdict, existing)
  }

  private applyVerdict(verdict: Verdict, existing: LosslessConnection | undefined): HandshakeEvent {
    switch (verdict._tag) {
      case 'Refuse':
        return { type: 'SessionRefused', reason: verdict.reason }
      case 'Correct':
        if (existing !== undefined && verdict.existing !== undefined) existing.session = verdict.existing
        return { type: 'SessionRetryRequested', frame: verdict.frame }
      case 'Accept':
        return { type: 'SessionAccepted', frame: verdict.frame }
    }
  }

  private adoptInto(
    connection: LosslessConnection,
    attempt: HandshakeAttempt,
    verdict: Extract<Verdict, { readonly _tag: 'Accept' }>,
    identified: { readonly num: bigint; readonly features: bigint } | undefined,
  ): void {
    // The connection keeps its existing id, so the runtime can drop its state for the attempt.
    if (connection.id !== attempt.id) this.net.emit({ _tag: 'AuthAttemptClosed', attempt: attempt.id })
    connection.adoptIncoming(
      attempt.link,
      verdict.session,
      { identified, identity: attempt.identity },
      verdict.remoteReset,
    )
  }
}
