/**
 * Compares the OSDs that hold each PG now with those that a changed map assigns to it.
 *
 * A copy is a replica or a shard. An OSD that is up serves its copies until they have been moved, even if it is out. If CRUSH
 * finds too few OSDs, those copies stay. Source: ceph src/osd/PeeringState.cc calc_replicated_acting, calc_ec_acting.
 */
import { byBigint, sameNumbers } from '../base/ordered.ts'
import { isOsd } from '../map/crush/crush-map.ts'
import { OSD_STATE } from '../map/osd-map/constant.ts'
import { osdIsUp, type OsdMap } from '../map/osd-map/osd-map.ts'
import { NO_PLACEMENT, type Placement, placementsOf, stableMod } from '../map/osd-map/placement.ts'
import type { Pool } from '../map/osd-map/pool.ts'
import type { Context } from '../service/contract.ts'
import { dataChunksOf } from '../service/osdmap/erasure/erasure-code.ts'
import {
  type Condition,
  conditionOf,
  countCopies,
  filterCopies,
  finalOsds,
  isWorse,
  osdDifference,
} from './availability.ts'
import { mapOf } from './copy.ts'
import { NO_PG_STAT, PG_STATES, type Statistics } from './statistics.ts'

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
  readonly before: Placement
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
  /** `stuck`: PGs that stay remapped because their up set is too small. `unknown`: PGs without statistics. */
  readonly counts: { stuck: number; unknown: number }
  readonly pgs: PgChange[]
  readonly osds: OsdShares
}

/** Indexed by OSD id: the OSD's number of PG copies, and the bytes that it holds, receives and releases. */
type OsdShares = Readonly<Record<'pgsBefore' | 'pgsAfter' | 'held' | 'gained' | 'released', Float64Array>>

export interface Change {
  readonly before: Context
  readonly after: Context
  /** OSDs that were destroyed or removed by one of the steps: a new OSD with the same id starts empty. */
  readonly wiped: ReadonlySet<number>
  readonly statistics: Statistics | undefined
}

/** The fraction of the object hash space that maps to PG `seed` in a pool with `pgNum` PGs. */
export const hashFractionOf = (seed: number, pgNum: number): number => {
  const half = 2 ** (31 - Math.clz32(pgNum))
  return seed >= half || seed + half < pgNum ? 1 / (2 * half) : 1 / half
}

/** One PG, or the part of a PG that becomes a separate PG in a split. */
interface PgPart {
  readonly seed: number
  readonly before: Placement
  /** `before.acting`, with the OSDs that the change starts again. */
  readonly holders: readonly number[]
  readonly after: Placement
  /** Whether the PG reports that its acting set lacks the data. */
  readonly isReportedDown: boolean
  readonly objects: number
  /** The bytes of one copy. */
  readonly bytes: number
  /** This part as a fraction of its PG before the change, and of its PG after the change. */
  readonly partBefore: number
  readonly partAfter: number
}

interface Tally {
  readonly result: PoolChange
  readonly old: Pool
  readonly pool: Pool
  readonly oldMap: OsdMap
  readonly map: OsdMap
  readonly serves: readonly boolean[]
}

const addCopies = (amount: Amount, copies: number, { objects, bytes }: PgPart): void => {
  if (copies === 0) return
  amount.pgs++
  amount.objects += copies * objects
  amount.bytes += copies * bytes
}

const addToEachOsd = (shares: Float64Array, osds: readonly number[], amount: number): void => {
  for (const osd of osds) if (osd < shares.length) shares[osd] = (shares[osd] ?? 0) + amount
}

const countPart = ({ result, old, pool, oldMap, map, serves }: Tally, part: PgPart): void => {
  const { before, holders, after, bytes } = part
  const { up } = after
  const staysInPlace =
    sameNumbers(holders, up) && up.length <= pool.size && up.every((osd) => serves[osd] ?? !isOsd(osd))
  const live = staysInPlace ? up : filterCopies(pool, holders, (osd) => serves[osd] === true)
  const copies = Math.min(countCopies(live), pool.size)
  const conditionBefore = part.isReportedDown ? 'down' : conditionOf(oldMap, old, before.acting)
  // Unless the change starts an OSD, a PG that is down stays down.
  const atOnce =
    part.isReportedDown && holders === before.acting ? 'down' : conditionOf(map, pool, live, after.acting)
  const finalHolders = staysInPlace || atOnce === 'down' ? live : finalOsds(pool, up, live)
  const inTheEnd = finalHolders === live ? atOnce : conditionOf(map, pool, finalHolders)
  result.before[conditionBefore]++
  result.atOnce[atOnce]++
  result.inTheEnd[inTheEnd]++
  if (isWorse(atOnce, conditionBefore)) result.worse[atOnce]++
  result.objects.degraded += (pool.size - copies) * part.objects
  addToEachOsd(result.osds.held, holders, bytes)
  addToEachOsd(result.osds.pgsBefore, before.acting, part.partBefore)
  addToEachOsd(result.osds.pgsAfter, finalHolders, part.partAfter)
  if (before.acting !== before.up && conditionBefore !== 'down')
    addCopies(result.movingAlready, osdDifference(old, before.up, before.acting).length, part)
  if (staysInPlace && atOnce === conditionBefore && sameNumbers(before.up, up)) return
  const targets = osdDifference(pool, finalHolders, live)
  addCopies(result.moved, targets.length, part)
  addToEachOsd(result.osds.gained, targets, bytes)
  addToEachOsd(result.osds.released, osdDifference(pool, live, finalHolders), bytes)
  const copiesInPlace = countCopies(up) - osdDifference(pool, up, live).length
  result.objects.misplaced += Math.max(0, copies - copiesInPlace) * part.objects
  if (atOnce !== 'down' && countCopies(finalHolders) > countCopies(up)) result.counts.stuck++
  result.pgs.push({ seed: part.seed, before, holders, up, atOnce, inTheEnd, bytes: targets.length * bytes })
}

