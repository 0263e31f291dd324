/**
 * `auth import -i <keyring>`: adds or replaces every entity of a keyring.
 *
 * Differs (refuses): `auth import` imports nothing if any entity of the keyring has no capabilities; Ceph adds the entities before
 * that one and then fails. For an empty keyring the reply is sent at once; Ceph waits for the next commit.
 */
import * as E from 'fp-ts/lib/Either.js'
import { addEntity, entriesInOrder } from '#ceph/auth/key-server-data.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { CHANGES_MAX, tooManyChangesError, updateAfterLoading } from '#service/command/long-input.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { parseClientKeyring } from '../given-key.ts'
import { legacyStatusText } from '../keys.ts'
import { withKeyChanges } from '../state.ts'

export const authImport = serviceCommand({
  service: 'auth',
  signature: 'auth import',
  help: 'auth import: read keyring file from -i <file>',
  module: 'auth',
  perms: 'rwx',
  update: (context, { auth: pending }, request, { input }) => {
    const refuse = (text: string): ReturnType<typeof replied> => replied(request, failed(ERRNO.EINVAL, text))
    if (input.length === 0) return refuse('auth import: no data supplied')
    return updateAfterLoading(context, request, parseClientKeyring(context, input), (keyring) => {
      if (E.isLeft(keyring)) return refuse(`error decoding keyring ${keyring.left}: Malformed input`)
      if (keyring.right.size > CHANGES_MAX)
        return replied(request, tooManyChangesError(keyring.right.size, 'entities'))
      const entries = entriesInOrder(keyring.right)
      if (entries.some(({ auth }) => auth.caps.size === 0)) return refuse('auth import: no caps supplied')
      const successReply = done(legacyStatusText(context, 'imported keyring'))
      return entries.length === 0
        ? replied(request, successReply)
        : prepared(request, { auth: withKeyChanges(pending, entries.map(addEntity)) }, successReply)
    })
  },
})
