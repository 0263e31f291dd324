/** `auth commit-pending <entity>`: promotes the entity's pending key without waiting for its first use. */
import { pendingKeyOf, withPendingKeyPromoted } from '#ceph/auth/entity-auth.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done } from '#service/command/reply.ts'
import { changePendingKey } from '../pending-key.ts'

export const authCommitPending = serviceCommand({
  service: 'auth',
  signature: 'auth commit-pending name=entity,type=CephString',
  help: 'rotate pending key into active position',
  module: 'auth',
  perms: 'rwx',
  since: RELEASE.quincy,
  update: (context, pendings, request, { args }) =>
    changePendingKey(context, pendings, request, args.entity, ({ auth }) =>
      pendingKeyOf(auth) === undefined
        ? { reply: done('no pending key') }
        : { auth: withPendingKeyPromoted(auth), reply: done() },
    ),
})
