/** Shared code for setting pool variables. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { parseFloatValue, parseInteger, parseSi, parseSize } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'

/** The value given for a pool variable, parsed as each of the types that variables have. */
export interface PoolVariableInput {
  readonly context: Context
  readonly poolId: bigint
  readonly poolName: string
  readonly name: string
  readonly text: string
  /** Whether --yes-i-really-mean-it was given. */
  readonly sure: boolean
  /** The epoch in which the change takes effect. */
  readonly epoch: number
  readonly integer: E.Either<string, bigint>
  readonly float: E.Either<string, number>
}

const VARIABLES_SINCE: ReadonlyMap<string, number> = new Map([
  ['eio', SINCE.poolEioFlag],
  ['read_ratio', SINCE.readRatio],
  ['pct_update_delay', RELEASE.tentacle],
  ['allow_ec_optimizations', RELEASE.tentacle],
  ...[
    'ec_data_shard_count',
    'ec_coding_shard_count',
    'supports_omap',
    'set_pool_flags',
    'unset_pool_flags',
  ].map((name) => [name, SINCE.poolShardFields] as const),
])

/** Whether pools have a variable of this name in a release. */
export const releaseHasVariable = (release: number, name: string): boolean =>
  release >= (VARIABLES_SINCE.get(name) ?? 0)

export type PoolChange = E.Either<CommandReply, Pool>

/** Sets the variable in a pool, or returns the error reply. */
export type PoolSetter = (pool: Pool, input: PoolVariableInput) => PoolChange

const SI_VARIABLES: ReadonlySet<string> = new Set(['target_max_objects'])
const IEC_VARIABLES: ReadonlySet<string> = new Set([
  'target_max_bytes',
  'target_size_bytes',
  'compression_max_blob_size',
  'compression_min_blob_size',
  'csum_max_block',
  'csum_min_block',
])

/** Parses a variable's value as an integer and as a float. Counts and sizes may have a unit or be negative, and are integers only. */
export const parseVariableValue = (
  release: number,
  name: string,
  text: string,
): Pick<PoolVariableInput, 'integer' | 'float'> =>
  SI_VARIABLES.has(name)
    ? { integer: parseSi(text, true), float: E.right(0) }
    : IEC_VARIABLES.has(name)
      ? { integer: parseSize(text, true, release >= SINCE.longSizeUnits), float: E.right(0) }
      : { integer: parseInteger(text), float: parseFloatValue(text) }

export const refuse = (
  errno: (typeof ERRNO)[keyof typeof ERRNO],
  text: string,
): E.Either<CommandReply, never> => E.left(failed(errno, text))

export const refuseInvalid = (text: string): E.Either<CommandReply, never> => refuse(ERRNO.EINVAL, text)

/** Calls `run` with the integer; `kind` is the type name in Ceph's parse error. */
export const withInteger = (
  { text, integer }: Pick<PoolVariableInput, 'text' | 'integer'>,
  run: (n: number) => PoolChange,
  kind = 'integer',
): PoolChange =>
  E.isLeft(integer)
    ? refuseInvalid(`error parsing ${kind} value '${text}': ${integer.left}`)
    : run(Number(integer.right))

/** Calls `run` with true or false, which may be written as 1 or 0. */
export const withBool = (
  { text, integer }: PoolVariableInput,
  run: (isSet: boolean) => PoolChange,
): PoolChange => {
  const n = E.isRight(integer) ? integer.right : undefined
  if (text === 'true' || n === 1n) return run(true)
  if (text === 'false' || n === 0n) return run(false)
  return refuseInvalid("expecting value 'true', 'false', '0', or '1'")
}
