/**
 * Shared code of the commands for an entity's pending key: a second key, which replaces the active key when it is first used.
 *
 * Source: ceph src/mon/AuthMonitor.cc prepare_command, "auth get-or-create-pending" and the like.
 * Differs (accepts): `auth clear-pending` and `auth commit-pending` work while keys of the preferred type may not be created. Ceph 20.2.4
 * refuses them then.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { EntityAuth, KeyEntry } from '#ceph/auth/entity-auth.ts'
import { authOf } from '#ceph/auth/key-server.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { CommandUpdate } from '../command/command.ts'
import { replied, failed, prepared } from '../command/reply.ts'
import type { CommandReply, Context, Request, ServicePendings } from '../contract.ts'
import { parseEntityArg } from './entity-args.ts'
import { keysOf } from './keys.ts'
import { withEntity } from './state.ts'

/** The reply, and the updated entity if the command changes it. */
interface PendingKeyUpdate {
  readonly auth?: EntityAuth
  readonly reply: CommandReply
}

/** Runs `decide` on the committed entry of `entity` and prepares the resulting change. Errors: ENOENT for an unknown entity. */
export const changePendingKey = (
  context: Context,
  { auth: pending }: Pick<ServicePendings, 'auth'>,
  request: Request,
  entity: string,
  decide: (entry: KeyEntry) => PendingKeyUpdate,
): CommandUpdate => {
  const parsedName = parseEntityArg(entity)
  if (E.isLeft(parsedName)) return parsedName
  const name = parsedName.right
  const existing = authOf(keysOf(context), name)
  if (existing === undefined)
    return replied(request, failed(ERRNO.ENOENT, `entity ${printEntityName(name)} does not exist`))
  const { auth, reply } = decide({ name, auth: existing })
  return auth === undefined
    ? replied(request, reply)
    : prepared(request, { auth: withEntity(pending, { name, auth }) }, reply)
}
