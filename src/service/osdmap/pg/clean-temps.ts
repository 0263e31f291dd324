/**
 * Automatic changes to pg_temp and primary_temp in each epoch: mappings that are no longer needed are removed, and OSDs that come
 * back up are taken out of the remaining pg_temp mappings.
 *
 * Differs (safe): enabling `allow_ec_optimizations` removes a pg_temp with fewer OSDs than the pool has shards. Ceph's monitor crashes.
 * Source: ceph src/osd/OSDMap.cc OSDMap::clean_temps; src/mon/OSDMonitor.cc OSDMonitor::prime_pg_temp.
 */
import { sameNumbers } from '#base/ordered.ts'
import type { Work } from '#base/work.ts'
import { type PgKey, pgOfKey, poolOfPgKey } from '#ceph/codec/type/pg-key.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { PRIMARY_AFFINITY_DEFAULT } from '#ceph/map/osd-map/constant.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import { osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { mappedOsds, placementOf, type Placement } from '#ceph/map/osd-map/placement.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import {
  actingOfPgTemp,
  hasEcOptimizations,
  mayBePrimary,
  pgTempOfActing,
} from '#ceph/map/osd-map/shard-order.ts'

type TempMappingAction = 'keep' | 'clear' | 'forget'

// Decides how to remove a redundant mapping: a committed mapping is cleared, and a new mapping is dropped from the incremental.
const actionForRedundant = (isCommitted: boolean): TempMappingAction => (isCommitted ? 'clear' : 'forget')

// Without primary affinities, the default primary is the first OSD that CRUSH chooses, even while it is down.
// Source: ceph OSDMap::pg_to_raw_up.
const defaultPrimaryOf = (map: OsdMap, pg: PgKey, { up, upPrimary }: Placement): number | undefined =>
  up.some((id) => (map.osds[id]?.primaryAffinity ?? PRIMARY_AFFINITY_DEFAULT) !== PRIMARY_AFFINITY_DEFAULT)
    ? upPrimary
    : mappedOsds(map, pg).mapped.find((id) => id !== CRUSH_ITEM_NONE)

// With allow_ec_optimizations, a pg_temp equal to the up set replaces a default primary that is down or whose shard cannot be primary.
const needsOtherPrimary = (map: OsdMap, pg: PgKey, pool: Pool, placement: Placement): boolean => {
  if (!hasEcOptimizations(pool)) return false
  const shard = placement.up.indexOf(defaultPrimaryOf(map, pg, placement) ?? NO_PRIMARY)
  return shard < 0 || !mayBePrimary(pool, shard)
}

const validatePgTemp = (old: OsdMap, next: OsdMap, pg: PgKey, osds: readonly number[]): TempMappingAction => {
  const pool = next.pools.get(poolOfPgKey(pg))

  if (pool === undefined || pgOfKey(pg).seed >= pool.pgNum || !osds.some((osd) => osdIsUp(next, osd)))
    return 'clear'
  const placement = placementOf(next, pg)
  const fits = hasEcOptimizations(pool) ? osds.length === pool.size : osds.length <= pool.size
  const isNeeded =
    !sameNumbers(placement.up, actingOfPgTemp(pool, osds)) || needsOtherPrimary(next, pg, pool, placement)
  return fits && isNeeded ? 'keep' : actionForRedundant(old.pgTemp.has(pg))
}

const validatePrimaryTemp = (old: OsdMap, next: OsdMap, pg: PgKey, osd: number): TempMappingAction => {
  if (!osdIsUp(next, osd)) return 'clear'
  const placement = placementOf(next, pg)
  return defaultPrimaryOf(next, pg, placement) === placement.actingPrimary
    ? actionForRedundant(old.primaryTemp.has(pg))
    : 'keep'
}

function* correctMappings<V>(
  changes: ReadonlyMap<PgKey, V>,
  next: ReadonlyMap<PgKey, V>,
  removalValue: V,
  validate: (pg: PgKey, value: V) => TempMappingAction,
): Work<ReadonlyMap<PgKey, V>> {
  let result: Map<PgKey, V> | undefined
  for (const [pg, value] of next) {
    const verdict = validate(pg, value)
    if (verdict !== 'keep') result ??= new Map(changes)
    if (verdict === 'clear') result?.set(pg, removalValue)
    if (verdict === 'forget') result?.delete(pg)
    yield 1
  }
  return result ?? changes
}

const NO_OSDS: readonly number[] = []
const NO_PRIMARY = -1

/** `inc`, which turns `old` into `next`, changed to neither add nor keep temporary mappings that are not needed. */
export function* withCleanTemps(old: OsdMap, next: OsdMap, inc: Incremental): Work<Incremental> {
  return {
    ...inc,
    newPgTemp: yield* correctMappings(inc.newPgTemp, next.pgTemp, NO_OSDS, (pg, osds) =>
      validatePgTemp(old, next, pg, osds),
    ),
    newPrimaryTemp: yield* correctMappings(inc.newPrimaryTemp, next.primaryTemp, NO_PRIMARY, (pg, osd) =>
      validatePrimaryTemp(old, next, pg, osd),
    ),
  }
}

/** The new pg_temp of `pg`, given that an OSD of its old pg_temp is up again in `next`; undefined to leave it unchanged. */
const primePgTemp = (old: OsdMap, next: OsdMap, pg: PgKey): readonly number[] | undefined => {
  const oldActing = placementOf(old, pg).acting
  const pool = next.pools.get(poolOfPgKey(pg))
  // A PG that had fewer than min_size OSDs needs the OSD that comes back.
  if (pool === undefined || oldActing.filter((osd) => osdIsUp(old, osd)).length < pool.minSize)
    return undefined
  const { up, acting } = placementOf(next, pg)
  return sameNumbers(up, acting) || sameNumbers(up, oldActing) ? NO_OSDS : pgTempOfActing(pool, oldActing)
}

/**
 * `inc`, changed so that an OSD which comes back does not serve a PG only because a pg_temp still lists it. The OSD
 * has missed writes; the PG's primary requests a new pg_temp when it needs the OSD (src/osd/PeeringState.cc Active::react(MNotifyRec)).
 *
 * Differs (timing): The monitor rewrites (primes) a pg_temp only when one of its OSDs comes up. Unless it is busy, Ceph's monitor
 * also does so when one of the OSDs goes down or the PG moves, so that the same OSDs keep serving the PG. That needs a mapping of all
 * PGs in each epoch, which is most of what an epoch costs Ceph. Here the PG's primary requests the pg_temp, as it does when Ceph runs out of time.
 */
export function* withPrimedTemps(old: OsdMap, next: OsdMap, inc: Incremental): Work<Incremental> {
  if (inc.newUpClient.size === 0) return inc
  const newPgTemp = new Map(inc.newPgTemp)
  for (const [pg, osds] of old.pgTemp) {
    const needsPriming = osds.some((osd) => inc.newUpClient.has(osd)) && !newPgTemp.has(pg)
    const mapping = needsPriming ? primePgTemp(old, next, pg) : undefined
    if (mapping !== undefined) newPgTemp.set(pg, mapping)
    yield 1
  }
  return newPgTemp.size === inc.newPgTemp.size ? inc : { ...inc, newPgTemp }
}
