/**
 * Authorizers: how the holder of a ticket opens a connection to the ticket's service, and how the service checks it.
 *
 * Grammar: authorizer = u8 1, u64 global id, u32 service id, CephXTicketBlob,
 *                       sealed blob (session key) { CephXAuthorize }
 *          challenge  = sealed (session key) { CephXAuthorizeChallenge }
 *          reply      = sealed blob (session key) { CephXAuthorizeReply }
 * Source:  ceph src/auth/cephx/CephxProtocol.cc build_authorizer, cephx_verify_authorizer.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Reader } from '#ceph/codec/reader.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { unseal, type UnsealError, USAGE, writeSealedBlob } from '../crypto.ts'
import type { CryptoKey } from '../crypto-key.ts'
import { type Entropy, recordedResult } from '../entropy.ts'
import {
  AUTH_MODE,
  type CephxAuthorize,
  type CephxServiceTicketInfo,
  decodeAuthorize,
  decodeTicketBlob,
  encodeAuthorize,
  encodeAuthorizeReply,
  encodeTicketBlob,
  plusOne,
} from './protocol.ts'
import { openTicketBlob, type ServiceTicket } from './service-ticket.ts'

/** Looks up, by secret id, the key that encrypts a service's tickets. A Left describes the key and why it is missing. */
export type SecretLookup = (serviceId: number, secretId: bigint) => E.Either<string, CryptoKey>

interface OpenedAuthorizer {
  readonly info: CephxServiceTicketInfo
  readonly authorize: CephxAuthorize
}

/**
 * Reads an authorizer: decrypts the ticket with the service's key, then the proof that its sender knows the session key.
 *
 * Errors: Unsealable for a key that we do not have, a ticket or proof that cannot be decrypted, or a global id that is
 *         not the ticket's.
 */
export const openAuthorizer = (
  r: Reader,
  secretOf: SecretLookup,
  entropy: Entropy,
): E.Either<UnsealError, OpenedAuthorizer> => {
  r.u8()
  const globalId = r.u64()
  const serviceId = r.u32()
  const blob = decodeTicketBlob(r)
  const sealedProof = r.blob()
  if (r.failed) return unsealFailure('malformed authorizer')
  const secret = secretOf(serviceId, blob.secretId)
  if (E.isLeft(secret)) return unsealFailure(`its ticket is sealed with ${secret.left}`)
  const info = recordedResult(entropy, 'unseal', () => openTicketBlob(secret.right, blob))
  if (E.isLeft(info)) return info
  if (info.right.ticket.globalId !== globalId)
    return unsealFailure(`global id ${globalId} is not in the ticket`)
  const authorize = recordedResult(entropy, 'unseal', () =>
    unseal(info.right.sessionKey, USAGE.authorize, sealedProof, decodeAuthorize),
  )
  return E.isLeft(authorize) ? authorize : E.right({ info: info.right, authorize: authorize.right })
}

const unsealFailure = (what: string): E.Either<UnsealError, never> => E.left({ _tag: 'Unsealable', what })

/** Writes the service's own proof: the nonce plus one, and in secure mode the connection secret. */
export const writeAuthorizeReply = (
  w: Writer,
  authorizer: OpenedAuthorizer,
  connectionSecret: Buffer,
): void =>
  writeSealedBlob(w, authorizer.info.sessionKey, USAGE.authorizeReply, (body) =>
    encodeAuthorizeReply(body, { noncePlusOne: plusOne(authorizer.authorize.nonce), connectionSecret }),
  )

/** Encodes an authorizer for `ticket`. `serverChallenge` is undefined in the first round, before the server has sent a challenge. */
export const buildAuthorizer = (
  ticket: Pick<ServiceTicket, 'serviceId' | 'sessionKey' | 'ticket'>,
  globalId: bigint,
  nonce: bigint,
  serverChallenge: bigint | undefined,
): Buffer =>
  toBytes((w) => {
    w.u8(AUTH_MODE.authorizer)
    w.u64(globalId)
    w.u32(ticket.serviceId)
    encodeTicketBlob(w, ticket.ticket)
    writeSealedBlob(w, ticket.sessionKey, USAGE.authorize, (body) =>
      encodeAuthorize(body, {
        nonce,
        haveChallenge: serverChallenge !== undefined,
        serverChallengePlusOne: serverChallenge === undefined ? 0n : plusOne(serverChallenge),
      }),
    )
  })
