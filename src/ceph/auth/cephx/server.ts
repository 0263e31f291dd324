/**
 * The server side of cephx's first exchange: a client proves that it knows its entity's key and gets a session
 * key, an auth ticket, and tickets for the services that it requests.
 *
 * Grammar: request = u16 0x0100, CephXAuthenticate
 *          reply   = CephXResponseHeader, ticket reply (entity's key) { auth ticket }
 *                    and, when other keys were requested,
 *                    boxed blob (session key) { blob connection secret } | blob { nothing } (a renewal),
 *                    blob { ticket reply (session key) | nothing }
 *          `(key) { … }` is encrypted with that key. A boxed blob is a ciphertext with two length prefixes; see ../crypto.ts.
 * Source:  ceph src/auth/cephx/CephxServiceHandler.cc handle_request, verify_old_ticket.
 * Differs (safe): a pending key becomes the active key only after a client has proved it, and each of the two keys may log in if its own
 * type is allowed. Ceph 20.2.4 checks only the type of the active key.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom, Reader } from '#ceph/codec/reader.ts'
import { cryptoTypeName } from '#ceph/codec/type/crypto-type.ts'
import { ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import type { Utime } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { MonCap } from '../cap/mon-cap.ts'
import { parseMonCap } from '../cap/mon-cap-grammar.ts'
import type { GlobalIdStatus } from '../contract.ts'
import { calcClientServerChallenge, sameProof, USAGE, writeBoxedBlob } from '../crypto.ts'
import { type CryptoKey, isUsableKey } from '../crypto-key.ts'
import { capsText, type EntityAuth, pendingKeyOf, withPendingKeyPromoted } from '../entity-auth.ts'
import { entropyBytes, recordedResult } from '../entropy.ts'
import { authOf, capsOf, currentServiceSecret, type KeyServer, serviceSecretById } from '../key-server.ts'
import type { AuthOptions } from '../options.ts'
import { type Refusal, refusal, AUTH_ERRNO } from '../refusal.ts'
import { NO_CAPS } from './auth-ticket.ts'
import {
  CEPHX_GET_AUTH_SESSION_KEY,
  type CephxAuthenticate,
  type CephxServiceTicketInfo,
  decodeAuthenticate,
  decodeRequestHeader,
  encodeResponseHeader,
} from './protocol.ts'
import {
  buildSessionAuthInfo,
  openTicketBlob,
  type SessionAuthInfo,
  createSessionAuthInfo,
  writeTicketReply,
} from './service-ticket.ts'

const EMPTY_BUFFER = Buffer.alloc(0)

/** Highest service bit that a client may request a ticket for. */
const SERVICE_BIT_MAX = 0x80

/** The identity that a client claims, and the challenge that was sent to it. */
export interface CephxClaim {
  readonly entityName: EntityName
  readonly globalId: bigint
  /** True when the id was just assigned, false when the client claims the id of an earlier session. */
  readonly isNewGlobalId: boolean
  readonly serverChallenge: bigint
}

/** The inputs needed to build the reply. */
interface CephxContext {
  readonly keys: KeyServer
  readonly options: AuthOptions
  readonly now: Utime
  readonly entropy: Buffer
  /**
   * The length of the connection secret: 64 in secure mode, 0 in crc mode; undefined when the connection is open already and needs no
   * secret.
   */
  readonly connectionSecretBytes: number | undefined
}

interface CephxGrant {
  readonly payload: Buffer
  readonly sessionKey: CryptoKey
  readonly connectionSecret: Buffer
  readonly globalIdStatus: GlobalIdStatus
  /** The authenticated entity. If the client proved the pending key, the pending key is now in `key`. */
  readonly entity: EntityAuth
  readonly caps: MonCap
}

/**
 * Verifies a client's proof of its key, and builds the reply with its tickets.
 *
 * Errors: EPERM for a malformed request, EINVAL for another request type or an unexpected old ticket, EACCES for an
 *         unknown entity, a wrong proof, a key of a type that may not log in, a global id that is not the client's, or no
 *         usable monitor capability, EIO when there is no key to seal tickets with.
 * Differs (refuses): a client whose monitor capability does not parse gets EACCES when it authenticates. Ceph 16 accepts the client and
 * ignores its messages.
 */
