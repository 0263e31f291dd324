/** `auth add <entity> [<service> <caps>…]`: creates an entity, with the key from the input keyring or a newly generated key. */
import * as E from 'fp-ts/lib/Either.js'
import { finishWork } from '#base/work.ts'
import { type CapsMap, entryOf, type KeyMap } from '#ceph/auth/entity-auth.ts'
import { authOf } from '#ceph/auth/key-server.ts'
import { type EntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { validateCaps, parseEntityChange } from '../entity-args.ts'
import { matchExisting, type RequestedEntity } from '../entity-match.ts'
import { parseClientKeyring } from '../given-key.ts'
import { newKeyType } from '../key-type.ts'
import { generateEntityKey, keysOf } from '../keys.ts'
import { withEntity } from '../state.ts'

const invalidArgument = (text: string): E.Either<CommandReply, never> => E.left(failed(ERRNO.EINVAL, text))

const parseInputKeyring = (context: Context, input: Buffer): E.Either<CommandReply, KeyMap | undefined> => {
  if (input.length === 0) return E.right(undefined)
  const keyring = finishWork(parseClientKeyring(context, input))
  return E.isLeft(keyring) ? invalidArgument('error decoding keyring') : keyring
}

const requestedEntity = (
  name: EntityName,
  caps: CapsMap,
  keyring: KeyMap | undefined,
): E.Either<CommandReply, RequestedEntity> => {
  if (keyring === undefined) return E.right({ key: undefined, caps })
  const given = entryOf(keyring, name)
  if (given === undefined)
    return invalidArgument(`key for ${printEntityName(name)} not found in provided keyring`)
  if (caps.size > 0 && given.caps.size > 0)
    return invalidArgument('caps cannot be specified both in keyring and in command')
  return E.right({ key: given.key, caps: caps.size > 0 ? caps : given.caps })
}

export const authAdd = serviceCommand({
  service: 'auth',
  signature:
    'auth add name=entity,type=CephString name=caps,type=CephString,n=N,req=false name=key_type,type=CephString,req=false,positional=false,since=19',
  help: 'add auth info for <entity> from input file, or random key if no input is given, and/or any caps specified in the command',
  module: 'auth',
  perms: 'rwx',
  update: (context, { auth: pending }, request, command) => {
    const change = parseEntityChange(command.args)
    if (E.isLeft(change)) return change
    const { entity: name, capsPairs } = change.right
    const keyType = newKeyType(context, command.args.key_type)
    if (E.isLeft(keyType)) return keyType
    const keyring = parseInputKeyring(context, command.input)
    if (E.isLeft(keyring)) return keyring
    const caps = validateCaps(context, capsPairs)
    if (E.isLeft(caps)) return caps
    const requested = requestedEntity(name, caps.right, keyring.right)
    if (E.isLeft(requested)) return requested
    const existing = authOf(keysOf(context), name)
    if (existing !== undefined) return replied(request, matchExisting(name, existing, requested.right))
    const { key = generateEntityKey(context, name, keyType.right) } = requested.right
    const entry = { name, auth: { key, caps: requested.right.caps } }
    const reply = done(`added key for ${printEntityName(name)}`)
    return prepared(request, { auth: withEntity(pending, entry) }, reply)
  },
})
