/** `auth get-or-create <entity> [<service> <caps>…]`: creates the entity if it is missing, and prints its keyring (in JSON, with caps). */
import { serviceCommand } from '#service/command/command.ts'
import { getOrCreate } from '../get-or-create.ts'
import { printEntity } from '../keys.ts'

export const authGetOrCreate = serviceCommand({
  service: 'auth',
  signature:
    'auth get-or-create name=entity,type=CephString name=caps,type=CephString,n=N,req=false name=key_type,type=CephString,req=false,positional=false,since=19',
  help: 'add auth info for <entity> from input file, or random key if no input given, and/or any caps specified in the command',
  module: 'auth',
  perms: 'rwx',
  update: (context, pendings, request, command) =>
    getOrCreate(context, pendings, request, command.args, (entry) => printEntity(command, entry)),
})