export const authenticateClient = (
  claim: CephxClaim,
  payload: Buffer,
  context: CephxContext,
): E.Either<Refusal, CephxGrant> => {
  const request = decodeRequest(payload)
  if (E.isLeft(request)) return request
  const entity = verifyProof(claim, request.right, context)
  if (E.isLeft(entity)) return entity
  const reclaim = verifyOldTicket(claim, request.right, context)
  if (E.isLeft(reclaim)) return reclaim
  const info = issueAuthTicket(claim, entity.right.key.type, context)
  if (info === undefined)
    return refuse('NoServiceKeys', AUTH_ERRNO.EIO, 'there is no key to seal its ticket with')
  const caps = monCapOf(context.keys, claim.entityName)
  if (E.isLeft(caps)) return caps
  return E.right({
    ...writeGrant(entity.right.key, info, request.right, reclaim.right, context),
    entity: entity.right,
    caps: caps.right,
  })
}

const refuse = (...what: Parameters<typeof refusal>): E.Either<Refusal, never> => E.left(refusal(...what))

const decodeRequest = (payload: Buffer): E.Either<Refusal, CephxAuthenticate> => {
  const r = new Reader(payload)
  const requestType = decodeRequestHeader(r)
  if (r.failed) return refuse('Malformed', AUTH_ERRNO.EPERM, 'truncated proof')
  if (requestType !== CEPHX_GET_AUTH_SESSION_KEY)
    return refuse('Malformed', AUTH_ERRNO.EINVAL, `unexpected request ${requestType} instead of a proof`)
  const decoded = decodeFrom(decodeAuthenticate, r.rest())
  return E.isLeft(decoded) ? refuse('Malformed', AUTH_ERRNO.EPERM, 'malformed proof') : decoded
}

const verifyProof = (
  { entityName, serverChallenge }: CephxClaim,
  request: CephxAuthenticate,
  { keys, options, entropy }: CephxContext,
): E.Either<Refusal, EntityAuth> => {
  const auth = authOf(keys, entityName)
  if (auth === undefined) return refuse('UnknownEntity', AUTH_ERRNO.EACCES, 'unknown entity')
  if (!isUsableKey(auth.key))
    return refuse('WrongKey', AUTH_ERRNO.EACCES, 'the stored key of this entity is unusable')
  const candidates = pendingKeyOf(auth) === undefined ? [auth] : [auth, withPendingKeyPromoted(auth)]
  const allowedKeys = candidates.filter(({ key }) => isUsableKey(key) && options.loginCiphers.has(key.type))
  if (allowedKeys.length === 0)
    return refuse(
      'WrongKey',
      AUTH_ERRNO.EACCES,
      `keys of type ${cryptoTypeName(auth.key.type)} are not allowed`,
    )
  const provenEntity = allowedKeys.find(({ key }) =>
    recordedResult(entropy, 'proof', () =>
      sameProof(request.key, calcClientServerChallenge(key, serverChallenge, request.clientChallenge)),
    ),
  )
  return provenEntity === undefined
    ? refuse('WrongKey', AUTH_ERRNO.EACCES, 'wrong key, or proof for a different challenge')
    : E.right(provenEntity)
}

interface GlobalIdReclaim {
  readonly globalIdStatus: GlobalIdStatus
  /** Session key of the client's old ticket: the new ticket is sealed under it as well. */
  readonly oldSessionKey: CryptoKey | undefined
}

const verifyOldTicket = (
  claim: CephxClaim,
  request: CephxAuthenticate,
  context: CephxContext,
): E.Either<Refusal, GlobalIdReclaim> => {
  const isLegacy = request.structV < 3
  if (claim.isNewGlobalId) {
    if (request.oldTicket.blob.length > 0)
      return refuse('BadTicket', AUTH_ERRNO.EINVAL, 'it sent an old ticket, but no global_id')
    return E.right({ globalIdStatus: isLegacy ? 'NEW_NOT_EXPOSED' : 'NEW_OK', oldSessionKey: undefined })
  }
  const oldSessionKey = sessionKeyOfOldTicket(claim, request, context)
  if (E.isRight(oldSessionKey))
    return E.right({ globalIdStatus: 'RECLAIM_OK', oldSessionKey: oldSessionKey.right })
  return isLegacy && context.options.allowInsecureGlobalIdReclaim
    ? E.right({ globalIdStatus: 'RECLAIM_INSECURE', oldSessionKey: undefined })
    : refuse(
        'BadTicket',
        AUTH_ERRNO.EACCES,
        `attempt to reclaim global_id ${claim.globalId} ${oldSessionKey.left}`,
      )
}

