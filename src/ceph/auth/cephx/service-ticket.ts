/**
 * Service tickets: how a monitor issues them, and how a principal decodes the reply that carries them.
 *
 * Grammar: ticket reply = u8 1, u32 count, count × {
 *            u32 service id, u8 1, sealed blob (principal's key) { CephXServiceTicket },
 *            u8 is_encrypted, 0: blob { CephXTicketBlob } | 1: sealed blob (old session key) { blob { CephXTicketBlob } } }
 * Source:  ceph src/auth/cephx/CephxProtocol.cc cephx_build_service_ticket_reply, CephxKeyServer.cc
 *          build_session_auth_info.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom, Reader } from '#ceph/codec/reader.ts'
import { addSeconds, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { readSealedBlob, seal, unseal, type UnsealError, USAGE, writeSealedBlob } from '../crypto.ts'
import { type CryptoKey, generateKey, isUsableKey } from '../crypto-key.ts'
import { currentServiceSecret, type KeyServer, ticketCapsOf } from '../key-server.ts'
import type { AuthOptions } from '../options.ts'
import type { AuthTicket } from './auth-ticket.ts'
import {
  type CephxServiceTicketInfo,
  type CephxTicketBlob,
  decodeServiceTicket,
  decodeServiceTicketInfo,
  decodeTicketBlob,
  encodeServiceTicket,
  encodeServiceTicketInfo,
  encodeTicketBlob,
} from './protocol.ts'

/** A ticket before it is sealed (encrypted). */
export interface SessionAuthInfo {
  readonly serviceId: number
  /** The id of the service's key that seals the ticket. */
  readonly secretId: bigint
  readonly serviceSecret: CryptoKey
  readonly ticket: AuthTicket
  readonly sessionKey: CryptoKey
  readonly validity: Utime
}

/** Parameters shared by tickets that are issued together. Session keys are derived from `entropy`, `label` and the service id. */
interface IssueParams {
  readonly now: Utime
  readonly entropy: Buffer
  readonly label: string
  /** The newest type of key that the principal supports: the type of its own key. */
  readonly keyType: number
}

/**
 * Creates a ticket for `serviceId` on behalf of `parent`'s principal, with that principal's capabilities. Returns undefined if the
 * service has no key or the principal is unknown. The session key has a type that both the principal and the service support.
 */
export const buildSessionAuthInfo = (
  server: KeyServer,
  options: AuthOptions,
  serviceId: number,
  parent: Pick<AuthTicket, 'name' | 'globalId'>,
  params: IssueParams,
): SessionAuthInfo | undefined => {
  const secret = currentServiceSecret(server, options, serviceId, params.now)
  const caps = ticketCapsOf(server, parent.name, serviceId)
  if (secret === undefined || caps === undefined || !isUsableKey(secret.key)) return undefined
  // Use the older of the two key types, which is the one with the lower number.
  const keyType = Math.min(params.keyType, secret.key.type)
  return createSessionAuthInfo(
    serviceId,
    { ...secret, secret: secret.key },
    { ...parent, caps },
    { ...params, keyType },
  )
}

/** Creates a ticket from its parts, with a session key of type `keyType`. */
export const createSessionAuthInfo = (
  serviceId: number,
  serviceKey: { readonly id: bigint; readonly secret: CryptoKey; readonly ttlSeconds: number },
  principal: Pick<AuthTicket, 'name' | 'globalId' | 'caps'>,
  { now, entropy, label, keyType }: IssueParams,
): SessionAuthInfo => ({
  serviceId,
  secretId: serviceKey.id,
  serviceSecret: serviceKey.secret,
  ticket: {
    name: principal.name,
    globalId: principal.globalId,
    created: now,
    expires: addSeconds(now, serviceKey.ttlSeconds),
    caps: principal.caps,
    flags: 0,
  },
  sessionKey: generateKey(entropy, `${label}: session key for service ${serviceId}`, now, keyType),
  validity: addSeconds(UTIME_ZERO, serviceKey.ttlSeconds),
})

