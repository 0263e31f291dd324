/**
 * Shared code of the cache tier commands. A cache tier is a pool that caches another pool.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_check_become_tier, _check_remove_tier.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { isPoolInUse } from '#ceph/map/fs-map/fs-map-query.ts'
import { CACHE_MODES, POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { CommandUpdate } from '#service/command/command.ts'
import { done, failed } from '#service/command/reply.ts'
import type { CommandReply, Request, ServicePendings, UpdateResult, Context } from '#service/contract.ts'
import { type NamedPool, lookUpPool } from '../pool/pool-name.ts'

/** Number of a cache mode; undefined for an unknown name. */
export const cacheModeNumber = (name: string): number | undefined => {
  const mode = (CACHE_MODES as readonly string[]).indexOf(name)
  return mode < 0 ? undefined : mode
}

/** Calls `run` with the pools called `names`, or replies with an error if a pool does not exist. */
export const withPools = (
  context: Context,
  request: Request,
  names: readonly string[],
  run: (...pools: readonly NamedPool[]) => UpdateResult,
): CommandUpdate => {
  const { map } = context.services.osdmap
  const namedPools: NamedPool[] = []
  for (const name of names) {
    const pool = lookUpPool(map, name)
    if (E.isLeft(pool)) return pool
    namedPools.push(pool.right)
  }
  return run(...namedPools)
}

/** The reply if `tier` cannot become, or already is, a tier of `base`; undefined otherwise. */
export const checkBecomeTier = (
  map: OsdMap,
  pendings: ServicePendings,
  base: NamedPool,
  tier: NamedPool,
): CommandReply | undefined => {
  const nameOf = (id: bigint): string => map.poolNames.get(id) ?? '<unknown>'
  const crimson = [tier, base].find(({ pool }) => (pool.flags & POOL_FLAG.CRIMSON) !== 0n)
  if (crimson !== undefined)
    return failed(
      ERRNO.EINVAL,
      `pool '${crimson.name}' is a crimson pool, tiering features are not supported`,
    )
  if (isPoolInUse(pendings.mdsmap.map, tier.id))
    return failed(ERRNO.EBUSY, `pool '${tier.name}' is in use by CephFS`)
  if (base.pool.tiers.has(tier.id)) return done(tierAddedText(base, tier))
  if (base.pool.tierOf >= 0n)
    return failed(
      ERRNO.EINVAL,
      `pool '${base.name}' is already a tier of '${nameOf(base.pool.tierOf)}', multiple tiers are not yet supported.`,
    )
  if (tier.pool.tiers.size > 0)
    return failed(
      ERRNO.EINVAL,
      `pool '${tier.name}' has following tier(s) already:` +
        `${[...tier.pool.tiers].map((id) => `'${nameOf(id)}',`).join('')} multiple tiers are not yet supported.`,
    )
  if (tier.pool.tierOf >= 0n)
    return failed(ERRNO.EINVAL, `tier pool '${tier.name}' is already a tier of '${nameOf(tier.pool.tierOf)}'`)
  // Differs (refuses): a pool cannot be made a cache tier of itself; Ceph allows it.
  if (base.id === tier.id) return failed(ERRNO.EINVAL, `pool '${tier.name}' cannot be a tier of itself`)
  return undefined
}

export const tierAddedText = (base: NamedPool, tier: NamedPool): string =>
  `pool '${tier.name}' is now (or already was) a tier of '${base.name}'`

const WRITEBACK = CACHE_MODES.indexOf('writeback')

/** The error reply if a file system needs the tier of `base` that is to be removed; otherwise undefined. */
export const checkRemoveTier = (
  pendings: ServicePendings,
  base: NamedPool,
  tier: NamedPool | undefined,
): CommandReply | undefined => {
  if (!isPoolInUse(pendings.mdsmap.map, base.id)) return undefined
  if (base.pool.type === POOL_TYPE.erasure && (base.pool.flags & POOL_FLAG.EC_OVERWRITES) === 0n)
    return failed(
      ERRNO.EBUSY,
      `pool '${base.name}' does not allow EC overwrites and is in use by CephFS via its tier`,
    )
  return tier?.pool.cacheMode === WRITEBACK
    ? failed(
        ERRNO.EBUSY,
        `pool '${base.name}' is in use by CephFS, and this tier is still in use as a writeback cache.  ` +
          'Change the cache mode and flush the cache before removing it',
      )
    : undefined
}

/** Number of objects in a pool, according to the manager. */
export const countObjects = (context: Context, pool: bigint): bigint =>
  context.services.mgrstat.digest.poolSums.get(Number(pool))?.stats.numObjects ?? 0n
