/** A cephx login that keeps what a client needs to reclaim its global id in its next session. */
import * as E from 'fp-ts/lib/Either.js'
import { entityClient, type EntityCredentials } from '#ceph/auth/cephx/client.ts'
import type { AuthClient } from '#ceph/auth/contract.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'

export const rememberingTicket = (
  credentials: EntityCredentials,
  mode: Parameters<typeof entityClient>[1][number],
  entropy: Buffer,
  remember: (next: EntityCredentials) => unknown,
): AuthClient => {
  const first = entityClient(credentials, [mode], entropy)
  const remembering = (client: typeof first): AuthClient => ({
    request: client.request,
    more: (payload) =>
      E.map((more: { payload: Buffer; next: typeof first }) => ({ ...more, next: remembering(more.next) }))(
        client.more(payload),
      ),
    done: (frame) => {
      const done = client.done(frame)
      if (E.isRight(done)) {
        const { globalId, tickets } = done.right
        remember({ ...credentials, globalId, oldTicket: tickets.get(ENTITY_TYPE.auth) })
      }
      return done
    },
  })
  return remembering(first)
}
