/**
 * Returns an existing entity if its capabilities match the request; creates a missing entity with a new key.
 *
 * Source: ceph src/mon/AuthMonitor.cc prepare_command, "auth get-or-create".
 * Differs (timing): concurrent `auth get-or-create` commands for the same new entity all return its key. Ceph replies to the later
 * commands early, without the key.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { CapsMap, KeyEntry } from '#ceph/auth/entity-auth.ts'
import { authOf } from '#ceph/auth/key-server.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { CommandUpdate } from '../command/command.ts'
import { replied, failed, prepared } from '../command/reply.ts'
import type { CommandReply, Request, ServicePendings, Context } from '../contract.ts'
import { isSessionCapable } from '../message/access.ts'
import { validateCaps, type EntityArgs, parseEntityChange } from './entity-args.ts'
import { differingCap } from './entity-match.ts'
import { newKeyType } from './key-type.ts'
import { generateEntityKey, keysOf } from './keys.ts'
import { withEntity } from './state.ts'

/** Runs `auth get-or-create[-key]`; `print` builds the reply from the entity. */
export const getOrCreate = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  args: EntityArgs,
  print: (entry: KeyEntry) => CommandReply,
): CommandUpdate => {
  const change = parseEntityChange(args)
  if (E.isLeft(change)) return change
  const { entity: name, capsPairs } = change.right
  const caps = validateCaps(context, capsPairs)
  if (E.isLeft(caps)) return caps
  const keyType = newKeyType(context, args.key_type)
  if (E.isLeft(keyType)) return keyType
  const auth = authOf(keysOf(context), name)
  if (auth !== undefined) {
    const mismatchedService =
      differingCap(auth.caps, caps.right) ?? unrequestedCap(request, auth.caps, caps.right)
    const text = `key for ${printEntityName(name)} exists but cap ${mismatchedService} does not match`
    return replied(
      request,
      mismatchedService === undefined ? print({ name, auth }) : failed(ERRNO.EINVAL, text),
    )
  }
  const entry = { name, auth: { key: generateEntityKey(context, name, keyType.right), caps: caps.right } }
  return prepared(request, { auth: withEntity(pendings.auth, entry) }, print(entry))
}

// Returns a service for which the entity has a capability that was not requested. A client without READ_KEYS may not get the key of such an
// entity.
const unrequestedCap = ({ session }: Request, existing: CapsMap, requested: CapsMap): string | undefined =>
  isSessionCapable(session, READ_KEYS)
    ? undefined
    : [...existing.keys()].find((service) => !requested.has(service))

const READ_KEYS = { service: 'auth', perms: 'rx' }
