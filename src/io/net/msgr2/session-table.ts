/**
 * The server side of session negotiation: validates a peer's request. `existing` is the session known for the same peer addresses,
 * in any phase; undefined if there is none.
 *
 * Differs (output): When a peer monitor reconnects, its new socket is attached to the session in one synchronous step. Ceph moves the
 * socket between threads, and replies to a further connect request in the meantime with a WAIT or SESSION_RETRY_GLOBAL frame.
 * Source: ceph src/msg/async/ProtocolV2.cc handle_client_ident, handle_existing_connection, handle_reconnect.
 */
import {
  compareAddr,
  isBlankAddr,
  printAddr,
  sameAddr,
  type EntityAddrvec,
} from '#ceph/codec/type/entity-addr.ts'
import { peerMonitorAddr } from '../msgr1/upgrade.ts'
import { FLAG_LOSSY, type ClientIdent, type ServerIdent, type SessionReconnect } from './frame.ts'
import type { SessionFrame } from './handshake-event.ts'
import { applyAck, newSession, applyReset, asReady, type OwnIdent, type Session } from './session.ts'

export type Verdict =
  /** Close the socket. */
  | { readonly _tag: 'Refuse'; readonly reason: string }
  /** The peer has to retry, or to wait. `existing` is the new state of our session. */
  | { readonly _tag: 'Correct'; readonly frame: SessionFrame; readonly existing: Session | undefined }
  /** The session uses the peer's socket. `remoteReset`: the peer has restarted and lost the old session. */
  | {
      readonly _tag: 'Accept'
      readonly frame: SessionFrame
      readonly session: Session
      readonly remoteReset: boolean
    }

/** The ids that the messenger provides for a new session: the next global_seq, and a random cookie that is not 0. */
interface NewSessionIds {
  readonly globalSeq: bigint
  readonly cookie: bigint
}

/** A global_seq above this comes from Monclave, which starts at the Unix time in ms; Ceph's count of connect attempts never reaches it. */
const MONCLAVE_GLOBAL_SEQ_MIN = 1_000_000_000_000n

/** Checks a CLIENT_IDENT regardless of its session. Returns the verdict for an invalid frame, or undefined for a valid frame. */
export const identProblem = (ident: ClientIdent, own: OwnIdent): Verdict | undefined => {
  const [first] = ident.addrs
  if (first === undefined || isBlankAddr(first)) return { _tag: 'Refuse', reason: 'peer has no address' }
  if (!own.addrs.some((addr) => sameAddr(addr, ident.target)))
    return { _tag: 'Refuse', reason: `peer connects to ${printAddr(ident.target)}, which is not our address` }
  const missingFeatures = own.featuresRequired & ~ident.supported
  if (missingFeatures === 0n) return undefined
  return {
    _tag: 'Correct',
    frame: { _tag: 'IDENT_MISSING_FEATURES', features: missingFeatures },
    existing: undefined,
  }
}

/** SERVER_IDENT for a peer without a session: any peer but a monitor. */
export const lossyServerIdent = (own: OwnIdent, globalSeq: bigint): ServerIdent => ({
  ...serverIdent(own, { globalSeq, cookie: 0n }),
  flags: FLAG_LOSSY,
})

/**
 * Validates the CLIENT_IDENT of a lossless peer, after `identProblem` has accepted it.
 *
 * Differs (accepts): When a Ceph monitor has replaced a Monclave monitor at the same address, its connection is accepted although its count
 * of connect attempts (global_seq) is lower than before. Ceph restarts its count each run; Monclave counts from wall-clock time.
 */
