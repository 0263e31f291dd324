/**
 * The client side of cephx, for two cases: an entity that proves its key to a monitor, and the holder of a ticket that opens a
 * connection to the ticket's service.
 *
 * Source: ceph src/auth/cephx/CephxClientHandler.cc, src/mon/MonClient.cc MonConnection, CephxProtocol.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom, Reader } from '#ceph/codec/reader.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { encodeEntityName, ENTITY_TYPE, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import {
  AUTH_METHOD,
  type AuthClient,
  type AuthFailure,
  type AuthSecrets,
  CON_MODE,
  NO_CON_MODE,
} from '../contract.ts'
import { calcClientServerChallenge, readBoxedBlob, readSealedBlob, unseal, USAGE } from '../crypto.ts'
import type { CryptoKey } from '../crypto-key.ts'
import { entropyU64 } from '../entropy.ts'
import { type KeyServer, MON_ENTITY } from '../key-server.ts'
import type { AuthOptions } from '../options.ts'
import { NO_CAPS } from './auth-ticket.ts'
import { buildAuthorizer } from './authorizer.ts'
import {
  AUTH_MODE,
  AUTHENTICATE_VERSION,
  CEPHX_GET_AUTH_SESSION_KEY,
  decodeAuthorizeReply,
  decodeResponseHeader,
  decodeServerChallenge,
  encodeAuthenticate,
  encodeRequestHeader,
  NO_TICKET,
  plusOne,
  SECRET_ID_SHARED,
} from './protocol.ts'
import {
  buildSessionAuthInfo,
  buildTicketBlob,
  readTicketReply,
  type ServiceTicket,
  createSessionAuthInfo,
} from './service-ticket.ts'

const CONNECTION_SECRET_BYTES = 64

const malformedError = (what: string): E.Either<AuthFailure, never> => E.left({ _tag: 'AuthMalformed', what })
const rejectUnexpectedMore = (): E.Either<AuthFailure, never> => malformedError('unexpected AUTH_REPLY_MORE')
const rejectUnexpectedDone = (): E.Either<AuthFailure, never> => malformedError('unexpected AUTH_DONE')

/** Returns whether the connection secret has the length that the mode requires: 64 bytes in secure mode, 0 in crc mode. */
const isValidSecretForMode = (mode: number, secret: Buffer): boolean =>
  secret.length === (mode === CON_MODE.secure ? CONNECTION_SECRET_BYTES : 0)

// ── an entity connects to a monitor ──

export interface EntityCredentials {
  readonly entityName: EntityName
  readonly key: CryptoKey
  /** The global id of an earlier connection; 0 to request a new id. */
  readonly globalId: bigint
  /** The auth service's ticket from the earlier connection, which proves that the id is ours. */
  readonly oldTicket: ServiceTicket | undefined
  /** Bit mask of the services whose tickets are requested during the handshake; 0x20, the auth service, requests only the auth ticket. */
  readonly wantedServices: number
}

/** The result of an entity's authentication: the connection's secrets, and its tickets. */
export interface EntitySecrets extends AuthSecrets {
  /** Tickets by service id, including the auth service. */
  readonly tickets: ReadonlyMap<number, ServiceTicket>
}

/** An `AuthClient` whose result includes tickets. */
interface EntityClient extends AuthClient {
  readonly more: (
    payload: Buffer,
  ) => E.Either<AuthFailure, { readonly payload: Buffer; readonly next: EntityClient }>
  readonly done: (done: Parameters<AuthClient['done']>[0]) => E.Either<AuthFailure, EntitySecrets>
}

/** Authenticates an entity to a monitor. `modes` is in order of preference; `entropy` is 32 fresh random bytes. */
export const entityClient = (
  credentials: EntityCredentials,
  modes: readonly number[],
  entropy: Buffer,
): EntityClient => {
  const request = {
    method: AUTH_METHOD.cephx,
    modes,
    payload: encodeMonAuthRequest(credentials.entityName, credentials.globalId),
  }
  const awaitingDone: EntityClient = {
    request,
    more: rejectUnexpectedMore,
    done: (done) => decodeEntityAuthDone(credentials, done),
  }
  return {
    request,
    done: rejectUnexpectedDone,
    more: (payload) => {
      const challenge = decodeFrom(decodeServerChallenge, payload)
      if (E.isLeft(challenge)) return malformedError('invalid server challenge')
      return E.right({ payload: encodeProof(credentials, challenge.right, entropy), next: awaitingDone })
    },
  }
}

