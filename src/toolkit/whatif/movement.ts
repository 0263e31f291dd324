/** Sums up the tracked PGs by pool and by OSD, for the tables. A copy is a replica or a shard. */
import { byBigint, sameNumbers } from '#base/ordered.ts'
import { osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { type Placement, placementsOf } from '#ceph/map/osd-map/placement.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { Context } from '#service/contract.ts'
import {
  type Condition,
  conditionOf,
  countCopies,
  filterCopies,
  isWorse,
  type OsdSet,
  osdDifference,
} from './availability.ts'
import type { Statistics } from './statistics.ts'
import { transfersOf } from './verdict/pg-state.ts'
import {
  addTransfers,
  NO_TRANSFER,
  type PgTracker,
  type TrackedPg,
  type Transfer,
} from './verdict/pg-tracker.ts'

export type Conditions = Record<Condition, number>

/** An amount of data. Objects and bytes are counted once for each copy. */
export interface Amount {
  pgs: number
  objects: number
  bytes: number
}

/** A PG that moves, or whose condition or up set changes. When pg_num changes, seeds refer to the larger pg_num. */
interface PgChange {
  readonly seed: number
  readonly before: Pick<Placement, 'up' | 'acting'>
  readonly holders: readonly number[]
  readonly up: readonly number[]
  /** The condition right after the change, and when recovery has finished. */
  readonly atOnce: Condition
  readonly inTheEnd: Condition
  /** The bytes to be written. */
  readonly bytes: number
}

export interface PoolChange {
  readonly id: bigint
  readonly name: string
  readonly status: 'kept' | 'created' | 'deleted'
  /** The pool's stored data, without replication or parity. */
  readonly stored: Amount
  /** The data that is written to OSDs that lack it, and the data that would be written even without the change. */
  readonly moved: Amount
  readonly movingAlready: Amount
  /** Objects as `ceph -s` counts them, right after the change. */
  readonly objects: { misplaced: number; degraded: number }
  /** The number of PGs in each condition. `worse` counts only the PGs of `atOnce` whose condition was better before. */
  readonly before: Conditions
  readonly atOnce: Conditions
  readonly worse: Conditions
  readonly inTheEnd: Conditions
  /** The PGs that any step makes worse, by their worst condition. */
  readonly worst: Conditions
  /**
   * `stuck`: PGs that stay remapped because their up set is too small. `unknown`: PGs without statistics. `interim`: PGs that may move
   * between the steps.
   */
  readonly counts: { stuck: number; unknown: number; interim: number }
  readonly pgs: PgChange[]
}

/** An OSD's number of PG copies, and what it receives and releases. */
export type OsdShare = Transfer & { pgsBefore: number; pgsAfter: number }

export interface Change {
  readonly before: Context
  readonly after: Context
  readonly statistics: Statistics | undefined
}

const addCopies = (amount: Amount, copies: number, objects: number, bytes: number): void => {
  if (copies === 0) return
  amount.pgs++
  amount.objects += copies * objects
  amount.bytes += copies * bytes
}

const addPgs = (
  shares: OsdShare[],
  field: 'pgsBefore' | 'pgsAfter',
  osds: OsdSet,
  fraction: number,
): void => {
  for (const osd of osds) {
    const share = osd < shares.length ? shares[osd] : undefined
    if (share !== undefined) share[field] += fraction
  }
}

interface Tally {
  readonly result: PoolChange
  readonly shares: OsdShare[]
  readonly map: OsdMap
  readonly pool: Pool
}

/** `seed` is the index of the part, and `up` its up set after the last step. */
const countPart = ({ result, shares, map, pool }: Tally, pg: TrackedPg, seed: number, up: OsdSet): void => {
  const { first, state, bytes } = pg
  const { holders, final, condition: atOnce } = state
  const isUp = (osd: number): boolean => osdIsUp(map, osd)
  const [objects, live] = [first.origin.stat.objects * pg.firstShare, filterCopies(pool, holders, isUp)]
  const inTheEnd = atOnce === 'down' || final === holders ? atOnce : conditionOf(map, pool, final)
  const copies = Math.min(countCopies(live), pool.size)
  const isCreated = first.origin.evidence === 'new'
  if (!isCreated) result.before[first.condition]++
  result.atOnce[atOnce]++
  result.inTheEnd[inTheEnd]++
  if (isWorse(atOnce, first.condition)) result.worse[atOnce]++
  result.objects.degraded += (pool.size - copies) * objects
  addPgs(shares, 'pgsAfter', final, pg.share)
  if (first.acting !== first.up && first.condition !== 'down')
    addCopies(result.movingAlready, osdDifference(pool, first.up, first.acting).length, objects, bytes)
  const isInPlace = pg.copied === 0 && holders === first.holders && sameNumbers(live, up)
  if (isInPlace && atOnce === first.condition && sameNumbers(first.up, up)) return
  const { targets, released } = transfersOf(pool, state)
  const copied = isCreated
    ? 0
    : pg.copied + addTransfers(shares, pg, { targets, released: released.filter(isUp) })
  if (
    !isCreated &&
    copied === 0 &&
    atOnce === first.condition &&
    [first.up, first.acting].every((set) => sameNumbers(set, up))
  )
    return
  addCopies(result.moved, copied, objects, bytes)
  const copiesInPlace = countCopies(up) - osdDifference(pool, up, live).length
  result.objects.misplaced += Math.max(0, copies - copiesInPlace) * objects
  if (atOnce !== 'down' && countCopies(final) > countCopies(up)) result.counts.stuck++
  const before = { up: first.up, acting: first.acting }
  result.pgs.push({ seed, before, holders, up, atOnce, inTheEnd, bytes: copied * bytes })
}

const noAmount = (): Amount => ({ pgs: 0, objects: 0, bytes: 0 })
const noConditions = (): Conditions => ({ whole: 0, degraded: 0, inactive: 0, down: 0 })

const poolChange = (
  before: OsdMap,
  map: OsdMap,
  shares: OsdShare[],
  id: bigint,
  pgs: readonly TrackedPg[],
): PoolChange => {
  const pool = map.pools.get(id)
  const result: PoolChange = {
    id,
    name: map.poolNames.get(id) ?? before.poolNames.get(id) ?? '',
    status: pool === undefined ? 'deleted' : before.pools.has(id) ? 'kept' : 'created',
    stored: noAmount(),
    moved: noAmount(),
    movingAlready: noAmount(),
    objects: { misplaced: 0, degraded: 0 },
    before: noConditions(),
    atOnce: noConditions(),
    worse: noConditions(),
    inTheEnd: noConditions(),
    worst: noConditions(),
    counts: { stuck: 0, unknown: 0, interim: 0 },
    pgs: [],
  }
  const [tally, placements] = [pool && { result, shares, map, pool }, placementsOf(map, id)]
  for (const [seed, pg] of pgs.entries()) {
    const { first, firstShare, state } = pg
    const { stat, evidence } = first.origin
    addCopies(result.stored, 1, stat.objects * firstShare, stat.bytes * firstShare)
    if (!stat.isKnown && evidence !== 'new') result.counts.unknown++
    if (pg.worst !== 'whole') result.worst[pg.worst]++
    if (state.interim.length > 0) result.counts.interim++
    addPgs(shares, 'pgsBefore', first.acting, firstShare)
    if (tally !== undefined) countPart(tally, pg, seed, placements[pg.seed]?.up ?? [])
    else
      addTransfers(shares, pg, {
        targets: [],
        released: state.origin.acting.filter((osd) => osd < shares.length),
      })
  }
  return result
}

/** The changes of all pools of both maps and of all OSDs, by id. `tracker` has followed the steps from `before` to `after`. */
export const sumUpMovement = (
  before: OsdMap,
  after: OsdMap,
  tracker: PgTracker,
): { readonly pools: readonly PoolChange[]; readonly shares: readonly OsdShare[] } => {
  const shares = Array.from({ length: Math.max(before.osds.length, after.osds.length) }, (_, osd) => ({
    ...(tracker.transferred[osd] ?? NO_TRANSFER),
    pgsBefore: 0,
    pgsAfter: 0,
  }))
  const pools = [...tracker.pools, ...[...tracker.deletedPools].filter(([id]) => before.pools.has(id))]
    .map(([id, pgs]) => poolChange(before, after, shares, id, pgs))
    .sort((a, b) => byBigint(a.id, b.id))
  return { pools, shares }
}