export const validateIdent = (
  existing: Session | undefined,
  ident: ClientIdent,
  own: OwnIdent,
  freshIds: NewSessionIds,
): Verdict => {
  const accept = (session: Session, remoteReset = false): Verdict => ({
    _tag: 'Accept',
    frame: serverIdent(own, freshIds),
    session: {
      ...asReady(session),
      peerAddrs: ident.addrs,
      clientCookie: ident.cookie,
      serverCookie: freshIds.cookie,
      peerGlobalSeq: ident.globalSeq,
      inSeq: 0n,
    },
    remoteReset,
  })

  if (existing === undefined || existing.lossy) return accept(newSession(ident.addrs))
  const isReplacedByCeph =
    existing.peerGlobalSeq >= MONCLAVE_GLOBAL_SEQ_MIN && ident.globalSeq < MONCLAVE_GLOBAL_SEQ_MIN
  if (existing.peerGlobalSeq > ident.globalSeq && !isReplacedByCeph)
    return { _tag: 'Refuse', reason: `stale: global_seq ${ident.globalSeq} < ${existing.peerGlobalSeq}` }
  if (existing.serverCookie !== 0n && existing.clientCookie !== 0n && existing.clientCookie !== ident.cookie)
    return accept(applyReset(existing, true), true)
  if (existing.clientCookie === ident.cookie) return accept(existing)
  return ourSocketWins(existing, ident.addrs, own)
    ? { _tag: 'Correct', frame: { _tag: 'WAIT' }, existing: { ...existing, mustConnect: true } }
    : accept(existing)
}

/** Validates SESSION_RECONNECT. */
export const validateReconnect = (
  existing: Session | undefined,
  reconnect: SessionReconnect,
  own: OwnIdent,
): Verdict => {
  const askForRetry = (frame: SessionFrame): Verdict => ({ _tag: 'Correct', frame, existing })

  if (existing === undefined || existing.clientCookie !== reconnect.clientCookie)
    return askForRetry({ _tag: 'SESSION_RESET', full: true })
  // We were the client and never saw SERVER_IDENT; the peer did send it, and resumes.
  if (existing.serverCookie === 0n) return askForRetry({ _tag: 'SESSION_RESET', full: false })
  if (existing.peerGlobalSeq > reconnect.globalSeq)
    return askForRetry({ _tag: 'SESSION_RETRY_GLOBAL', globalSeq: existing.peerGlobalSeq })
  if (existing.connectSeq > reconnect.connectSeq)
    return askForRetry({ _tag: 'SESSION_RETRY', connectSeq: existing.connectSeq })
  if (existing.connectSeq === reconnect.connectSeq && ourSocketWins(existing, existing.peerAddrs, own))
    return askForRetry({ _tag: 'WAIT' })
  return {
    _tag: 'Accept',
    frame: { _tag: 'SESSION_RECONNECT_OK', messageSeq: existing.inSeq },
    session: {
      ...asReady(applyAck(existing, reconnect.messageSeq)),
      connectSeq: reconnect.connectSeq,
      peerGlobalSeq: reconnect.globalSeq,
    },
    remoteReset: false,
  }
}

/** The key of a peer in a table of sessions: its addresses, in their order. */
export const peerKey = (addrs: EntityAddrvec): string =>
  addrs.map(({ type, nonce, sockaddr }) => `${type}/${nonce}/${sockaddr.toString('hex')}`).join(',')

/**
 * True when both sides are connecting to each other and our socket wins. The side with the lower address wins. A peer
 * without an address cannot be dialled, so there is no socket of ours.
 *
 * Differs (timing): When two monitors connect to each other at the same time, only an attempt that is under way can win. In Ceph an attempt
 *          that is still in its backoff delay can win too, and the peer then waits for it for up to 15 s.
 */
const ourSocketWins = ({ phase }: Session, peerAddrs: EntityAddrvec, own: OwnIdent): boolean => {
  if (phase !== 'CONNECTING' && phase !== 'WAIT') return false
  const theirs = peerMonitorAddr(peerAddrs)
  const ours = peerMonitorAddr(own.addrs)
  return theirs !== undefined && ours !== undefined && compareAddr(theirs, ours) > 0
}

const serverIdent = (own: OwnIdent, freshIds: NewSessionIds): ServerIdent => ({
  _tag: 'SERVER_IDENT',
  addrs: own.addrs,
  gid: own.num,
  globalSeq: freshIds.globalSeq,
  supported: own.featuresSupported,
  required: own.featuresRequired,
  flags: 0n,
  cookie: freshIds.cookie,
})
