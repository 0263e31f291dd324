/** `osd pool set`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_pool_set. */
import * as E from 'fp-ts/lib/Either.js'
import { poolOfPgKey } from '#ceph/codec/type/pg-key.ts'
import { isStretchPool, type Pool } from '#ceph/map/osd-map/pool.ts'
import { hasEcOptimizations, pgTempOfActing } from '#ceph/map/osd-map/shard-order.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { withInc, withPool } from '#service/osdmap/pending.ts'
import type { OsdmapPending } from '#service/osdmap/state.ts'
import { splitSiteWarning } from '#service/osdmap/stretch/peering-bucket.ts'
import { lookUpPool } from '../pool-name.ts'
import { POOL_SETTERS } from '../pool-setter.ts'
import { isPoolOption, setPoolOption } from '../pool-setter-option.ts'
import { refuseInvalid, releaseHasVariable, type PoolSetter, parseVariableValue } from '../pool-variable.ts'

// Differs (accepts): `nopgchange` keeps a pool from getting a new target, but the manager may finish a change of pg_num that has begun, as
// in Ceph 16. Ceph 20 also refuses `pg_num_actual`.
// Differs (accepts): `allow_ec_optimizations false` succeeds, without effect, before require_osd_release is tentacle.
export const poolSet = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool set name=pool,type=CephPoolname name=var,type=CephChoices,strings=size|min_size|pg_num|pgp_num|pgp_num_actual|crush_rule|hashpspool|nodelete|nopgchange|nosizechange|write_fadvise_dontneed|noscrub|nodeep-scrub|hit_set_type|hit_set_period|hit_set_count|hit_set_fpp|use_gmt_hitset|target_max_bytes|target_max_objects|cache_target_dirty_ratio|cache_target_dirty_high_ratio|cache_target_full_ratio|cache_min_flush_age|cache_min_evict_age|min_read_recency_for_promote|min_write_recency_for_promote|fast_read|hit_set_grade_decay_rate|hit_set_search_last_n|scrub_min_interval|scrub_max_interval|deep_scrub_interval|recovery_priority|recovery_op_priority|scrub_priority|compression_mode|compression_algorithm|compression_required_ratio|compression_max_blob_size|compression_min_blob_size|csum_type|csum_min_block|csum_max_block|allow_ec_overwrites|fingerprint_algorithm|pg_autoscale_mode|pg_autoscale_bias|pg_num_min|pg_num_max|target_size_bytes|target_size_ratio|dedup_tier|dedup_chunk_algorithm|dedup_cdc_chunk_size|eio@17|bulk|read_ratio@19|pct_update_delay@20|allow_ec_optimizations@20|set_pool_flags@21|unset_pool_flags@21 name=val,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'set pool parameter <var> to <val>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { pool: poolName, var: name, val: text, yes_i_really_mean_it: sure = false } = args
    const namedPool = lookUpPool(context.services.osdmap.map, poolName)
    if (E.isLeft(namedPool)) return namedPool
    const { id: poolId, pool } = namedPool.right
    const { epoch } = pendings.osdmap.inc
    const input = {
      context,
      poolId,
      poolName,
      name,
      text,
      sure,
      epoch,
      ...parseVariableValue(context.release, name, text),
    }
    const updatedPool = setterOf(name, context.release)(pool, input)
    if (E.isLeft(updatedPool)) return updatedPool
    // Setting pg_num to its current value proposes an epoch without changes.
    if (updatedPool.right === pool) return prepared(request, { osdmap: pendings.osdmap }, done())
    const pending =
      hasEcOptimizations(updatedPool.right) && !hasEcOptimizations(pool)
        ? withReorderedTemps(context, pendings.osdmap, poolId, updatedPool.right)
        : pendings.osdmap
    const osdmap = withPool(pending, poolId, { ...updatedPool.right, lastChange: epoch })
    const reply = successReply(poolId, name, text)
    const warning =
      name === 'crush_rule' && isStretchPool(pool)
        ? splitSiteWarning(context.services.osdmap.map.crush, updatedPool.right)
        : undefined
    return prepared(
      request,
      { osdmap },
      warning === undefined ? reply : done(`${reply.text}; warning: ${warning}`),
    )
  },
})

/** Reorders the pg_temp entries of a pool that gets `allow_ec_optimizations`, so that they still mean the same acting sets. */
const withReorderedTemps = (
  { services }: Context,
  pending: OsdmapPending,
  id: bigint,
  pool: Pool,
): OsdmapPending => {
  const newPgTemp = new Map(pending.inc.newPgTemp)
  for (const [pg, osds] of services.osdmap.map.pgTemp)
    if (poolOfPgKey(pg) === id) newPgTemp.set(pg, pgTempOfActing(pool, osds))
  return withInc(pending, { newPgTemp })
}

const setterOf = (name: string, release: number): PoolSetter => {
  const setter = POOL_SETTERS.get(name) ?? (isPoolOption(name) ? setPoolOption : undefined)
  return setter !== undefined && releaseHasVariable(release, name)
    ? setter
    : () => refuseInvalid(`unrecognized variable '${name}'`)
}

const successReply = (pool: bigint, name: string, text: string): CommandReply =>
  done(text === 'unset' ? `unset pool ${pool} ${name}` : `set pool ${pool} ${name} to ${text}`)