/** Returns the session key of the ticket that proves the claimed id. A Left describes what is wrong with the ticket. */
const sessionKeyOfOldTicket = (
  claim: CephxClaim,
  { oldTicket }: CephxAuthenticate,
  { keys, entropy }: CephxContext,
): E.Either<string, CryptoKey> => {
  if (oldTicket.blob.length === 0) return E.left('without a ticket')
  const secret = serviceSecretById(keys, ENTITY_TYPE.auth, oldTicket.secretId)
  if (E.isLeft(secret)) return E.left(`with a ticket sealed with ${secret.left}`)
  const ticketInfo = recordedResult(entropy, 'unseal', () => openTicketBlob(secret.right, oldTicket))
  if (E.isLeft(ticketInfo)) return E.left(`with a ticket that cannot be decrypted: ${ticketInfo.left.what}`)
  const { ticket, sessionKey } = ticketInfo.right
  if (ticket.globalId !== claim.globalId) return E.left(`with the ticket of global_id ${ticket.globalId}`)
  return isUsableKey(sessionKey) ? E.right(sessionKey) : E.left('with a ticket whose session key is unusable')
}

const issueAuthTicket = (
  claim: CephxClaim,
  keyType: number,
  context: CephxContext,
): SessionAuthInfo | undefined => {
  const { keys, options, now, entropy } = context
  const secret = currentServiceSecret(keys, options, ENTITY_TYPE.auth, now)
  if (secret === undefined || !isUsableKey(secret.key)) return undefined
  return createSessionAuthInfo(
    ENTITY_TYPE.auth,
    { ...secret, secret: secret.key },
    { name: claim.entityName, globalId: claim.globalId, caps: NO_CAPS },
    { now, entropy, label: 'authenticate', keyType },
  )
}

const monCapOf = (keys: KeyServer, name: EntityName): E.Either<Refusal, MonCap> => {
  const caps = capsOf(keys, name, 'mon')
  const text = caps === undefined ? undefined : capsText(caps)
  if (text === undefined || text === '')
    return refuse('NoCapability', AUTH_ERRNO.EACCES, 'it has no capability for monitors')
  const parsed = parseMonCap(text)
  return E.isLeft(parsed)
    ? refuse('NoCapability', AUTH_ERRNO.EACCES, `its capability for monitors cannot be parsed: '${text}'`)
    : parsed
}

const writeGrant = (
  entityKey: CryptoKey,
  info: SessionAuthInfo,
  request: CephxAuthenticate,
  { globalIdStatus, oldSessionKey }: GlobalIdReclaim,
  context: CephxContext,
): Omit<CephxGrant, 'entity' | 'caps'> => {
  const { sessionKey } = info
  const secretBytes = request.otherKeys === 0 ? undefined : context.connectionSecretBytes
  const connectionSecret = entropyBytes(context.entropy, 'connection secret', secretBytes ?? 0)
  const payload = toBytes((w) => {
    encodeResponseHeader(w, { requestType: CEPHX_GET_AUTH_SESSION_KEY, status: 0 })
    writeTicketReply(w, entityKey, [info], oldSessionKey)
    if (request.otherKeys === 0) return
    if (secretBytes === undefined) w.blob(EMPTY_BUFFER)
    else writeBoxedBlob(w, sessionKey, USAGE.connectionSecret, (body) => body.blob(connectionSecret))
    const extraTickets = buildServiceTickets(request.otherKeys, info, context)
    w.blob(
      extraTickets.length === 0
        ? EMPTY_BUFFER
        : toBytes((out) => writeTicketReply(out, sessionKey, extraTickets)),
    )
  })
  return { payload, sessionKey, connectionSecret, globalIdStatus }
}

/**
 * Issues tickets to the holder of an auth ticket, for each service in the mask `keys` that has rotating keys. The auth ticket itself is
 * issued only when a client proves its entity's key.
 *
 * Differs (safe): when a client requests a ticket for a service that has no rotating keys while it authenticates, the reply omits that
 * ticket. Ceph sends a malformed reply.
 */
export const buildServiceTickets = (
  keys: number,
  { ticket, sessionKey }: CephxServiceTicketInfo,
  context: Pick<CephxContext, 'keys' | 'options' | 'now' | 'entropy'>,
): readonly SessionAuthInfo[] => {
  const { now, entropy } = context
  const issueParams = { now, entropy, label: 'service ticket', keyType: sessionKey.type }
  const infos: SessionAuthInfo[] = []
  for (let bit = 1; bit <= SERVICE_BIT_MAX; bit <<= 1) {
    if ((keys & bit) === 0 || bit === ENTITY_TYPE.auth) continue
    const info = buildSessionAuthInfo(context.keys, context.options, bit, ticket, issueParams)
    if (info !== undefined) infos.push(info)
  }
  return infos
}