const encodeMonAuthRequest = (entityName: EntityName, globalId: bigint): Buffer =>
  toBytes((w) => {
    w.u8(AUTH_MODE.mon)
    encodeEntityName(w, entityName)
    w.u64(globalId)
  })

const encodeProof = (credentials: EntityCredentials, serverChallenge: bigint, entropy: Buffer): Buffer => {
  const clientChallenge = entropyU64(entropy, 'client challenge')
  return toBytes((w) => {
    encodeRequestHeader(w, CEPHX_GET_AUTH_SESSION_KEY)
    encodeAuthenticate(w, {
      structV: AUTHENTICATE_VERSION,
      clientChallenge,
      key: calcClientServerChallenge(credentials.key, serverChallenge, clientChallenge),
      oldTicket: credentials.oldTicket?.ticket ?? NO_TICKET,
      otherKeys: credentials.wantedServices,
    })
  })
}

const decodeEntityAuthDone = (
  credentials: EntityCredentials,
  { globalId, mode, payload }: Parameters<AuthClient['done']>[0],
): E.Either<AuthFailure, EntitySecrets> => {
  const r = new Reader(payload)
  const { status } = decodeResponseHeader(r)
  if (status !== 0) return E.left({ _tag: 'AuthRefused', result: status, method: AUTH_METHOD.cephx })
  const oldTicket = credentials.oldTicket
  const oldKeys = new Map(oldTicket === undefined ? [] : [[ENTITY_TYPE.auth, oldTicket.sessionKey] as const])
  const reply = readTicketReply(r, credentials.key, oldKeys)
  const auth = E.isRight(reply) ? reply.right.find((t) => t.serviceId === ENTITY_TYPE.auth) : undefined
  if (E.isLeft(reply) || auth === undefined) return malformedError('invalid auth ticket')
  // Over msgr v1 the connection secret is an empty blob.
  const secret =
    mode === NO_CON_MODE
      ? E.right(r.blob())
      : readBoxedBlob(r, auth.sessionKey, USAGE.connectionSecret, (body) => body.blob())
  if (E.isLeft(secret) || !isValidSecretForMode(mode, secret.right))
    return malformedError('invalid connection secret')
  const extra = r.blob()
  const serviceTickets =
    extra.length === 0 ? E.right([]) : readTicketReply(new Reader(extra), auth.sessionKey, new Map())
  if (r.failed || E.isLeft(serviceTickets)) return malformedError('invalid service tickets')
  return E.right({
    globalId,
    sessionKey: auth.sessionKey.secret,
    connectionSecret: secret.right,
    tickets: new Map([auth, ...serviceTickets.right].map((ticket) => [ticket.serviceId, ticket])),
  })
}

// ── the holder of a ticket connects to its service ──

/** Authenticates the holder of `ticket` to the ticket's service. The service first replies with a challenge. */
export const authorizerClient = (
  ticket: Pick<ServiceTicket, 'serviceId' | 'sessionKey' | 'ticket'>,
  globalId: bigint,
  modes: readonly number[],
  entropy: Buffer,
): AuthClient => {
  const nonce = entropyU64(entropy, 'authorizer nonce')
  const request = {
    method: AUTH_METHOD.cephx,
    modes,
    payload: buildAuthorizer(ticket, globalId, nonce, undefined),
  }
  const done: AuthClient['done'] = (frame) => decodeAuthorizerDone(ticket.sessionKey, nonce, frame)
  return {
    request,
    done: rejectUnexpectedDone,
    more: (payload) => {
      const challenge = unseal(ticket.sessionKey, USAGE.authorizeChallenge, payload, decodeServerChallenge)
      if (E.isLeft(challenge)) return malformedError('invalid authorizer challenge')
      return E.right({
        payload: buildAuthorizer(ticket, globalId, nonce, challenge.right),
        next: { request, more: rejectUnexpectedMore, done },
      })
    },
  }
}

