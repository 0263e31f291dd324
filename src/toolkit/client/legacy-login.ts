/**
 * A client's login over msgr v1, with MAuth messages; ceph/auth/legacy-login.ts is the monitor's side.
 *
 * Source: ceph src/mon/MonClient.cc MonConnection::start, handle_auth.
 */
import * as E from 'fp-ts/lib/Either.js'
import { AUTH_METHOD, type AuthClient, NO_CON_MODE } from '#ceph/auth/contract.ts'
import { encodeEntityName, type EntityName } from '#ceph/codec/type/entity-name.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { MAuth, MAuthReply } from '#ceph/message/auth.ts'

/** A login in progress: `request` is sent, and its reply passed to `next`, which returns undefined once the login is complete. */
export interface LegacyLogin {
  readonly request: MAuth
  readonly next: (reply: MAuthReply) => E.Either<string, LegacyLogin | undefined>
}

// With monmap epoch 0, the monitor sends its monmap right after the login.
const round = (protocol: number, payload: Buffer, next: LegacyLogin['next']): LegacyLogin => ({
  request: { _tag: 'MAuth', version: 0n, protocol, payload, monmapEpoch: 0 },
  next: (reply) =>
    reply.result < 0 ? E.left(`authentication refused: result ${reply.result}`) : next(reply),
})

const FAILED = E.left('authentication failed: the reply of the monitor is invalid')

const finish = (client: AuthClient, { globalId, payload }: MAuthReply): E.Either<string, undefined> =>
  E.isLeft(client.done({ globalId, payload, mode: NO_CON_MODE })) ? FAILED : E.right(undefined)

const prove = (client: AuthClient, challenge: Buffer): E.Either<string, LegacyLogin> => {
  const proof = client.more(challenge)
  if (E.isLeft(proof)) return FAILED
  return E.right(round(AUTH_METHOD.cephx, proof.right.payload, (reply) => finish(proof.right.next, reply)))
}

/** The monitor chooses between the methods of `client` and of its fallback. */
export const startLegacyLogin = (
  entityName: EntityName,
  claimedId: bigint,
  client: AuthClient,
): LegacyLogin => {
  const clients = client.fallback === undefined ? [client] : [client, client.fallback]
  const hello = toBytes((w) => {
    w.u8(1)
    w.array(clients, (out, { request }) => out.u32(request.method))
    encodeEntityName(w, entityName)
    w.u64(claimedId)
  })
  return round(0, hello, (reply) => {
    const chosen = clients.find(({ request }) => request.method === reply.protocol)
    if (chosen === undefined) return FAILED
    return reply.protocol === AUTH_METHOD.none ? finish(chosen, reply) : prove(chosen, reply.payload)
  })
}