const noAmount = (): Amount => ({ pgs: 0, objects: 0, bytes: 0 })
const noConditions = (): Conditions => ({ whole: 0, degraded: 0, inactive: 0, down: 0 })

const emptyPoolChange = (change: Change, id: bigint, status: PoolChange['status']): PoolChange => {
  const [before, after] = [mapOf(change.before), mapOf(change.after)]
  const zeroPerOsd = (): Float64Array => new Float64Array(Math.max(before.osds.length, after.osds.length))
  return {
    id,
    name: after.poolNames.get(id) ?? before.poolNames.get(id) ?? '',
    status,
    stored: noAmount(),
    moved: noAmount(),
    movingAlready: noAmount(),
    objects: { misplaced: 0, degraded: 0 },
    before: noConditions(),
    atOnce: noConditions(),
    worse: noConditions(),
    inTheEnd: noConditions(),
    counts: { stuck: 0, unknown: 0 },
    pgs: [],
    osds: {
      pgsBefore: zeroPerOsd(),
      pgsAfter: zeroPerOsd(),
      held: zeroPerOsd(),
      gained: zeroPerOsd(),
      released: zeroPerOsd(),
    },
  }
}

const createdPoolChange = (change: Change, id: bigint, pool: Pool): PoolChange => {
  const { after } = change
  const result = emptyPoolChange(change, id, 'created')
  result.stored.pgs = pool.pgNum
  for (const [seed, { up }] of placementsOf(mapOf(after), id).entries()) {
    const condition = conditionOf(mapOf(after), pool, up)
    for (const counts of [result.atOnce, result.worse, result.inTheEnd]) counts[condition]++
    addToEachOsd(result.osds.pgsAfter, up, 1)
    result.pgs.push({
      seed,
      before: NO_PLACEMENT,
      holders: [],
      up,
      atOnce: condition,
      inTheEnd: condition,
      bytes: 0,
    })
  }
  result.worse.whole = 0
  return result
}

/** Returns `before` with those OSDs marked up that the change restarts with their data intact. */
const withRestartedOsds = (before: OsdMap, serves: readonly boolean[]): OsdMap => {
  const isRestarted = (id: number): boolean => serves[id] === true && !osdIsUp(before, id)
  if (!before.osds.some((_, id) => isRestarted(id))) return before
  const osds = before.osds.map((osd, id) =>
    isRestarted(id) ? { ...osd, state: osd.state | OSD_STATE.UP } : osd,
  )
  return { ...before, osds }
}

const existingPoolChange = (change: Change, id: bigint, old: Pool): PoolChange => {
  const [before, after] = [mapOf(change.before), mapOf(change.after)]
  const pool = after.pools.get(id)
  const result = emptyPoolChange(change, id, pool === undefined ? 'deleted' : 'kept')
  const serves = before.osds.map((_, osd) => osdIsUp(after, osd) && !change.wiped.has(osd))
  const chunks = dataChunksOf(before, old)
  const tally = pool && { result, old, pool, oldMap: before, map: after, serves }
  const placementsBefore = placementsOf(before, id, after)
  const mapWithRestartedOsds = withRestartedOsds(before, serves)
  const holderPlacements =
    mapWithRestartedOsds === before ? placementsBefore : placementsOf(mapWithRestartedOsds, id)
  const placementsAfter = placementsOf(after, id)
  const sizes = change.statistics?.pgs.get(id)
  const pgNum = pool?.pgNum ?? old.pgNum
  const partCount = Math.max(old.pgNum, pgNum)
  for (let seed = 0; seed < partCount; seed++) {
    const seedBefore = partCount === old.pgNum ? seed : stableMod(seed, old.pgNum)
    const seedAfter = partCount === pgNum ? seed : stableMod(seed, pgNum)
    const size = sizes?.get(seedBefore) ?? NO_PG_STAT
    const partBefore =
      partCount === old.pgNum ? 1 : hashFractionOf(seed, partCount) / hashFractionOf(seedBefore, old.pgNum)
    const part: PgPart = {
      seed,
      before: placementsBefore[seedBefore] ?? NO_PLACEMENT,
      holders: holderPlacements[seedBefore]?.acting ?? [],
      after: placementsAfter[seedAfter] ?? NO_PLACEMENT,
      isReportedDown: (size.state & PG_STATES.down) !== 0,
      objects: size.objects * partBefore,
      bytes: (size.bytes * partBefore) / chunks,
      partBefore,
      partAfter: partCount === pgNum ? 1 : hashFractionOf(seed, partCount) / hashFractionOf(seedAfter, pgNum),
    }
    result.stored.pgs++
    result.stored.objects += part.objects
    result.stored.bytes += part.bytes * chunks
    if (!size.isKnown) result.counts.unknown++
    if (tally !== undefined) countPart(tally, part)
    else {
      addToEachOsd(result.osds.pgsBefore, part.before.acting, 1)
      addToEachOsd(result.osds.held, part.holders, part.bytes)
      addToEachOsd(result.osds.released, part.holders, part.bytes)
    }
  }
  return result
}

/** The changes of all pools of both maps, by id. */
export const poolChanges = (change: Change): readonly PoolChange[] => {
  const [before, after] = [mapOf(change.before), mapOf(change.after)]
  return [
    ...[...before.pools].map(([id, pool]) => existingPoolChange(change, id, pool)),
    ...[...after.pools].flatMap(([id, pool]) =>
      before.pools.has(id) ? [] : [createdPoolChange(change, id, pool)],
    ),
  ].sort((a, b) => byBigint(a.id, b.id))
}
