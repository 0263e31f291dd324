/** `osd pool get`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import { jsonFloat, type Json, printGeneral } from '../../../../base/json.ts'
import { autoscaleModeName, POOL_FLAG, POOL_TYPE } from '../../../../map/osd-map/constant.ts'
import type { OsdMap } from '../../../../map/osd-map/osd-map.ts'
import type { Pool } from '../../../../map/osd-map/pool.ts'
import { POOL_OPTIONS, poolOptionKey, csumTypeName } from '../../../../map/osd-map/pool-option.ts'
import { serviceCommand } from '../../../command.ts'
import { ERRNO } from '../../../errno.ts'
import { failed, formatted } from '../../../reply.ts'
import { poolNamed } from '../pool-name.ts'
import { isVariableOf } from '../pool-variable.ts'

/** The output for one pool variable: its JSON fields and its lines of plain text. */
interface VariableOutput {
  readonly json: readonly (readonly [string, Json])[]
  readonly plain: readonly string[]
}

interface Variable {
  readonly name: string
  /** If set, the variable applies only to this kind of pool. */
  readonly only?: 'tier' | 'erasure' | 'replicated'
  readonly show: (pool: Pool, map: OsdMap) => VariableOutput
}

const variableOutput = (name: string, json: Json, plain: string): VariableOutput => ({
  json: [[name, json]],
  plain: [`${name}: ${plain}`],
})

const integer = (name: string, of: (pool: Pool) => number | bigint, only?: 'tier' | 'erasure'): Variable => ({
  name,
  ...(only === undefined ? {} : { only }),
  show: (pool) => variableOutput(name, of(pool), of(pool).toString()),
})

const flag = (name: string, bit: bigint, only?: 'erasure'): Variable => ({
  name,
  ...(only === undefined ? {} : { only }),
  show: (pool) => {
    const isSet = (pool.flags & bit) !== 0n
    return variableOutput(name, isSet, String(isSet))
  },
})

const MICRO = 1_000_000

const ratio = (name: string, of: (pool: Pool) => number): Variable => ({
  name,
  only: 'tier',
  show: (pool) => {
    const micro = of(pool)
    const value = Math.fround(Math.fround(micro) / MICRO)
    return {
      json: [
        [`${name}_micro`, micro],
        [name, jsonFloat(value)],
      ],
      plain: [`${name}: ${printGeneral(value)}`],
    }
  },
})

const option = (name: string): Variable => ({
  name,
  show: (pool) => {
    const value = pool.options.get(poolOptionKey(name) ?? -1)
    if (value === undefined) return { json: [], plain: [] }
    if (name === 'csum_type') {
      const type = csumTypeName(Number(value.value))
      return variableOutput(name, type, type)
    }
    return value.type === 'double'
      ? variableOutput(name, jsonFloat(value.value), printGeneral(value.value))
      : variableOutput(name, value.value, value.value.toString())
  },
})

const crushRule: Variable = {
  name: 'crush_rule',
  show: (pool, map) => {
    const rule = map.crush.ruleNames.get(pool.crushRule) ?? pool.crushRule.toString()
    return variableOutput('crush_rule', rule, rule)
  },
}

const hitSetFpp: Variable = {
  name: 'hit_set_fpp',
  only: 'tier',
  show: (pool) => {
    if (pool.hitSetParams.type !== 'bloom') return { json: [], plain: [] }
    const fpp = pool.hitSetParams.fppMicro / MICRO
    return variableOutput('hit_set_fpp', jsonFloat(fpp), printGeneral(fpp))
  },
}

