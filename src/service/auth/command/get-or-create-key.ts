/** `auth get-or-create-key <entity> [<service> <caps>…]`: creates the entity if it is missing, and prints only its key. */
import { printCryptoKey } from '#ceph/auth/crypto-key.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted } from '#service/command/reply.ts'
import { getOrCreate } from '../get-or-create.ts'
import { keyJson } from '../keys.ts'

export const authGetOrCreateKey = serviceCommand({
  service: 'auth',
  signature:
    'auth get-or-create-key name=entity,type=CephString name=caps,type=CephString,n=N,req=false name=key_type,type=CephString,req=false,positional=false,since=19',
  help: 'get, or add, key for <name> from system/caps pairs specified in the command.  If key already exists, any given caps must match the existing caps for that key.',
  module: 'auth',
  perms: 'rwx',
  update: (context, pendings, request, command) =>
    getOrCreate(context, pendings, request, command.args, ({ auth }) =>
      formatted(
        command,
        () => keyJson(auth),
        () => `${printCryptoKey(auth.key)}\n`,
      ),
    ),
})
