/**
 * Updates the list of PGs to be created for the next epoch.
 *
 * Differs (safe): if a lost site puts a pool's size below its CRUSH rule's range, the pool's PGs wait to be created; Ceph 16 skips them.
 * Differs (timing): when the monitor removes an obsolete pg_temp, primary_temp or upmap of a PG that is not created yet, the PG's history
 * has the new interval in that epoch. Ceph records it one epoch late.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::update_pending_pgs, scan_for_creating_pgs;
 *         src/osd/osd_types.cc PastIntervals::check_new_interval.
 */
import { expectDefined } from '#base/assert.ts'
import { byBigint, sameNumbers, sortedEntries } from '#base/ordered.ts'
import type { Work } from '#base/work.ts'
import { pgKey, pgOfKey, type PgKey, poolOfPgKey } from '#ceph/codec/type/pg-key.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { domainInRule } from '#ceph/map/crush/verify-upmap.ts'
import { POOL_TYPE, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf, type Placement } from '#ceph/map/osd-map/placement.ts'
import { type Pool, withOpsResent, isStretchPool } from '#ceph/map/osd-map/pool.ts'
import { hasEcOptimizations } from '#ceph/map/osd-map/shard-order.ts'
import type { Context } from '#service/contract.ts'
import { type CreatingPg, type CreatingPgs, newCreatingPg, type QueuedPool } from './creating-pgs.ts'
import { addPastInterval, type PgShard } from './past-intervals.ts'
import { historyInRelease, newPgHistory } from './pg-history.ts'

interface CreatingPgsChange {
  readonly creating: CreatingPgs
  /** PGs that OSDs have reported as created since the last commit. */
  readonly created: ReadonlySet<PgKey>
  readonly inc: Incremental
  /** The map before and after `inc`. */
  readonly map: OsdMap
  readonly next: OsdMap
}

/** The PGs to be created once `inc` is committed. */
export const updateCreatingPgs = (
  context: Pick<Context, 'options' | 'release'>,
  change: CreatingPgsChange,
): Work<CreatingPgs> => {
  const afterScan = scanPools(change)
  const withExistingPgs = {
    ...afterScan,
    pgs: new Map([...afterScan.pgs].filter(([pg]) => pgExists(change.next, pg))),
  }
  const creatingMax = Math.max(1, context.options.int('mon_osd_max_creating_pgs'))
  return updatePlacements(drainQueue(withExistingPgs, change.next, creatingMax), change, context.release)
}

const pgExists = (map: OsdMap, pg: PgKey): boolean => {
  const { pool, seed } = pgOfKey(pg)
  return seed < (map.pools.get(pool)?.pgNum ?? 0)
}

const scanPools = ({ creating, created, inc, map, next }: CreatingPgsChange): CreatingPgs => {
  if (creating.lastScanEpoch >= inc.epoch) return creating
  const queue = new Map(creating.queue)
  const createdPools = new Set(creating.createdPools)
  for (const pools of [map.pools, inc.newPools])
    for (const [id, pool] of sortedEntries(pools, byBigint)) {
      // A pool may share its epoch with its new rule.
      if (createdPools.has(id) || inc.oldPools.has(id) || next.crush.rules[pool.crushRule] === undefined)
        continue
      if (creating.lastScanEpoch !== 0 && pool.lastChange <= creating.lastScanEpoch) continue
      queue.set(id, { created: pool.lastChange, modified: inc.modified, start: 0n, end: BigInt(pool.pgNum) })
      createdPools.add(id)
    }
  for (const id of inc.oldPools) {
    queue.delete(id)
    createdPools.delete(id)
  }
  for (const pg of created) createdPools.add(poolOfPgKey(pg))
  const pgs = [...creating.pgs].filter(([pg]) => !created.has(pg) && !inc.oldPools.has(poolOfPgKey(pg)))
  return { lastScanEpoch: map.epoch, pgs: new Map(pgs), queue, createdPools }
}

// Moves queued PGs to the list of PGs being created; the current epoch becomes their first. A pool that a client has created has at most
// mon_osd_max_initial_pgs, and gets all of them at once. The pools of a map that was passed to mkfs, which lack the flag CREATING, can have
// any number, so their PGs wait while the list has `creatingMax` entries.
// Differs (safe): in every release, mon_osd_max_creating_pgs limits only the pools of `--mkfs --osdmap`. Ceph 20 has no limit. Ceph 16
// limits all pools, and a write to a PG that had to wait can hang.
const drainQueue = (creating: CreatingPgs, { epoch, pools }: OsdMap, creatingMax: number): CreatingPgs => {
  const pgs = new Map(creating.pgs)
  const queue = new Map<bigint, QueuedPool>()
  for (const [pool, queuedPool] of sortedEntries(creating.queue, byBigint)) {
    const freeSlots = BigInt(Math.max(0, creatingMax - pgs.size))
    const remainingPgs = queuedPool.end - queuedPool.start
    const isLimited = ((pools.get(pool)?.flags ?? 0n) & POOL_FLAG.CREATING) === 0n
    const end = queuedPool.start + (!isLimited || remainingPgs < freeSlots ? remainingPgs : freeSlots)
    for (let seed = queuedPool.start; seed < end; seed++)
      pgs.set(pgKey({ pool, seed: Number(seed) }), newCreatingPg(epoch, queuedPool.modified))
    if (end < queuedPool.end) queue.set(pool, { ...queuedPool, start: end })
  }
  return { ...creating, pgs, queue }
}

