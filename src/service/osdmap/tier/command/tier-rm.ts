/** `osd tier remove`, `osd tier rm`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { NO_HIT_SET } from '#ceph/map/osd-map/hit-set-params.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { checkRemoveTier, withPools } from '../tier.ts'

export const tierRm = serviceCommand({
  service: 'osdmap',
  signature: 'osd tier rm name=pool,type=CephPoolname name=tierpool,type=CephPoolname',
  help: 'remove the tier <tierpool> (the second one) from base pool <pool> (the first one)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool, tierpool } }) =>
    withPools(context, request, [pool, tierpool], (base, tier) => {
      const refusal = checkRemoveTier(pendings, base, tier)
      if (refusal !== undefined) return replied(request, refusal)
      const text = `pool '${tier.name}' is now (or already was) not a tier of '${base.name}'`
      if (!base.pool.tiers.has(tier.id)) return replied(request, done(text))
      if (base.pool.readTier === tier.id)
        return replied(
          request,
          failed(
            ERRNO.EBUSY,
            `tier pool '${tier.name}' is the overlay for '${base.name}'; please remove-overlay first`,
          ),
        )
      const { osdmap } = pendings
      const tiers = new Set([...base.pool.tiers].filter((id) => id !== tier.id))
      const nextPending = withPool(
        withPool(osdmap, base.id, { ...base.pool, tiers }),
        tier.id,
        withoutTier(tier.pool),
      )
      return prepared(request, { osdmap: nextPending }, done(text))
    }),
})

export const tierRemove = {
  ...tierRm,
  signature: 'osd tier remove name=pool,type=CephPoolname name=tierpool,type=CephPoolname',
  help: 'remove the tier <tierpool> (the second one) from base pool <pool> (the first one)',
  flags: COMMAND_FLAG.deprecated,
}

/** The pool without its tier settings. Source: ceph src/osd/osd_types.h pg_pool_t::clear_tier. */
const withoutTier = (pool: Pool): Pool => ({
  ...pool,
  tierOf: -1n,
  readTier: -1n,
  writeTier: -1n,
  flags: pool.cacheMode === 0 ? pool.flags : pool.flags | POOL_FLAG.INCOMPLETE_CLONES,
  cacheMode: 0,
  targetMaxBytes: 0n,
  targetMaxObjects: 0n,
  cacheTargetDirtyRatioMicro: 0,
  cacheTargetDirtyHighRatioMicro: 0,
  cacheTargetFullRatioMicro: 0,
  hitSetParams: NO_HIT_SET,
  hitSetPeriodSec: 0,
  hitSetCount: 0,
  hitSetGradeDecayRate: 0,
  hitSetSearchLastN: 0,
})
