/** `osd pool get`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import { jsonFloat, type Json, printGeneral } from '#base/json.ts'
import { ERRNO } from '#ceph/errno.ts'
import { autoscaleModeName, POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { POOL_OPTIONS, poolOptionKey, csumTypeName } from '#ceph/map/osd-map/pool-option.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted } from '#service/command/reply.ts'
import { lookUpPool } from '../pool-name.ts'
import { releaseHasVariable } from '../pool-variable.ts'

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

const integerVariable = (
  name: string,
  getValue: (pool: Pool) => number | bigint,
  only?: 'tier' | 'erasure',
): Variable => ({
  name,
  ...(only === undefined ? {} : { only }),
  show: (pool) => variableOutput(name, getValue(pool), getValue(pool).toString()),
})

const flagVariable = (name: string, bit: bigint, only?: 'erasure'): Variable => ({
  name,
  ...(only === undefined ? {} : { only }),
  show: (pool) => {
    const isSet = (pool.flags & bit) !== 0n
    return variableOutput(name, isSet, String(isSet))
  },
})

const MICRO = 1_000_000

const ratioVariable = (name: string, getValue: (pool: Pool) => number): Variable => ({
  name,
  only: 'tier',
  show: (pool) => {
    const micro = getValue(pool)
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

const optionVariable = (name: string): Variable => ({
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

// The variables, in the order in which `all` shows them. `lastVariables` has the rest, whose order depends on the release.
const VARIABLES: readonly Variable[] = [
  integerVariable('size', (p) => p.size),
  integerVariable('min_size', (p) => p.minSize),
  integerVariable('pg_num', (p) => p.pgNum),
  integerVariable('pgp_num', (p) => p.pgpNum),
  crushRule,
  flagVariable('hashpspool', POOL_FLAG.HASHPSPOOL),
  flagVariable('allow_ec_overwrites', POOL_FLAG.EC_OVERWRITES, 'erasure'),
  flagVariable('nodelete', POOL_FLAG.NODELETE),
  flagVariable('nopgchange', POOL_FLAG.NOPGCHANGE),
  flagVariable('nosizechange', POOL_FLAG.NOSIZECHANGE),
  flagVariable('write_fadvise_dontneed', POOL_FLAG.WRITE_FADVISE_DONTNEED),
  flagVariable('noscrub', POOL_FLAG.NOSCRUB),
  flagVariable('nodeep-scrub', POOL_FLAG.NODEEP_SCRUB),
  {
    name: 'hit_set_type',
    only: 'tier',
    show: ({ hitSetParams: { type } }) => variableOutput('hit_set_type', type, type),
  },
  integerVariable('hit_set_period', (p) => p.hitSetPeriodSec, 'tier'),
  integerVariable('hit_set_count', (p) => p.hitSetCount, 'tier'),
  hitSetFpp,
  {
    name: 'use_gmt_hitset',
    show: ({ useGmtHitset }) => variableOutput('use_gmt_hitset', useGmtHitset, useGmtHitset ? '1' : '0'),
  },
  integerVariable('target_max_objects', (p) => p.targetMaxObjects, 'tier'),
  integerVariable('target_max_bytes', (p) => p.targetMaxBytes, 'tier'),
  ratioVariable('cache_target_dirty_ratio', (p) => p.cacheTargetDirtyRatioMicro),
  ratioVariable('cache_target_dirty_high_ratio', (p) => p.cacheTargetDirtyHighRatioMicro),
  ratioVariable('cache_target_full_ratio', (p) => p.cacheTargetFullRatioMicro),
  integerVariable('cache_min_flush_age', (p) => p.cacheMinFlushAgeSec, 'tier'),
  integerVariable('cache_min_evict_age', (p) => p.cacheMinEvictAgeSec, 'tier'),
  {
    name: 'erasure_code_profile',
    only: 'erasure',
    show: ({ erasureCodeProfile: profile }) => variableOutput('erasure_code_profile', profile, profile),
  },
  integerVariable('min_read_recency_for_promote', (p) => p.minReadRecencyForPromote, 'tier'),
  integerVariable('min_write_recency_for_promote', (p) => p.minWriteRecencyForPromote, 'tier'),
  integerVariable('fast_read', (p) => Number(p.fastRead)),
  integerVariable('hit_set_grade_decay_rate', (p) => p.hitSetGradeDecayRate, 'tier'),
  integerVariable('hit_set_search_last_n', (p) => p.hitSetSearchLastN, 'tier'),
  optionVariable('scrub_min_interval'),
  optionVariable('scrub_max_interval'),
  optionVariable('deep_scrub_interval'),
  optionVariable('recovery_priority'),
  optionVariable('recovery_op_priority'),
  optionVariable('scrub_priority'),
  optionVariable('compression_mode'),
  optionVariable('compression_algorithm'),
  optionVariable('compression_required_ratio'),
  optionVariable('compression_max_blob_size'),
  optionVariable('compression_min_blob_size'),
  optionVariable('csum_type'),
  optionVariable('csum_max_block'),
  optionVariable('csum_min_block'),
  optionVariable('fingerprint_algorithm'),
  {
    name: 'pg_autoscale_mode',
    show: (pool) => {
      const mode = autoscaleModeName(pool.pgAutoscaleMode)
      return variableOutput('pg_autoscale_mode', mode, mode)
    },
  },
  optionVariable('pg_num_min'),
  optionVariable('target_size_bytes'),
  optionVariable('target_size_ratio'),
  optionVariable('pg_autoscale_bias'),
  optionVariable('dedup_tier'),
  optionVariable('dedup_chunk_algorithm'),
  optionVariable('dedup_cdc_chunk_size'),
]

const supportsOmap: Variable = {
  name: 'supports_omap',
  show: ({ type, flags }) => {
    const isSupported = type === POOL_TYPE.replicated || (flags & POOL_FLAG.SUPPORTS_OMAP) !== 0n
    return variableOutput('supports_omap', isSupported, String(isSupported))
  },
}

/** The variables that `all` shows after VARIABLES. Release 16 prints them in a different order than later releases. */
const lastVariables = (release: number): readonly Variable[] => {
  const [bulk, pgNumMax] = [flagVariable('bulk', POOL_FLAG.BULK), optionVariable('pg_num_max')]
  return release < SINCE.poolEioFlag
    ? [pgNumMax, bulk]
    : [
        flagVariable('eio', POOL_FLAG.EIO),
        bulk,
        pgNumMax,
        { ...optionVariable('read_ratio'), only: 'replicated' },
        flagVariable('allow_ec_optimizations', POOL_FLAG.EC_OPTIMIZATIONS, 'erasure'),
        integerVariable('ec_data_shard_count', (p) => p.dataShardCount ?? 0, 'erasure'),
        integerVariable('ec_coding_shard_count', (p) => p.codingShardCount ?? 0, 'erasure'),
        supportsOmap,
      ]
}