const decodeAuthorizerDone = (
  sessionKey: CryptoKey,
  nonce: bigint,
  { globalId, mode, payload }: Parameters<AuthClient['done']>[0],
): E.Either<AuthFailure, AuthSecrets> => {
  const reply = readSealedBlob(new Reader(payload), sessionKey, USAGE.authorizeReply, decodeAuthorizeReply)
  if (E.isLeft(reply) || reply.right.noncePlusOne !== plusOne(nonce))
    return malformedError('invalid authorizer reply')
  const { connectionSecret } = reply.right
  if (!isValidSecretForMode(mode, connectionSecret)) return malformedError('invalid connection secret')
  return E.right({ globalId, sessionKey: sessionKey.secret, connectionSecret })
}

/**
 * Authenticates a monitor to a peer monitor, with a ticket that it creates itself and seals under the key that all
 * monitors share.
 *
 * Source: ceph src/mon/Monitor.cc get_authorizer.
 */
export const monAuthorizerClient = (
  monKey: CryptoKey,
  modes: readonly number[],
  serviceTicketTtlSeconds: number,
  event: { readonly now: number; readonly entropy: Buffer },
): AuthClient => {
  const info = createSessionAuthInfo(
    ENTITY_TYPE.mon,
    { id: SECRET_ID_SHARED, secret: monKey, ttlSeconds: serviceTicketTtlSeconds },
    { name: MON_ENTITY, globalId: 0n, caps: NO_CAPS },
    { now: utimeOfMs(event.now), entropy: event.entropy, label: 'mon authorizer', keyType: monKey.type },
  )
  return authorizerClient({ ...info, ticket: buildTicketBlob(info) }, 0n, modes, event.entropy)
}

/**
 * Authenticates a monitor to a daemon of another service, with a ticket that it creates itself and seals under that
 * service's current key. Returns undefined if the service has no key yet.
 */
export const serviceAuthorizerClient = (
  server: KeyServer,
  options: AuthOptions,
  serviceId: number,
  event: { readonly now: number; readonly entropy: Buffer },
): AuthClient | undefined => {
  const info = buildSessionAuthInfo(
    server,
    options,
    serviceId,
    { name: MON_ENTITY, globalId: 0n },
    {
      now: utimeOfMs(event.now),
      entropy: event.entropy,
      label: 'service authorizer',
      // This monitor supports all key types, so the session key gets the type of the service's key.
      keyType: CRYPTO_TYPE.aes256k,
    },
  )
  return info === undefined
    ? undefined
    : authorizerClient({ ...info, ticket: buildTicketBlob(info) }, 0n, options.monClusterModes, event.entropy)
}

// ── auth method none ──

const noneClient = (modes: readonly number[], payload: Buffer): AuthClient => ({
  request: { method: AUTH_METHOD.none, modes: modes.filter((mode) => mode === CON_MODE.crc), payload },
  more: rejectUnexpectedMore,
  done: ({ globalId }) => E.right({ globalId, sessionKey: undefined, connectionSecret: Buffer.alloc(0) }),
})

/** Authenticates an entity to a monitor with method none. */
export const entityNoneClient = (
  entityName: EntityName,
  globalId: bigint,
  modes: readonly number[],
): AuthClient => noneClient(modes, encodeMonAuthRequest(entityName, globalId))

/** Authenticates a daemon to a daemon with method none. */
export const authorizerNoneClient = (
  entityName: EntityName,
  globalId: bigint,
  modes: readonly number[],
): AuthClient =>
  noneClient(
    modes,
    toBytes((w) => {
      w.u8(AUTH_MODE.authorizer)
      encodeEntityName(w, entityName)
      w.u64(globalId)
    }),
  )

/** Returns `client`, changed so that it passes the result of a successful handshake to `onDone`. */
export const observed = (
  client: AuthClient,
  onDone: (secrets: AuthSecrets & Partial<EntitySecrets>) => void,
): AuthClient => ({
  ...client,
  fallback: client.fallback && observed(client.fallback, onDone),
  more: (payload) =>
    E.map((round: { readonly payload: Buffer; readonly next: AuthClient }) => ({
      ...round,
      next: observed(round.next, onDone),
    }))(client.more(payload)),
  done: (frame) => {
    const secrets = client.done(frame)
    if (E.isRight(secrets)) onDone(secrets.right)
    return secrets
  },
})
