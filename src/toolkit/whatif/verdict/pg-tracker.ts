/**
 * The state of all PGs while steps are applied, and the load that they put on each OSD. The tracker is changed in place, and a step visits
 * only the PGs that it can affect, so that long runbooks and surveys of all hosts stay fast.
 */
import { expectDefined } from '#base/assert.ts'
import { type PgKey, pgKey, pgOfKey } from '#ceph/codec/type/pg-key.ts'
import { isOsd } from '#ceph/map/crush/crush-map.ts'
import { OSD_STATE, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import {
  NO_PLACEMENT,
  type Placement,
  placementInputsOf,
  placementOf,
  placementsOf,
  stableMod,
} from '#ceph/map/osd-map/placement.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { dataChunksOf } from '#service/osdmap/erasure/erasure-code.ts'
import { canDecode, type Condition, countCopies, isServing, isWorse } from '../availability.ts'
import { spaceAmplificationOf } from '../fullness.ts'
import { hashFractionOf, NO_PG_STAT, type Statistics } from '../statistics.ts'
import { initialPgState, nextPgState, type PgState, type PoolStep, transfersOf } from './pg-state.ts'
import { type Obstacle, obstacleOf, recoveredState, shortfallOf } from './recovery.ts'

/** An OSD's PGs and allocated bytes: `pgs` when recovery has finished, and what arrives and leaves until then. */
export const NO_LOAD = { pgs: 0, pgsIn: 0, pgsOut: 0, bytesIn: 0, bytesOut: 0, logBytesIn: 0 }
export type OsdLoad = Readonly<typeof NO_LOAD>

/** What an OSD has received and released: in stored bytes, and in allocated bytes. */
export const NO_TRANSFER = { gained: 0, released: 0, bytesIn: 0, bytesOut: 0 }
export type Transfer = typeof NO_TRANSFER

/** A PG, or after a merge one of its former PGs. */
export interface TrackedPg {
  readonly poolId: bigint
  readonly seed: number
  /** The fraction of the PG that this part is, and that it was before the first step. */
  readonly share: number
  readonly firstShare: number
  /** The stored and the allocated bytes of one copy. */
  readonly bytes: number
  readonly allocated: number
  /** The state before the first step. */
  readonly first: PgState
  state: PgState
  /** The number of copies that were made during waits. */
  copied: number
  /** The worst condition into which any step has brought it; `whole` if none has made it worse. */
  worst: Condition
}

/** Adds what the PG's recovery copies and deletes to `transfers`, by OSD id, and returns the number of new copies. */
export const addTransfers = (
  transfers: (Transfer | undefined)[],
  { bytes, allocated }: TrackedPg,
  { targets, released }: ReturnType<typeof transfersOf>,
): number => {
  for (const osd of targets) {
    const transfer = (transfers[osd] ??= { ...NO_TRANSFER })
    transfer.gained += bytes
    transfer.bytesIn += allocated
  }
  for (const osd of released) {
    const transfer = (transfers[osd] ??= { ...NO_TRANSFER })
    transfer.released += bytes
    transfer.bytesOut += allocated
  }
  return targets.length
}

const NEW_PG: PgState = {
  origin: { acting: [], holders: [], condition: 'whole', stat: NO_PG_STAT, evidence: 'new' },
  up: [],
  acting: [],
  holders: [],
  complete: [],
  final: [],
  interim: [],
  awaited: undefined,
  condition: 'whole',
  risk: undefined,
}

const worstAfter = (worst: Condition, old: PgState, { condition }: PgState): Condition =>
  isWorse(condition, old.condition) && isWorse(condition, worst) ? condition : worst

const IN_PLACE: ReturnType<typeof transfersOf> = { targets: [], released: [] }

const PEERING_FIELDS = [
  'size',
  'minSize',
  'crushRule',
  'pgNum',
  'pgpNum',
  'peeringCrushBucketCount',
  'peeringCrushBucketTarget',
  'peeringCrushBucketBarrier',
  'peeringCrushMandatoryMember',
] as const

const peersAlike = (a: Pool, b: Pool): boolean =>
  PEERING_FIELDS.every((field) => a[field] === b[field]) &&
  ((a.flags ^ b.flags) & POOL_FLAG.HASHPSPOOL) === 0n

/** The OSDs whose change can alter the members of an up set. */
const changedOsds = (previous: OsdMap, map: OsdMap): readonly number[] =>
  previous.osds === map.osds
    ? []
    : [...Array(Math.max(previous.osds.length, map.osds.length)).keys()].filter((id) => {
        const [a, b] = [previous.osds[id], map.osds[id]]
        return (
          a !== b &&
          (a?.weight !== b?.weight ||
            (((a?.state ?? 0) ^ (b?.state ?? 0)) & (OSD_STATE.UP | OSD_STATE.EXISTS)) !== 0)
        )
      })

export class PgTracker {
  /** By OSD id. */
  readonly loads: (typeof NO_LOAD | undefined)[] = []
  /** By OSD id: the allocated bytes of its copies before the first step. */
  readonly held: number[]
  /** By OSD id: what has moved during waits. */
  readonly transferred: (Transfer | undefined)[] = []
  /** The number of PGs with each risk. */
  readonly risks = new Map<string, number>()
  /** `unclean`: PGs that are not known to be active+clean. The other fields count what has to be copied. */
  readonly totals = { unclean: 0, movedPgs: 0, movedBytes: 0 }
  /** Before the first step: PGs of unknown state, PGs that may need data from outside their acting set, and PGs that lack objects. */
  readonly initial = { unknown: 0, searching: 0, recovering: 0 }
  readonly pools = new Map<bigint, readonly TrackedPg[]>()
  readonly deletedPools = new Map<bigint, readonly TrackedPg[]>()
  /** By OSD id: at least the PGs whose state depends on that OSD. Built on demand. */
  private index: (TrackedPg[] | undefined)[] | undefined
  private map: OsdMap

  /** `later` is the map that will follow; see `placementsOf`. */
  constructor(map: OsdMap, statistics: Statistics | undefined, later?: OsdMap) {
    this.map = map
    this.held = map.osds.map(() => 0)
    for (const [poolId, pool] of map.pools) {
      const [stats, chunks, stored] = [
        statistics?.pgs.get(poolId),
        dataChunksOf(map, pool),
        new Float64Array(map.osds.length),
      ]
      const states = placementsOf(map, poolId, later).map((placement, seed) =>
        initialPgState(map, poolId, pool, seed, placement, stats?.get(seed) ?? NO_PG_STAT),
      )
      for (const { origin, holders, complete } of states) {
        for (const osd of holders)
          if (osd < stored.length) stored[osd] = (stored[osd] ?? 0) + origin.stat.bytes / chunks
        if (origin.stat.isRecovering) this.initial.recovering++
        if (origin.evidence === 'unknown') this.initial.unknown++
        else if (
          origin.condition === 'down' ||
          (origin.stat.isRecovering && canDecode(map, pool, complete) !== true)
        )
          this.initial.searching++
      }
      const amplification = spaceAmplificationOf(poolId, stored, statistics)
      stored.forEach((bytes, osd) => (this.held[osd] = (this.held[osd] ?? 0) + bytes * amplification))
      const pgs = states.map((state, seed): TrackedPg => {
        const bytes = state.origin.stat.bytes / chunks
        return {
          poolId,
          seed,
          share: 1,
          firstShare: 1,
          bytes,
          allocated: bytes * amplification,
          first: state,
          state,
          copied: 0,
          worst: 'whole',
        }
      })
      for (const pg of pgs) this.count(pool, pg, 1)
      this.pools.set(poolId, pgs)
    }
  }

  /** Applies the next map. `named` are the PGs whose upmaps or temporary mappings the step has set. */
  advance(map: OsdMap, wiped: ReadonlySet<number>, named: readonly PgKey[]): void {
    const previous = this.map
    const affected =
      previous.crush === map.crush
        ? this.pgsOn([...changedOsds(previous, map), ...wiped])
        : new Set<TrackedPg>()
    for (const { pool, seed } of named.map(pgOfKey)) {
      const pgs = this.pools.get(pool) ?? []
      const parts =
        pgs.length === previous.pools.get(pool)?.pgNum
          ? pgs.slice(seed, seed + 1)
          : pgs.filter((pg) => pg.seed === seed)
      for (const pg of parts) affected.add(pg)
    }
    // A deleted pool stays in the loads, because OSDs take long to remove its PGs.
    for (const [id, pgs] of this.pools)
      if (!map.pools.has(id) && this.pools.delete(id)) this.deletedPools.set(id, pgs)
    const steps = this.poolSteps(map, wiped)
    for (const [id, step] of steps) {
      if (previous.crush === map.crush && this.pools.has(id) && peersAlike(step.previousPool, step.pool))
        continue
      this.remapPool(id, step)
      steps.delete(id)
    }
    this.map = map
    this.update(affected, steps, ({ poolId, seed }) => placementOf(map, pgKey({ pool: poolId, seed })))
    if (this.index !== undefined) this.addToIndex(this.index, affected, true)
  }

  /** Lets each PG, or each with a copy on `osds`, recover as far as it can, and counts those that do not become active+clean. */
  recover(lacksSpace: (osd: number) => boolean, osds?: readonly number[]): ReadonlyMap<Obstacle, number> {
    const { map } = this
    const obstacles = new Map<Obstacle, number>()
    this.initial.recovering = 0
    for (const [id, pool] of map.pools)
      for (const pg of this.pools.get(id) ?? []) {
        const { origin, final, complete, interim } = pg.state
        if (
          origin.evidence === 'clean' &&
          final === origin.holders &&
          complete === final &&
          interim.length === 0
        )
          continue
        const isAwaited = osds?.some((osd) => pg.state.holders.includes(osd)) ?? true
        let obstacle = isAwaited ? obstacleOf(map, pool, pg.state, lacksSpace) : undefined
        if (isAwaited && obstacle === undefined) {
          pg.copied += addTransfers(this.transferred, pg, transfersOf(pool, pg.state))
          this.setState(pool, pg, recoveredState(map, pool, pg.state))
          // The doubt about a PG of unknown state is enough. Holding its data back too would turn later steps into false alarms.
          obstacle = origin.evidence === 'unknown' ? 'unknown' : shortfallOf(map, pool, pg.first, pg.state)
        } else if (origin.stat.isRecovering) this.initial.recovering++
        if (obstacle !== undefined) obstacles.set(obstacle, (obstacles.get(obstacle) ?? 0) + 1)
      }
    return obstacles
  }

  /** The number of PGs that did not serve before the first step, and of those that still do not. */
  countInactive(): { readonly before: number; readonly still: number } {
    let [before, still] = [0, 0]
    for (const pgs of this.pools.values())
      for (const { first, state, firstShare } of pgs) {
        if (isServing(first.condition) && first.origin.evidence !== 'inactive') continue
        before += firstShare
        if (!isServing(state.condition) || isServing(first.condition)) still += firstShare
      }
    return { before: Math.round(before), still: Math.round(still) }
  }

  /** Returns what `read` finds while `pgs` are placed by `map`, which differs only in the state of OSDs and in upmaps. */
  trial<A>(map: OsdMap, pgs: readonly TrackedPg[], place: (pg: TrackedPg) => Placement, read: () => A): A {
    const saved = pgs.map((pg) => [pg, pg.state, pg.worst] as const)
    this.update(pgs, this.poolSteps(map, new Set()), place)
    const result = read()
    for (const [pg, state, worst] of saved) {
      this.setState(expectDefined(map.pools.get(pg.poolId), 'the pool of a PG'), pg, state)
      pg.worst = worst
    }
    return result
  }

  /** The PGs that a change of these OSDs can affect. */
  pgsOn(osds: readonly number[]): Set<TrackedPg> {
    if (this.index === undefined && osds.length > 0) {
      this.index = this.map.osds.map(() => [])
      for (const pgs of this.pools.values()) this.addToIndex(this.index, pgs, false)
    }
    return new Set(osds.flatMap((osd) => this.index?.[osd] ?? []))
  }

  private addToIndex(
    index: (TrackedPg[] | undefined)[],
    pgs: Iterable<TrackedPg>,
    mayBeListed: boolean,
  ): void {
    const inputsOf = new Map([...this.map.pools.keys()].map((id) => [id, placementInputsOf(this.map, id)]))
    for (const pg of pgs)
      for (const osds of [pg.state.holders, ...pg.state.interim, inputsOf.get(pg.poolId)?.(pg.seed) ?? []])
        for (const osd of osds) {
          if (!isOsd(osd)) continue
          const listed = (index[osd] ??= [])
          if (mayBeListed ? !listed.includes(pg) : listed.at(-1) !== pg) listed.push(pg)
        }
  }

  private poolSteps(map: OsdMap, wiped: ReadonlySet<number>): Map<bigint, PoolStep> {
    const previous = this.map
    return new Map(
      [...map.pools].map(([id, pool]) => [
        id,
        { previous, map, previousPool: previous.pools.get(id) ?? pool, pool, wiped },
      ]),
    )
  }

  private update(
    pgs: Iterable<TrackedPg>,
    steps: ReadonlyMap<bigint, PoolStep>,
    place: (pg: TrackedPg) => Placement,
  ): void {
    for (const pg of pgs) {
      const step = steps.get(pg.poolId)
      if (step !== undefined) this.setState(step.pool, pg, nextPgState(step, pg.state, place(pg)))
    }
  }

  private remapPool(poolId: bigint, step: PoolStep): void {
    const { map, pool, previousPool } = step
    const old = this.pools.get(poolId) ?? []
    for (const pg of old) this.count(previousPool, pg, -1)
    const placements = placementsOf(map, poolId)
    const length = Math.max(old.length, pool.pgNum)
    const partOf = (part: number, pgNum: number): readonly [seed: number, fraction: number] => {
      if (pgNum === length || pgNum === 0) return [part, 1]
      const seed = stableMod(part, pgNum)
      return [seed, hashFractionOf(part, length) / hashFractionOf(seed, pgNum)]
    }
    const pgs = Array.from({ length }, (_, part): TrackedPg => {
      const [[parent, fraction], [seed, share]] = [partOf(part, old.length), partOf(part, pool.pgNum)]
      const {
        bytes = 0,
        allocated = 0,
        firstShare = 1,
        first = NEW_PG,
        state = NEW_PG,
        copied = 0,
        worst = 'whole',
      } = old[parent] ?? {}
      const next = nextPgState(step, state, placements[seed] ?? NO_PLACEMENT)
      return {
        poolId,
        seed,
        share,
        firstShare: firstShare * fraction,
        first,
        copied,
        bytes: bytes * fraction,
        allocated: allocated * fraction,
        state: next,
        worst: worstAfter(worst, state, next),
      }
    })
    for (const pg of pgs) this.count(pool, pg, 1)
    this.pools.set(poolId, pgs)
    this.index = undefined
  }

  private setState(pool: Pool, pg: TrackedPg, state: PgState): void {
    this.count(pool, pg, -1)
    pg.worst = worstAfter(pg.worst, pg.state, state)
    pg.state = state
    this.count(pool, pg, 1)
  }

  private loadOf(osd: number): typeof NO_LOAD {
    return (this.loads[osd] ??= { ...NO_LOAD })
  }

  /** Adds a PG to all sums, or takes it out of them. */
  private count(pool: Pool, { state, share, bytes, allocated }: TrackedPg, sign: 1 | -1): void {
    const { origin, holders, final, complete, risk } = state
    if (risk !== undefined) this.risks.set(risk, (this.risks.get(risk) ?? 0) + sign)
    for (const osd of final) if (isOsd(osd)) this.loadOf(osd).pgs += sign * share
    const { targets, released } =
      final === origin.holders && final === holders ? IN_PLACE : transfersOf(pool, state)
    if (origin.evidence !== 'clean' || targets.length > 0 || countCopies(complete) < pool.size)
      this.totals.unclean += sign
    if (targets.length > 0) this.totals.movedPgs += sign
    this.totals.movedBytes += sign * targets.length * bytes
    for (const osd of targets) {
      const load = this.loadOf(osd)
      load.pgsIn += sign
      load.bytesIn += sign * allocated
      if (origin.stat.hasWholeLog) load.logBytesIn += sign * allocated
    }
    for (const osd of released) {
      const load = this.loadOf(osd)
      load.pgsOut += sign
      load.bytesOut += sign * allocated
    }
  }
}