/**
 * Makes clients resend their requests to each pool whose PGs leave the stored queue. An OSD drops a request that was sent before its PG's
 * first epoch, and the client sees no other change in that epoch. Source: ceph src/osd/PG.cc PG::can_discard_op.
 */
export const withLateCreationsResent = (
  next: OsdMap,
  before: CreatingPgs,
  after: CreatingPgs,
  inc: Incremental,
): Incremental => {
  if (before.queue.size === 0) return inc
  const newPools = new Map(inc.newPools)
  for (const [id, { start }] of before.queue) {
    const pool = next.pools.get(id)
    if (pool !== undefined && after.queue.get(id)?.start !== start)
      newPools.set(id, withOpsResent(pool, inc.epoch))
  }
  return { ...inc, newPools }
}

function* updatePlacements(
  creating: CreatingPgs,
  change: CreatingPgsChange,
  release: number,
): Work<CreatingPgs> {
  const pgs = new Map<PgKey, CreatingPg>()
  for (const [key, pg] of creating.pgs) {
    const placement = placementOf(change.next, key)
    pgs.set(
      key,
      pg.history.epochCreated === 0
        ? {
            ...pg,
            ...placement,
            history: historyInRelease(newPgHistory(pg.createEpoch, pg.createStamp), release),
          }
        : nextInterval(change, key, pg, placement),
    )
    yield 1
  }
  return { ...creating, pgs }
}

const INTERVAL_FIELDS = [
  'size',
  'minSize',
  'pgNum',
  'pgNumPending',
  'peeringCrushBucketCount',
  'peeringCrushBucketTarget',
  'peeringCrushBucketBarrier',
  'peeringCrushMandatoryMember',
] as const

// Whether a pool change starts a new interval. Splits and merges of PGs that are not created yet count as changes of the whole pool.
const hasPoolChanged = (before: Pool, after: Pool): boolean =>
  INTERVAL_FIELDS.some((field) => before[field] !== after[field]) ||
  hasEcOptimizations(before) !== hasEcOptimizations(after)

const nextInterval = (
  { map, next, inc }: CreatingPgsChange,
  key: PgKey,
  pg: CreatingPg,
  placement: Placement,
): CreatingPg => {
  const before = map.pools.get(poolOfPgKey(key))
  const after = expectDefined(next.pools.get(poolOfPgKey(key)), 'the pool of a PG to be created')
  if (before === undefined) return pg
  const samePlacement =
    pg.actingPrimary === placement.actingPrimary &&
    pg.upPrimary === placement.upPrimary &&
    sameNumbers(pg.acting, placement.acting) &&
    sameNumbers(pg.up, placement.up)
  if (samePlacement && !hasPoolChanged(before, after)) return pg
  const interval = {
    first: pg.history.sameIntervalSince,
    last: next.epoch - 1,
    acting: shardsOf(before, pg.acting),
  }
  const history = {
    ...pg.history,
    sameIntervalSince: inc.epoch,
    sameUpSince: sameNumbers(pg.up, placement.up) ? pg.history.sameUpSince : inc.epoch,
    samePrimarySince: pg.actingPrimary === placement.actingPrimary ? pg.history.samePrimarySince : inc.epoch,
    lastEpochSplit: after.pgNum > before.pgNum ? inc.epoch : pg.history.lastEpochSplit,
  }
  const pastIntervals = addPastInterval(pg.pastIntervals, interval, maybeWentRw(map, before, pg, interval))
  return { ...pg, ...placement, history, pastIntervals }
}

const shardsOf = (pool: Pool, acting: readonly number[]): readonly PgShard[] =>
  acting.flatMap((osd, i) =>
    osd === CRUSH_ITEM_NONE ? [] : [{ osd, shard: pool.type === POOL_TYPE.erasure ? i : -1 }],
  )

// Source: ceph src/osd/osd_types.cc pg_pool_t::stretch_set_can_peer.
const spansRequiredSites = ({ crush }: OsdMap, pool: Pool, acting: readonly number[]): boolean => {
  if (!isStretchPool(pool)) return true
  const sites = new Set(
    acting.map((osd) => domainInRule(crush, pool.crushRule, pool.peeringCrushBucketBarrier, osd)),
  )
  const mandatory = pool.peeringCrushMandatoryMember
  return sites.size >= pool.peeringCrushBucketCount && (mandatory === CRUSH_ITEM_NONE || sites.has(mandatory))
}

// Whether the PG may have served writes during the interval that ends.
const maybeWentRw = (
  map: OsdMap,
  pool: Pool,
  pg: CreatingPg,
  interval: { readonly first: number; readonly last: number; readonly acting: readonly PgShard[] },
): boolean => {
  if (interval.acting.length === 0 || pg.actingPrimary === -1) return false
  if (interval.acting.length < pool.minSize || !spansRequiredSites(map, pool, pg.acting)) return false
  const info = map.osds[pg.actingPrimary]?.info
  if (info !== undefined && info.upThru >= interval.first && info.upFrom <= interval.first) return true
  const { lastEpochClean } = pg.history
  return lastEpochClean >= interval.first && lastEpochClean <= interval.last
}
