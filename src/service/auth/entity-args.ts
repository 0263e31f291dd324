/**
 * Arguments that `auth` commands share: an entity, and capabilities in pairs.
 *
 * Source: ceph src/mon/AuthMonitor.cc preprocess_command, prepare_command.
 * Differs (output): if an `auth` command has two capabilities for one service, both are validated and the last is stored, which is the one
 * that the caller's own capability was checked against. Ceph 20 validates and stores the first.
 */
import * as E from 'fp-ts/lib/Either.js'
import { capsSyntaxError } from '#ceph/auth/cap/caps-syntax.ts'
import type { CapsMap } from '#ceph/auth/entity-auth.ts'
import { type EntityName, parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '../command/reply.ts'
import type { CommandReply, Context, Output } from '../contract.ts'
import { capsOfPairs } from './keys.ts'

/** Parses the entity name `text` and passes it to `run`, which receives undefined if the command specifies no entity. */
export const queryEntity = (text: string, run: (entity: EntityName | undefined) => Output): Output => {
  if (text === '') return run(undefined)
  const entity = parseEntityName(text)
  return entity === undefined ? failed(ERRNO.EINVAL, `invalid entity_auth ${text}`) : run(entity)
}

interface EntityChange {
  readonly entity: EntityName
  readonly capsPairs: readonly string[]
}

/** The arguments of a command that grants capabilities to an entity. */
export interface EntityArgs {
  readonly entity: string
  readonly caps: readonly string[]
  /** The type of a key that the command creates. */
  readonly key_type?: string | undefined
}

/** Parses the entity name and checks that the capabilities come in pairs. The capabilities themselves are not validated. */
export const parseEntityChange = ({
  entity: text,
  caps: capsPairs,
}: EntityArgs): E.Either<CommandReply, EntityChange> =>
  capsPairs.length % 2 === 0
    ? E.map((entity: EntityName) => ({ entity, capsPairs }))(parseEntityArg(text))
    : E.left(failed(ERRNO.EINVAL, 'bad capabilities request; odd number of arguments'))

/**
 * Parses the name of the entity that a command changes.
 *
 * Differs (refuses): `fs authorize` refuses an empty entity name with EINVAL.
 */
export const parseEntityArg = (text: string): E.Either<CommandReply, EntityName> => {
  const entity = parseEntityName(text)
  return entity === undefined
    ? E.left(failed(ERRNO.EINVAL, text === '' ? '' : 'bad entity name'))
    : E.right(entity)
}

/** Validates and encodes the capabilities in `pairs`; returns the error for the first invalid capability. */
export const validateCaps = (context: Context, pairs: readonly string[]): E.Either<CommandReply, CapsMap> => {
  const validatesAll = context.options.bool('mon_auth_validate_all_caps')
  for (let i = 0; i + 1 < pairs.length; i += 2) {
    const problem = capsSyntaxError(
      pairs[i] ?? '',
      pairs[i + 1] ?? '',
      validatesAll,
      context.release >= SINCE.combinedMdsCaps,
      context.release,
    )
    if (problem !== undefined) return E.left(failed(ERRNO.EINVAL, problem))
  }
  return E.right(capsOfPairs(pairs))
}
