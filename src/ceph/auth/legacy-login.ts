/**
 * Authentication of clients and daemons over msgr v1, the legacy protocol. The exchange is the same as in the msgr v2 handshake, but
 * MAuth and MAuthReply messages carry it over a connection that is already open. Keys, tickets and global ids follow the same rules.
 *
 * Grammar: payload of the first MAuth, whose protocol is 0 = u8 1, set of u32 methods, EntityName, u64 global id (0: new)
 *          payload of the second MAuth                     = as in AUTH_REQUEST_MORE
 * Source:  ceph src/mon/AuthMonitor.cc prep_auth.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom, type Reader } from '../codec/reader.ts'
import { decodeEntityName, type EntityName } from '../codec/type/entity-name.ts'
import { FEATURE, hasFeature } from '../codec/type/feature.ts'
import {
  continueAuth,
  replyToClientHello,
  type AuthAttempt,
  type AuthEvent,
  type AuthServer,
  type AuthStep,
} from './auth-server.ts'
import { AUTH_METHOD, NO_CON_MODE, type AuthIdentity } from './contract.ts'
import { methodsForType, needsCephxV2 } from './options.ts'
import { refusal, type Refusal, AUTH_ERRNO } from './refusal.ts'

/** The content of an MAuthReply. */
interface LoginReply {
  /** The authentication method; 0 when the two sides have no method in common. */
  readonly protocol: number
  readonly result: number
  readonly globalId: bigint
  readonly payload: Buffer
}

type LoginStep = Omit<AuthStep, 'reply'> &
  (
    | { readonly _tag: 'Reply'; readonly reply: LoginReply; readonly identity: AuthIdentity | undefined }
    /** Close the socket: the peer retries, perhaps with another monitor. */
    | { readonly _tag: 'Drop'; readonly reason: string }
  )

const EMPTY_BUFFER = Buffer.alloc(0)

interface Hello {
  readonly methods: readonly number[]
  readonly entityName: EntityName
  readonly globalId: bigint
}

const decodeHello = (r: Reader): Hello => {
  r.u8()
  return { methods: r.array((item) => item.u32()), entityName: decodeEntityName(r), globalId: r.u64() }
}

/** Handles the first MAuth of a login. Errors: result EINVAL if it is malformed, EOPNOTSUPP if no method is allowed. */
export const startLogin = (
  server: AuthServer,
  {
    peerType,
    features,
    payload,
  }: { readonly peerType: number; readonly features: bigint; readonly payload: Buffer },
  event: AuthEvent,
): LoginStep => {
  const hello = decodeFrom(decodeHello, payload)
  if (E.isLeft(hello))
    return refuse(server, refusal('Malformed', AUTH_ERRNO.EINVAL, 'truncated entity name or global_id'))
  const { methods, entityName } = hello.right
  // The OSDs apply the same options, so such a client would hang at its first I/O.
  const isTooOld = needsCephxV2(server.options, entityName.type) && !hasFeature(features, FEATURE.CEPHX_V2)
  const common = methodsForType(server.options, entityName.type).filter((one) => methods.includes(one))
  const method = common.find((one) => one !== AUTH_METHOD.cephx || !isTooOld)
  if (method === undefined) {
    const why =
      common.length > 0
        ? 'it lacks version 2 of cephx, which cephx_require_version or a similar option requires'
        : `none of the methods ${methods.slice(0, METHODS_SHOWN_MAX).join()} is allowed`
    return refuse(server, refusal('MethodNotAllowed', AUTH_ERRNO.EOPNOTSUPP, why), entityName)
  }
  const exchange = { server, peerType, method, mode: NO_CON_MODE, event }
  return toLoginStep(replyToClientHello(exchange, hello.right), method)
}

const METHODS_SHOWN_MAX = 4

/** Handles the MAuth that carries the client's proof. A challenge is single-use: another attempt must restart the login. */
export const continueLogin = (
  server: AuthServer,
  attempt: AuthAttempt | undefined,
  payload: Buffer,
  event: AuthEvent,
): LoginStep => {
  if (attempt?._tag !== 'Client')
    return refuse(server, refusal('Malformed', AUTH_ERRNO.EINVAL, 'it sent a proof without a challenge'))
  return toLoginStep(continueAuth(server, attempt, payload, event), AUTH_METHOD.cephx, attempt.claim.globalId)
}

const refuse = (server: AuthServer, why: Refusal, entityName?: EntityName): LoginStep => ({
  _tag: 'Reply',
  reply: { protocol: 0, result: why.result, globalId: 0n, payload: EMPTY_BUFFER },
  identity: undefined,
  refused: { ...why, entityName },
  attempt: undefined,
  globalIds: server.globalIds,
})

const toLoginStep = ({ reply, ...step }: AuthStep, protocol: number, claimedGlobalId = 0n): LoginStep => {
  const replyStep = (
    result: number,
    globalId: bigint,
    payload: Buffer,
    identity?: AuthIdentity,
  ): LoginStep => ({
    ...step,
    _tag: 'Reply',
    reply: { protocol, result, globalId, payload },
    identity,
  })
  switch (reply._tag) {
    case 'AuthReplyMore':
      return replyStep(0, step.attempt?._tag === 'Client' ? step.attempt.claim.globalId : 0n, reply.payload)
    case 'AuthDone':
      return replyStep(0, reply.globalId, reply.payload, reply.identity)
    case 'AuthBadMethod':
      return replyStep(reply.result, claimedGlobalId, EMPTY_BUFFER)
    case 'AuthDrop':
      return { ...step, _tag: 'Drop', reason: reply.reason }
  }
}
