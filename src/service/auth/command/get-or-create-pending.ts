/** `auth get-or-create-pending <entity>`: prints the entity's key and its pending key, which is created if it is missing. */
import * as E from 'fp-ts/lib/Either.js'
import { type KeyEntry, pendingKeyOf } from '#ceph/auth/entity-auth.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { serviceCommand } from '#service/command/command.ts'
import type { Command, CommandReply } from '#service/contract.ts'
import { newKeyType } from '../key-type.ts'
import { generateEntityKey, printEntity } from '../keys.ts'
import { changePendingKey } from '../pending-key.ts'

const printKeys = (command: Command, { name, auth }: KeyEntry): CommandReply =>
  printEntity(command, { name, auth: { ...auth, caps: new Map() } })

export const authGetOrCreatePending = serviceCommand({
  service: 'auth',
  signature: 'auth get-or-create-pending name=entity,type=CephString',
  help: 'generate and/or retrieve existing pending key (rotated into place on first use)',
  module: 'auth',
  perms: 'rwx',
  since: RELEASE.quincy,
  update: (context, pendings, request, command) =>
    changePendingKey(context, pendings, request, command.args.entity, (entry) => {
      if (pendingKeyOf(entry.auth) !== undefined) return { reply: printKeys(command, entry) }
      const keyType = newKeyType(context)
      if (E.isLeft(keyType)) return { reply: keyType.left }
      const auth = { ...entry.auth, pendingKey: generateEntityKey(context, entry.name, keyType.right) }
      return { auth, reply: printKeys(command, { ...entry, auth }) }
    }),
})
