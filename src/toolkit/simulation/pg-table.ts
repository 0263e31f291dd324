/**
 * All PGs of a simulated cluster: their sizes, where their data is, and how the data moves. The table reads no clock and sends nothing.
 * It is changed in place, because a tick may change tens of thousands of PGs.
 *
 * Backfill: an OSD receives one PG at a time, degraded PGs first, at a given rate.
 * Source: ceph src/osd/PeeringState.cc; options osd_max_backfills, osd_backfillfull_ratio.
 */
import { sameNumbers } from '#base/ordered.ts'
import { type PgKey, pgKey } from '#ceph/codec/type/pg-key.ts'
import { isOsd } from '#ceph/map/crush/crush-map.ts'
import { OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { mappedOsds, placementOf, stableMod } from '#ceph/map/osd-map/placement.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { actingOfPgTemp } from '#ceph/map/osd-map/shard-order.ts'
import { pgStateBit } from '#ceph/map/pg-map-digest/pg-state.ts'
import { dataChunksOf } from '#service/osdmap/erasure/erasure-code.ts'
import type { OsdSet } from '../whatif/availability.ts'
import { holdersAfterBackfill, computePeering, type Peering } from './peering.ts'

export type PgSize = readonly [bytes: number, objects: number]

export interface Pg {
  readonly key: PgKey
  readonly poolId: bigint
  readonly seed: number
  pool: Pool
  size: PgSize
  /** The bytes of one copy or shard. */
  copyBytes: number
  peering: Peering
  upPrimary: number
  /** One of the PG state flags in BACKFILL, or 0 if the PG needs no backfill. */
  backfill: number
  /** The fraction of the objects that the backfill targets have, from 0 to 1. */
  progress: number
  /** The bytes and objects that have been backfilled since the simulation started. */
  recovered: PgSize
}

const BACKFILL = {
  running: pgStateBit('backfilling'),
  waiting: pgStateBit('backfill_wait'),
  tooFull: pgStateBit('backfill_toofull'),
}
const NO_SIZE: PgSize = [0, 0]
const OBJECT_BYTES = 4 << 20
/** The sizes of a pool's PGs differ by up to this many percent from their mean. */
const SPREAD_PERCENT = 5

/** Divides a pool's `bytes` among its `pgNum` PGs, almost evenly; see SPREAD_PERCENT. */
export const nearlyEvenPgSizes = (pgNum: number, bytes: number): readonly PgSize[] => {
  const weights = Array.from(
    { length: pgNum },
    (_, seed) => 100 - SPREAD_PERCENT + (seed % (2 * SPREAD_PERCENT + 1)),
  )
  const sum = weights.reduce((all, weight) => all + weight, 0)
  return weights.map((weight) => {
    const pgBytes = Math.round((bytes * weight) / sum)
    return [pgBytes, Math.ceil(pgBytes / OBJECT_BYTES)]
  })
}

/** The PG sizes after splitting or merging to `pgNum` PGs. A new PG takes half of its parent's data. Source: ceph pg_t::get_parent. */
const resizePgs = (sizes: readonly PgSize[], pgNum: number): readonly PgSize[] => {
  const parentOf = (seed: number): number => seed - 2 ** (31 - Math.clz32(seed))
  const newSizes = sizes.length === 0 ? [NO_SIZE] : [...sizes]
  while (newSizes.length < pgNum) {
    const [bytes, objects] = newSizes[parentOf(newSizes.length)] ?? NO_SIZE
    const childObjects = Math.floor(objects / 2)
    const half: PgSize = [childObjects === 0 ? 0 : Math.floor(bytes / 2), childObjects]
    newSizes[parentOf(newSizes.length)] = [bytes - half[0], objects - half[1]]
    newSizes.push(half)
  }
  while (newSizes.length > pgNum) {
    const [bytes, objects] = newSizes.pop() ?? NO_SIZE
    const parent = newSizes[parentOf(newSizes.length)] ?? NO_SIZE
    newSizes[parentOf(newSizes.length)] = [parent[0] + bytes, parent[1] + objects]
  }
  return newSizes
}

export class PgTable {
  /** The PGs by pool id, indexed by seed. */
  readonly pools = new Map<bigint, readonly Pg[]>()
  /** The PGs whose statistics have changed; the caller clears this set. */
  readonly changed = new Set<Pg>()
  /** The PGs that have backfill targets. */
  private readonly moving = new Set<Pg>()
  private map: OsdMap

  /** A PG's data starts on the OSDs of its pg_temp, or else on those that CRUSH chooses. */
  constructor(map: OsdMap, sizes: ReadonlyMap<bigint, readonly PgSize[]>) {
    this.map = map
    for (const [id, pool] of map.pools) this.resize(id, pool, sizes.get(id) ?? [])
  }

  get movingCount(): number {
    return this.moving.size
  }

  /** The epoch of the table's osdmap if all PGs are clean; otherwise 0. */
  get cleanEpoch(): number {
    const clean = pgStateBit('clean')
    return this.moving.size === 0 &&
      this[Symbol.iterator]().every(({ peering }) => (peering.state & clean) !== 0)
      ? this.map.epoch
      : 0
  }

  *[Symbol.iterator](): Generator<Pg> {
    for (const pgs of this.pools.values()) yield* pgs
  }

  applyMap(map: OsdMap): void {
    const before = this.map
    this.map = map
    for (const [id, pgs] of this.pools) {
      if (map.pools.has(id)) continue
      for (const pg of pgs) this.forget(pg)
      this.pools.delete(id)
    }
    for (const [id, pool] of map.pools) {
      const pgs = this.pools.get(id) ?? []
      if (pgs.length !== pool.pgNum)
        this.resize(
          id,
          pool,
          pgs.map(({ size }) => size),
        )
      else if (PLACEMENT_FIELDS.some((field) => map[field] !== before[field]))
        for (const pg of pgs) this.updatePlacement(pg, pool)
    }
  }

  setPoolSizes(poolId: bigint, sizes: readonly PgSize[]): void {
    for (const pg of this.pools.get(poolId) ?? []) {
      this.setSize(pg, sizes[pg.seed] ?? NO_SIZE)
      this.updatePlacement(pg, pg.pool)
    }
  }

  /** Advances backfill by one step, in which each OSD receives up to `bytes`. */
  backfill(bytes: number, isTooFull: (osd: number) => boolean): void {
    const remainingBytes = new Map<number, number>()
    const { flags } = this.map
    const priorityOf = ({ peering, progress }: Pg): number => peering.degraded + Number(progress > 0) / 2
    for (const pg of [...this.moving].sort((a, b) => priorityOf(b) - priorityOf(a))) {
      const { targets, degraded } = pg.peering
      const blockingFlags = OSDMAP_FLAG.NOBACKFILL | (degraded === 0 ? OSDMAP_FLAG.NOREBALANCE : 0)
      const allowedBytes =
        (flags & blockingFlags) === 0
          ? Math.min(...targets.map((osd) => remainingBytes.get(osd) ?? bytes))
          : 0
      if (pg.progress === 0 && targets.some(isTooFull)) this.setBackfill(pg, BACKFILL.tooFull)
      else if (allowedBytes === 0) this.setBackfill(pg, BACKFILL.waiting)
      else {
        const copiedBytes = this.backfillPg(pg, allowedBytes)
        for (const osd of targets) remainingBytes.set(osd, (remainingBytes.get(osd) ?? bytes) - copiedBytes)
      }
    }
  }

  /** Backfills up to `bytesMax` bytes of a PG. Returns the bytes that each target has received. */
  private backfillPg(pg: Pg, bytesMax: number): number {
    const bytesLeft = (1 - pg.progress) * pg.copyBytes
    const copiedFraction = bytesLeft <= bytesMax ? 1 - pg.progress : bytesMax / pg.copyBytes
    pg.recovered = [
      pg.recovered[0] + copiedFraction * pg.size[0],
      pg.recovered[1] + copiedFraction * pg.size[1],
    ]
    pg.progress += copiedFraction
    pg.backfill = BACKFILL.running
    this.changed.add(pg)
    const { up, holders } = pg.peering
    if (bytesLeft <= bytesMax)
      this.updatePlacement(pg, pg.pool, holdersAfterBackfill(this.map, pg.pool, up, holders))
    return Math.min(bytesLeft, bytesMax)
  }

  private setBackfill(pg: Pg, backfill: number): void {
    if (pg.backfill !== backfill) this.changed.add(pg)
    pg.backfill = backfill
  }

  private setSize(pg: Pg, size: PgSize): void {
    pg.size = size
    pg.copyBytes = Math.ceil(size[0] / dataChunksOf(this.map, pg.pool))
    this.changed.add(pg)
  }

  private forget(pg: Pg): void {
    this.moving.delete(pg)
    this.changed.delete(pg)
  }

  private resize(poolId: bigint, pool: Pool, sizes: readonly PgSize[]): void {
    const before = this.pools.get(poolId) ?? []
    for (const pg of before.slice(pool.pgNum)) this.forget(pg)
    const pgs = resizePgs(sizes, pool.pgNum).map((size, seed) => {
      const parent = before[stableMod(seed, before.length)]
      const pg = before[seed] ?? this.newPg(poolId, pool, seed, parent?.peering.holders)
      if (pg.size !== size) this.setSize(pg, size)
      this.updatePlacement(pg, pool)
      return pg
    })
    this.pools.set(poolId, pgs)
  }

  private newPg(poolId: bigint, pool: Pool, seed: number, parentHolders: OsdSet | undefined): Pg {
    const key = pgKey({ pool: poolId, seed })
    const temp = this.map.pgTemp.get(key)
    const holders = parentHolders ?? (temp ? actingOfPgTemp(pool, temp) : mappedOsds(this.map, key).mapped)
    const peering = { up: [], holders, acting: [], targets: [], degraded: 0, misplaced: 0, state: 0 }
    const initialFields = { upPrimary: -1, backfill: 0, progress: 0, recovered: NO_SIZE }
    return { key, poolId, seed, pool, size: NO_SIZE, copyBytes: 0, peering, ...initialFields }
  }

  private updatePlacement(pg: Pg, pool: Pool, holders = pg.peering.holders): void {
    const { up, upPrimary } = placementOf(this.map, pg.key)
    const [before, after] = [pg.peering, computePeering(this.map, pool, up, holders, pg.size[1] === 0)]
    const isPgUnchanged =
      before.state === after.state &&
      pg.upPrimary === upPrimary &&
      pg.pool.size === pool.size &&
      (['up', 'holders', 'acting'] as const).every((set) => sameNumbers(before[set], after[set]))
    pg.pool = pool
    if (isPgUnchanged) return
    pg.peering = after
    pg.upPrimary = upPrimary
    this.changed.add(pg)
    if (!sameNumbers(before.targets, after.targets)) pg.progress = 0
    pg.backfill = after.targets.length === 0 ? 0 : BACKFILL.waiting
    if (after.targets.length === 0) this.moving.delete(pg)
    else this.moving.add(pg)
  }
}

/** The parts of a map on which the state of a PG depends. */
const PLACEMENT_FIELDS = ['osds', 'crush', 'pools', 'pgUpmap', 'pgUpmapItems', 'pgUpmapPrimaries'] as const

/** The acting primary, which reports the PG; -1 for none. */
export const primaryOf = ({ peering: { up, acting }, upPrimary }: Pg): number =>
  acting === up ? upPrimary : (acting.find(isOsd) ?? -1)