// The variables, in the order in which `all` shows them. Options follow in the order of their keys; the newest options and the flag
// bulk come between and after them.
const VARIABLES: readonly Variable[] = [
  integer('size', (p) => p.size),
  integer('min_size', (p) => p.minSize),
  integer('pg_num', (p) => p.pgNum),
  integer('pgp_num', (p) => p.pgpNum),
  crushRule,
  flag('hashpspool', POOL_FLAG.HASHPSPOOL),
  flag('allow_ec_overwrites', POOL_FLAG.EC_OVERWRITES, 'erasure'),
  flag('allow_ec_optimizations', POOL_FLAG.EC_OPTIMIZATIONS, 'erasure'),
  flag('nodelete', POOL_FLAG.NODELETE),
  flag('nopgchange', POOL_FLAG.NOPGCHANGE),
  flag('nosizechange', POOL_FLAG.NOSIZECHANGE),
  flag('write_fadvise_dontneed', POOL_FLAG.WRITE_FADVISE_DONTNEED),
  flag('noscrub', POOL_FLAG.NOSCRUB),
  flag('nodeep-scrub', POOL_FLAG.NODEEP_SCRUB),
  {
    name: 'hit_set_type',
    only: 'tier',
    show: ({ hitSetParams: { type } }) => variableOutput('hit_set_type', type, type),
  },
  integer('hit_set_period', (p) => p.hitSetPeriodSec, 'tier'),
  integer('hit_set_count', (p) => p.hitSetCount, 'tier'),
  hitSetFpp,
  {
    name: 'use_gmt_hitset',
    show: ({ useGmtHitset }) => variableOutput('use_gmt_hitset', useGmtHitset, useGmtHitset ? '1' : '0'),
  },
  integer('target_max_objects', (p) => p.targetMaxObjects, 'tier'),
  integer('target_max_bytes', (p) => p.targetMaxBytes, 'tier'),
  ratio('cache_target_dirty_ratio', (p) => p.cacheTargetDirtyRatioMicro),
  ratio('cache_target_dirty_high_ratio', (p) => p.cacheTargetDirtyHighRatioMicro),
  ratio('cache_target_full_ratio', (p) => p.cacheTargetFullRatioMicro),
  integer('cache_min_flush_age', (p) => p.cacheMinFlushAgeSec, 'tier'),
  integer('cache_min_evict_age', (p) => p.cacheMinEvictAgeSec, 'tier'),
  {
    name: 'erasure_code_profile',
    only: 'erasure',
    show: ({ erasureCodeProfile: profile }) => variableOutput('erasure_code_profile', profile, profile),
  },
  integer('min_read_recency_for_promote', (p) => p.minReadRecencyForPromote, 'tier'),
  integer('min_write_recency_for_promote', (p) => p.minWriteRecencyForPromote, 'tier'),
  integer('fast_read', (p) => Number(p.fastRead)),
  integer('hit_set_grade_decay_rate', (p) => p.hitSetGradeDecayRate, 'tier'),
  integer('hit_set_search_last_n', (p) => p.hitSetSearchLastN, 'tier'),
  option('scrub_min_interval'),
  option('scrub_max_interval'),
  option('deep_scrub_interval'),
  option('recovery_priority'),
  option('recovery_op_priority'),
  option('scrub_priority'),
  option('compression_mode'),
  option('compression_algorithm'),
  option('compression_required_ratio'),
  option('compression_max_blob_size'),
  option('compression_min_blob_size'),
  option('csum_type'),
  option('csum_max_block'),
  option('csum_min_block'),
  option('fingerprint_algorithm'),
  {
    name: 'pg_autoscale_mode',
    show: (pool) => {
      const mode = autoscaleModeName(pool.pgAutoscaleMode)
      return variableOutput('pg_autoscale_mode', mode, mode)
    },
  },
  option('pg_num_min'),
  option('target_size_bytes'),
  option('target_size_ratio'),
  option('pg_autoscale_bias'),
  option('dedup_tier'),
  option('dedup_chunk_algorithm'),
  option('dedup_cdc_chunk_size'),
  option('pg_num_max'),
  flag('eio', POOL_FLAG.EIO),
  flag('bulk', POOL_FLAG.BULK),
  { ...option('read_ratio'), only: 'replicated' },
]

const isOption = (name: string): boolean => POOL_OPTIONS.some(([option]) => option === name)

const applies = (variable: Variable, pool: Pool): boolean =>
  variable.only === undefined ||
  (variable.only === 'tier' ? pool.tierOf >= 0n : pool.type === POOL_TYPE[variable.only])

export const poolGet = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool get name=pool,type=CephPoolname name=var,type=CephChoices,strings=size|min_size|pg_num|pgp_num|crush_rule|hashpspool|nodelete|nopgchange|nosizechange|write_fadvise_dontneed|noscrub|nodeep-scrub|hit_set_type|hit_set_period|hit_set_count|hit_set_fpp|use_gmt_hitset|target_max_objects|target_max_bytes|cache_target_dirty_ratio|cache_target_dirty_high_ratio|cache_target_full_ratio|cache_min_flush_age|cache_min_evict_age|erasure_code_profile|min_read_recency_for_promote|all|min_write_recency_for_promote|fast_read|hit_set_grade_decay_rate|hit_set_search_last_n|scrub_min_interval|scrub_max_interval|deep_scrub_interval|recovery_priority|recovery_op_priority|scrub_priority|compression_mode|compression_algorithm|compression_required_ratio|compression_max_blob_size|compression_min_blob_size|csum_type|csum_min_block|csum_max_block|allow_ec_overwrites|fingerprint_algorithm|pg_autoscale_mode|pg_autoscale_bias|pg_num_min|pg_num_max|target_size_bytes|target_size_ratio|dedup_tier|dedup_chunk_algorithm|dedup_cdc_chunk_size|eio@17|bulk|read_ratio@20|pct_update_delay@20|allow_ec_optimizations@20',
  help: 'get pool parameter <var>',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const { pool: poolName, var: name } = command.args
    const { map } = context.committed.osdmap
    const named = poolNamed(map, poolName)
    if (E.isLeft(named)) return named.left
    const { id, pool } = named.right
    const variables = VARIABLES.filter((v) => isVariableOf(context.release, v.name))
    const selected =
      name === 'all'
        ? variables.filter((v) => applies(v, pool))
        : selectVariable(variables, poolName, pool, name)
    if ('code' in selected) return selected
    const parts = selected.map((variable) => variable.show(pool, map))
    return formatted(
      command,
      () => new Map<string, Json>([['pool', poolName], ['pool_id', id], ...parts.flatMap((p) => p.json)]),
      () => parts.flatMap((p) => p.plain.map((line) => `${line}\n`)).join(''),
    )
  },
})

const selectVariable = (
  variables: readonly Variable[],
  poolName: string,
  pool: Pool,
  name: string,
): readonly Variable[] | ReturnType<typeof failed> => {
  const variable = variables.find((v) => v.name === name)
  if (variable === undefined) return failed(ERRNO.EINVAL, `pool '${poolName}': invalid variable: '${name}'`)
  if (!applies(variable, pool))
    return failed(
      ERRNO.EACCES,
      `pool '${poolName}' is not a ${variable.only ?? ''} pool: variable not applicable`,
    )
  if (isOption(name) && pool.options.get(poolOptionKey(name) ?? -1) === undefined)
    return failed(ERRNO.ENOENT, `option '${name}' is not set on pool '${poolName}'`)
  if (name === 'hit_set_fpp' && pool.hitSetParams.type !== 'bloom')
    return failed(ERRNO.EINVAL, 'hit set is not of type Bloom; invalid to get a false positive rate!')
  return [variable]
}
