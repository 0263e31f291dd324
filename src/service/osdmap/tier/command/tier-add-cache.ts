/**
 * `osd tier add-cache`: adds a tier and sets its mode, overlay and size.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import { ERRNO } from '#ceph/errno.ts'
import { type Pool, withOpsResent } from '#ceph/map/osd-map/pool.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { hitSetParams } from '../pool-setter-tier.ts'
import { checkBecomeTier, cacheModeNumber, countObjects, withPools } from '../tier.ts'

export const tierAddCache = serviceCommand({
  service: 'osdmap',
  signature:
    'osd tier add-cache name=pool,type=CephPoolname name=tierpool,type=CephPoolname name=size,type=CephInt,range=0',
  help: 'add a cache <tierpool> (the second one) of size <size> to existing pool <pool> (the first one)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool, tierpool, size } }) =>
    withPools(context, request, [pool, tierpool], (base, tier) => {
      const { options } = context
      const earlyReply = checkBecomeTier(context.services.osdmap.map, pendings, base, tier)
      if (earlyReply !== undefined) return replied(request, earlyReply)
      if (countObjects(context, tier.id) !== 0n)
        return replied(request, failed(ERRNO.ENOTEMPTY, `tier pool '${tier.name}' is not empty`))
      const modeName = options.string('osd_tier_default_cache_mode')
      const mode = cacheModeNumber(modeName)
      if (mode === undefined)
        return replied(
          request,
          failed(ERRNO.EINVAL, `osd tier cache default mode '${modeName}' is not a valid cache mode`),
        )
      const hitSet = defaultHitSet(context)
      if (hitSet === undefined)
        return replied(
          request,
          failed(
            ERRNO.EINVAL,
            `osd tier cache default hit set type '${options.string('osd_tier_default_cache_hit_set_type')}' ` +
              'is not a known type',
          ),
        )
      const { osdmap } = pendings
      const { epoch } = osdmap.inc
      const withBase = withPool(osdmap, base.id, {
        ...withOpsResent(base.pool, epoch),
        tiers: new Set([...base.pool.tiers, tier.id]),
        readTier: tier.id,
        writeTier: tier.id,
        snapEpoch: epoch,
      })
      const nextPending = withPool(withBase, tier.id, {
        ...withOpsResent(tier.pool, epoch),
        ...cacheDefaults(context),
        tierOf: base.id,
        cacheMode: mode,
        hitSetParams: hitSet,
        // Only Ceph's own client refuses a negative size; Ceph's monitor reads -1 as the largest number.
        targetMaxBytes: BigInt.asUintN(64, BigInt(size)),
      })
      const text = `pool '${tier.name}' is now (or already was) a cache tier of '${base.name}'`
      return prepared(request, { osdmap: nextPending }, done(text))
    }),
})

const defaultHitSet = ({ options }: Context): Pool['hitSetParams'] | undefined => {
  const type = options.string('osd_tier_default_cache_hit_set_type')
  return type === 'none' ? undefined : hitSetParams(type, options.float('osd_pool_default_hit_set_bloom_fpp'))
}

const cacheDefaults = ({ options }: Context): Partial<Pool> => {
  const defaultOf = (name: string): number => options.int(`osd_tier_default_cache_${name}`)
  return {
    hitSetCount: defaultOf('hit_set_count'),
    hitSetPeriodSec: defaultOf('hit_set_period'),
    minReadRecencyForPromote: defaultOf('min_read_recency_for_promote'),
    minWriteRecencyForPromote: defaultOf('min_write_recency_for_promote'),
    hitSetGradeDecayRate: defaultOf('hit_set_grade_decay_rate'),
    hitSetSearchLastN: defaultOf('hit_set_search_last_n'),
  }
}
