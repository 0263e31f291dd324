/**
 * The client side of session negotiation, for lossless and lossy connections: requests the session, and handles the peer's reply.
 *
 * Source: ceph src/msg/async/ProtocolV2.cc handle_server_ident, handle_session_reset, handle_session_retry,
 *         handle_session_retry_global, handle_reconnect_ok, handle_wait, handle_ident_missing_features.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import type { HandshakeEvent, SessionFrame } from './handshake-event.ts'
import {
  openSession,
  applyReconnectOk,
  applyReset,
  applyRetry,
  applyServerIdent,
  type OwnIdent,
  type Session,
} from './session.ts'

export interface OpeningParams {
  readonly own: OwnIdent
  /** The peer's address that was dialled. */
  readonly target: EntityAddr
  /** The client cookie for a new session: random, and not 0. */
  readonly cookie: bigint
  /** The next global_seq of this process, greater than the argument. */
  readonly nextGlobalSeq: (above: bigint) => bigint
}

export interface Outcome {
  readonly session: Session
  /** The next event for the handshake machine. */
  readonly event: HandshakeEvent
  /** The peer has forgotten the session. */
  readonly remoteReset: boolean
}

/** Requests the session over a new socket. */
export const requestSession = (session: Session, { own, target, cookie }: OpeningParams): Outcome => {
  const [opened, frame] = openSession(session, own, target, cookie)
  const event: HandshakeEvent =
    frame._tag === 'CLIENT_IDENT' ? { type: 'IdentChosen', frame } : { type: 'ReconnectChosen', frame }
  return { session: opened, event, remoteReset: false }
}

/** Applies the peer's reply to the session, and returns the next event of the handshake. */
export const applyReply = (session: Session, frame: SessionFrame, opening: OpeningParams): Outcome => {
  const refuse = (reason: string, after = session): Outcome => ({
    session: after,
    event: { type: 'SessionRefused', reason },
    remoteReset: false,
  })
  const establish = (after: Session): Outcome => ({
    session: after,
    event: { type: 'SessionEstablished' },
    remoteReset: false,
  })
  switch (frame._tag) {
    case 'SERVER_IDENT': {
      const identified = applyServerIdent(session, frame, opening.target)
      return E.isLeft(identified) ? refuse(identified.left) : establish(identified.right)
    }
    case 'SESSION_RECONNECT_OK':
      return establish(applyReconnectOk(session, frame.messageSeq))
    case 'SESSION_RETRY':
      return requestSession(applyRetry(session, frame.connectSeq), opening)
    case 'SESSION_RETRY_GLOBAL':
      return requestSession({ ...session, globalSeq: opening.nextGlobalSeq(frame.globalSeq) }, opening)
    case 'SESSION_RESET':
      return { ...requestSession(applyReset(session, frame.full), opening), remoteReset: frame.full }
    case 'WAIT':
      return refuse('simultaneous connect: the socket of the peer is used', { ...session, phase: 'WAIT' })
    case 'IDENT_MISSING_FEATURES':
      return refuse(`the peer requires features 0x${frame.features.toString(16)}`)
    case 'CLIENT_IDENT':
    case 'SESSION_RECONNECT':
      return refuse(`unexpected ${frame._tag} from the accepting side`)
  }
}
