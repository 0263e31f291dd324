/** `auth clear-pending <entity>`: discards the entity's pending key. */
import { pendingKeyOf } from '../../../auth/entity-auth.ts'
import { NO_KEY } from '../../../auth/crypto-key.ts'
import { RELEASE } from '../../../codec/type/release.ts'
import { serviceCommand } from '../../command.ts'
import { done } from '../../reply.ts'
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
