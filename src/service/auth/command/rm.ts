/** `auth rm`, `auth del <entity>`: removes an entity; a missing entity is not an error. */
import * as E from 'fp-ts/lib/Either.js'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { deleteEntity } from '#ceph/auth/key-server-data.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import { parseEntityArg } from '../entity-args.ts'
import { legacyStatusText } from '../keys.ts'
import { withKeyChanges } from '../state.ts'

export const authRm = serviceCommand({
  service: 'auth',
  signature: 'auth rm name=entity,type=CephString',
  help: 'remove all caps for <name>',
  module: 'auth',
  perms: 'rwx',
  update: (context, { auth: pending }, request, { args }) => {
    const entity = parseEntityArg(args.entity)
    if (E.isLeft(entity)) return entity
    if (entryOf(context.services.auth.keys.secrets, entity.right) === undefined)
      return replied(
        request,
        done(legacyStatusText(context, `entity ${printEntityName(entity.right)} does not exist`)),
      )
    const nextPending = withKeyChanges(pending, [deleteEntity(entity.right)])
    return prepared(request, { auth: nextPending }, done(legacyStatusText(context, 'updated')))
  },
})

export const authDel = {
  ...authRm,
  signature: 'auth del name=entity,type=CephString',
  help: 'delete all caps for <name>',
  flags: COMMAND_FLAG.deprecated,
}