const isOption = (name: string): boolean => POOL_OPTIONS.some(([option]) => option === name)

const appliesToPool = (variable: Variable, pool: Pool): boolean =>
  variable.only === undefined ||
  (variable.only === 'tier' ? pool.tierOf >= 0n : pool.type === POOL_TYPE[variable.only])

export const poolGet = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool get name=pool,type=CephPoolname name=var,type=CephChoices,strings=size|min_size|pg_num|pgp_num|crush_rule|hashpspool|nodelete|nopgchange|nosizechange|write_fadvise_dontneed|noscrub|nodeep-scrub|hit_set_type|hit_set_period|hit_set_count|hit_set_fpp|use_gmt_hitset|target_max_objects|target_max_bytes|cache_target_dirty_ratio|cache_target_dirty_high_ratio|cache_target_full_ratio|cache_min_flush_age|cache_min_evict_age|erasure_code_profile|min_read_recency_for_promote|all|min_write_recency_for_promote|fast_read|hit_set_grade_decay_rate|hit_set_search_last_n|scrub_min_interval|scrub_max_interval|deep_scrub_interval|recovery_priority|recovery_op_priority|scrub_priority|compression_mode|compression_algorithm|compression_required_ratio|compression_max_blob_size|compression_min_blob_size|csum_type|csum_min_block|csum_max_block|allow_ec_overwrites|fingerprint_algorithm|pg_autoscale_mode|pg_autoscale_bias|pg_num_min|pg_num_max|target_size_bytes|target_size_ratio|dedup_tier|dedup_chunk_algorithm|dedup_cdc_chunk_size|eio@17|bulk|read_ratio@19|pct_update_delay@20|allow_ec_optimizations@20|ec_data_shard_count@21|ec_coding_shard_count@21|supports_omap@21',
  help: 'get pool parameter <var>',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const { pool: poolName, var: name } = command.args
    const { map } = context.services.osdmap
    const namedPool = lookUpPool(map, poolName)
    if (E.isLeft(namedPool)) return namedPool.left
    const { id, pool } = namedPool.right
    const variables = [...VARIABLES, ...lastVariables(context.release)].filter((v) =>
      releaseHasVariable(context.release, v.name),
    )
    const selected =
      name === 'all'
        ? variables.filter((v) => appliesToPool(v, pool))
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
  if (!appliesToPool(variable, pool))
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
