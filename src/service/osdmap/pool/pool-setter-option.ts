/**
 * Options of a pool. Only options that are set are stored: 0 removes a numeric option, and `unset` a string option or csum_type.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_pool_set.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { POOL_OPTIONS, type PoolOptionValue, csumTypeOfName } from '#ceph/map/osd-map/pool-option.ts'
import type { CommandReply } from '#service/contract.ts'
import { refuseInvalid, type PoolChange, type PoolVariableInput, refuse } from './pool-variable.ts'
import { PRIORITY_MAX } from './recovery-priority.ts'

/** Whether a pool variable is stored in the pool's `options`, rather than in a field or flag. */
export const isPoolOption = (name: string): boolean => POOL_OPTIONS.some(([option]) => option === name)

/** Sets or removes the option `input.name`. */
export const setPoolOption = (pool: Pool, input: PoolVariableInput): PoolChange => {
  const key = POOL_OPTIONS.findIndex(([name]) => name === input.name)
  const type = POOL_OPTIONS[key]?.[1]
  if (type === undefined) return refuseInvalid(`unrecognized variable '${input.name}'`)
  return E.flatMap((checked: PoolVariableInput) => storeOption(pool, key, type, checked))(
    checkOption(pool, input),
  )
}

type CheckedInput = E.Either<CommandReply, PoolVariableInput>

const COMPRESSION_MODES: ReadonlySet<string> = new Set(['force', 'aggressive', 'passive', 'none'])
const COMPRESSION_ALGORITHMS: ReadonlySet<string> = new Set(['none', 'snappy', 'zlib', 'zstd', 'lz4'])
const BIAS_MAX = 1000
// read_ratio is a percentage.
const READ_RATIO_MAX = 100

const checkOption = (pool: Pool, input: PoolVariableInput): CheckedInput => {
  const { name, text } = input
  const isUnset = text === 'unset'
  switch (name) {
    case 'compression_mode':
      return isUnset || COMPRESSION_MODES.has(text)
        ? E.right(input)
        : refuseInvalid(`unrecognized compression mode '${text}'`)
    case 'compression_algorithm':
      return isUnset || COMPRESSION_ALGORITHMS.has(text)
        ? E.right(input)
        : refuseInvalid(`unrecognized compression_algorithm '${text}'`)
    // Ceph refuses only `none`, which is the number 0, and accepts any other value.
    case 'fingerprint_algorithm':
    case 'dedup_chunk_algorithm':
      return text === 'none' ? refuseInvalid(`unrecognized fingerprint_algorithm '${text}'`) : E.right(input)
    case 'csum_type':
      return checkCsumType(input)
    case 'dedup_tier':
      return checkDedupTier(pool, input)
    default:
      return checkNumber(pool, input)
  }
}

const checkCsumType = (input: PoolVariableInput): CheckedInput => {
  const type = input.text === 'unset' ? 0 : csumTypeOfName(input.text)
  return type === undefined
    ? refuseInvalid(`unrecognized csum_type '${input.text}'`)
    : E.right({ ...input, integer: E.right(BigInt(type)) })
}

const checkDedupTier = (pool: Pool, input: PoolVariableInput): CheckedInput => {
  if (E.isRight(input.integer)) return refuseInvalid("expecting value 'pool name'")
  if (pool.type === POOL_TYPE.erasure)
    return refuse(ERRNO.ENOTSUP, `pool '${input.poolName}' is an ec pool, which cannot be a base tier`)
  const id = poolIdOfName(input.context.services.osdmap.map, input.text)
  return id === undefined
    ? refuse(ERRNO.ENOENT, `unrecognized pool '${input.text}'`)
    : E.right({ ...input, integer: E.right(id) })
}

// The type name that Ceph's parse error uses for each of these options; the other options are parsed later.
const NUMBER_KINDS: ReadonlyMap<string, string> = new Map([
  ['compression_max_blob_size', 'int'],
  ['compression_min_blob_size', 'int'],
  ['csum_max_block', 'int'],
  ['csum_min_block', 'int'],
  ['target_size_bytes', 'unit'],
  ['pg_num_min', 'int'],
  ['pg_num_max', 'int'],
  ['recovery_priority', 'int'],
  ['dedup_cdc_chunk_size', 'int'],
  ['read_ratio', 'int'],
])

const checkNumber = (pool: Pool, input: PoolVariableInput): CheckedInput => {
  const { name, text, integer, float } = input
  if (name === 'read_ratio' && pool.type !== POOL_TYPE.replicated) return refuse(ERRNO.EACCES, '')
  const kind = NUMBER_KINDS.get(name)
  if (kind !== undefined && E.isLeft(integer))
    return refuseInvalid(`error parsing ${kind} value '${text}': ${integer.left}`)
  const n = E.isRight(integer) ? Number(integer.right) : 0
  const f = E.isRight(float) ? float.right : 0
  if (name === 'read_ratio' && (n < 0 || n > READ_RATIO_MAX))
    return refuse(ERRNO.ERANGE, 'read_ratio must be between 0 and 100')
  const rangeError = checkRange(pool, input, n, f)
  if (rangeError !== undefined) return refuseInvalid(rangeError)
  return name === 'compression_required_ratio' && E.isLeft(float)
    ? refuseInvalid(`error parsing float value '${text}': ${float.left}`)
    : E.right(input)
}

const checkRange = (pool: Pool, input: PoolVariableInput, n: number, f: number): string | undefined => {
  const { name, text, context } = input
  switch (name) {
    case 'compression_required_ratio':
      return f < 0 || f > 1 ? `compression_required_ratio is out of range (0-1): '${text}'` : undefined
    case 'pg_num_min':
      return n > pool.pgNumTarget ? `specified pg_num_min ${n} > pg_num ${pool.pgNumTarget}` : undefined
    case 'pg_num_max':
      return n !== 0 && n < pool.pgNumTarget
        ? `specified pg_num_max ${n} < pg_num ${pool.pgNumTarget}`
        : undefined
    case 'recovery_priority':
      return Math.abs(n) > PRIORITY_MAX && !context.options.bool('debug_allow_any_pool_priority')
        ? `pool recovery_priority must be between ${-PRIORITY_MAX} and ${PRIORITY_MAX}`
        : undefined
    case 'pg_autoscale_bias':
      return f < 0 || f > BIAS_MAX ? `pg_autoscale_bias must be between 0 and ${BIAS_MAX}` : undefined
    case 'target_size_ratio':
      return f < 0 ? 'target_size_ratio cannot be negative' : undefined
    default:
      return undefined
  }
}

const storeOption = (
  pool: Pool,
  key: number,
  type: PoolOptionValue['type'],
  { text, integer, float }: PoolVariableInput,
): PoolChange => {
  const withValue = (value: PoolOptionValue | undefined): PoolChange =>
    E.right({
      ...pool,
      options: value === undefined ? withoutEntry(pool.options, key) : withEntry(pool.options, key, value),
    })
  switch (type) {
    case 'string':
      return withValue(text === 'unset' ? undefined : { type, value: text })
    case 'int':
      if (E.isLeft(integer)) return refuseInvalid(`error parsing integer value '${text}': ${integer.left}`)
      return withValue(integer.right === 0n ? undefined : { type, value: integer.right })
    case 'double':
      if (E.isLeft(float)) return refuseInvalid(`error parsing floating point value '${text}': ${float.left}`)
      return withValue(float.right === 0 ? undefined : { type, value: float.right })
  }
}
