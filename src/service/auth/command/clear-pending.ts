/** `auth clear-pending <entity>`: discards the entity's pending key. */
import { NO_KEY } from '#ceph/auth/crypto-key.ts'
import { pendingKeyOf } from '#ceph/auth/entity-auth.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done } from '#service/command/reply.ts'
import { changePendingKey } from '../pending-key.ts'

export const authClearPending = serviceCommand({
  service: 'auth',
  signature: 'auth clear-pending name=entity,type=CephString',
  help: 'clear pending key',
  module: 'auth',
  perms: 'rwx',
  since: RELEASE.quincy,
  update: (context, pendings, request, { args }) =>
    changePendingKey(context, pendings, request, args.entity, ({ auth }) =>
      pendingKeyOf(auth) === undefined
        ? { reply: done() }
        : { auth: { ...auth, pendingKey: NO_KEY }, reply: done() },
    ),
})