/** Seals the ticket under its service's key. */
export const buildTicketBlob = (info: SessionAuthInfo): CephxTicketBlob => ({
  secretId: info.secretId,
  blob: seal(info.serviceSecret, USAGE.serviceTicketInfo, (w) => encodeServiceTicketInfo(w, info)),
})

/** Inverse of `buildTicketBlob`. Expiry is not checked: a ticket can be decrypted until its key has been rotated out. */
export const openTicketBlob = (
  secret: CryptoKey,
  ticket: CephxTicketBlob,
): E.Either<UnsealError, CephxServiceTicketInfo> =>
  unseal(secret, USAGE.serviceTicketInfo, ticket.blob, decodeServiceTicketInfo)

/**
 * Writes the reply that gives the tickets of `infos` to the owner of `principalKey`. With `oldSessionKey`, the tickets are
 * sealed a second time: only the holder of the old ticket can use them.
 */
export const writeTicketReply = (
  w: Writer,
  principalKey: CryptoKey,
  infos: readonly SessionAuthInfo[],
  oldSessionKey?: CryptoKey,
): void => {
  w.u8(1)
  w.array(infos, (out, info) => {
    out.u32(info.serviceId)
    out.u8(1)
    writeSealedBlob(out, principalKey, USAGE.serviceTicket, (body) => encodeServiceTicket(body, info))
    const blob = toBytes((inner) => encodeTicketBlob(inner, buildTicketBlob(info)))
    out.bool(oldSessionKey !== undefined)
    if (oldSessionKey === undefined) out.blob(blob)
    else writeSealedBlob(out, oldSessionKey, USAGE.ticketBlob, (body) => body.blob(blob))
  })
}

/** A ticket as its principal holds it: opaque, with the session key that proves ownership. */
export interface ServiceTicket {
  readonly serviceId: number
  readonly sessionKey: CryptoKey
  readonly ticket: CephxTicketBlob
  /** How long the ticket may be used: a duration, not a point in time. */
  readonly validity: Utime
}

const TICKETS_MAX = 32

/** Inverse of `writeTicketReply`; `oldSessionKeys` are the session keys of the tickets held so far, by service. */
export const readTicketReply = (
  r: Reader,
  principalKey: CryptoKey,
  oldSessionKeys: ReadonlyMap<number, CryptoKey>,
): E.Either<UnsealError, readonly ServiceTicket[]> => {
  r.u8()
  const count = r.count()
  if (count > TICKETS_MAX) return malformedError(`too many tickets in one reply: ${count}`)
  const tickets: ServiceTicket[] = []
  for (let i = 0; i < count && !r.failed; i++) {
    const ticket = readOneTicket(r, principalKey, oldSessionKeys)
    if (E.isLeft(ticket)) return ticket
    tickets.push(ticket.right)
  }
  return r.failed ? malformedError('malformed ticket reply') : E.right(tickets)
}

const malformedError = (what: string): E.Either<UnsealError, never> => E.left({ _tag: 'Unsealable', what })

const readOneTicket = (
  r: Reader,
  principalKey: CryptoKey,
  oldSessionKeys: ReadonlyMap<number, CryptoKey>,
): E.Either<UnsealError, ServiceTicket> => {
  const serviceId = r.u32()
  r.u8()
  const forPrincipal = readSealedBlob(r, principalKey, USAGE.serviceTicket, decodeServiceTicket)
  if (E.isLeft(forPrincipal)) return forPrincipal
  const blob = r.bool()
    ? readDoublySealedTicket(r, oldSessionKeys.get(serviceId))
    : E.right<UnsealError, Buffer>(r.blob())
  if (E.isLeft(blob)) return blob
  const ticket = decodeFrom(decodeTicketBlob, blob.right)
  if (E.isLeft(ticket)) return malformedError('malformed ticket blob')
  return E.right({ serviceId, ...forPrincipal.right, ticket: ticket.right })
}

const readDoublySealedTicket = (
  r: Reader,
  oldSessionKey: CryptoKey | undefined,
): E.Either<UnsealError, Buffer> =>
  oldSessionKey === undefined
    ? malformedError('ticket sealed with an unknown session key')
    : readSealedBlob(r, oldSessionKey, USAGE.ticketBlob, (body) => body.blob())
