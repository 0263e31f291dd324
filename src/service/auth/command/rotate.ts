/** `auth rotate <entity>`: immediately replaces the entity's key with a new key. */
import * as E from 'fp-ts/lib/Either.js'
import { authOf } from '#ceph/auth/key-server.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed, prepared } from '#service/command/reply.ts'
import { parseEntityArg } from '../entity-args.ts'
import { newKeyType } from '../key-type.ts'
import { generateEntityKey, keysOf, printEntityWithCaps } from '../keys.ts'
import { withEntity } from '../state.ts'

export const authRotate = serviceCommand({
  service: 'auth',
  signature:
    'auth rotate name=entity,type=CephString name=key_type,type=CephString,req=false,positional=false,since=19',
  help: 'rotate entity key',
  module: 'auth',
  perms: 'rwx',
  since: RELEASE.reef,
  update: (context, { auth: pending }, request, command) => {
    const name = parseEntityArg(command.args.entity)
    if (E.isLeft(name)) return name
    const keyType = newKeyType(context, command.args.key_type)
    if (E.isLeft(keyType)) return keyType
    const existing = authOf(keysOf(context), name.right)
    if (existing === undefined) return replied(request, failed(ERRNO.ENOENT, 'entity does not exist'))
    const key = generateEntityKey(context, name.right, keyType.right)
    const entry = { name: name.right, auth: { ...existing, key } }
    return prepared(request, { auth: withEntity(pending, entry) }, printEntityWithCaps(command, entry))
  },
})
