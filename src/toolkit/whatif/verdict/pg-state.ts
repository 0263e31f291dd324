/**
 * Follows the copies of one PG through the steps, and names its risks.
 *
 * Source: ceph src/mgr/DaemonServer.cc _check_offlines_pgs, for what `osd ok-to-stop` refuses.
 */
import { sameNumbers } from '#base/ordered.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { isOsd } from '#ceph/map/crush/crush-map.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { osdIsDestroyed, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { mappedOsds, type Placement } from '#ceph/map/osd-map/placement.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import {
  canDecode,
  type Condition,
  conditionOf,
  countCopies,
  filterCopies,
  finalOsds,
  isServing,
  isWorse,
  type OsdSet,
  osdDifference,
} from '../availability.ts'
import { PG_STATES, type PgStat } from '../statistics.ts'
import { doubt, type Finding, harm, REMEDY } from './finding.ts'

/** A PG before the first step, or after the last `wait`. */
interface PgOrigin {
  readonly acting: OsdSet
  readonly holders: OsdSet
  readonly condition: Condition
  readonly stat: PgStat
  /** `unknown`: the PG has no report that matches the osdmap. `new`: a step creates the PG. */
  readonly evidence: 'clean' | 'active' | 'inactive' | 'unknown' | 'new'
}

export interface PgState {
  readonly origin: PgOrigin
  /** The sets that the osdmap assigns; their order may be outdated. */
  readonly up: OsdSet
  readonly acting: OsdSet
  /** The OSDs with a copy if no data moves between the steps, including those that are down. */
  readonly holders: OsdSet
  /** The holders that lack no object. An OSD that has been down has missed writes. */
  readonly complete: OsdSet
  /** The OSDs with a copy when recovery has finished. */
  readonly final: OsdSet
  /** The sets to which the data may have moved between earlier steps, without the OSDs that have stopped since. */
  readonly interim: readonly OsdSet[]
  /** For a PG that is down: the stopped OSDs that may have its newest writes. It stays down until one of them returns. */
  readonly awaited: OsdSet | undefined
  readonly condition: Condition
  /** Whether a step has left the up set too small, so that the OSDs request a lasting pg_temp. */
  readonly needsPgTemp?: boolean
  readonly risk: PgRisk | undefined
}

/** What holds for the PGs with each risk, and what would settle it, if it is a doubt. */
const RISKS = {
  unmapped: ['are mapped to no OSD'],
  down: ['have too few copies left to be read or recovered'],
  inactive: ['fall below min_size'],
  inactiveAtFirst: ['fall below min_size until they are recovered'],
  sites: ['of stretch pools have copies in too few sites'],
  lost: ['lose copies without which they can never be recovered'],
  unfound: ['are still recovering, and lose the OSDs that have their newest writes'],
  incomplete: [
    'may keep fewer than min_size copies with all writes, which `ceph osd ok-to-stop` refuses',
    REMEDY.recovery,
  ],
  alreadyInactive: ['are inactive already, and lose another copy', REMEDY.recovery],
  unreported: ['lose redundancy, and their state is unknown', REMEDY.statistics],
  unsized: ['of unknown size move, and may fill an OSD', REMEDY.statistics],
  undecided: [
    'lose more shards than their erasure code is guaranteed to repair',
    'stop fewer OSDs at a time',
  ],
  moved: ['are inactive if their data has moved by then', REMEDY.recovery],
  pinned: [
    'are mapped to no OSD, and serve only if an earlier step has given them a pg_temp in time',
    'correct the CRUSH rule or hierarchy',
  ],
  misplaced: ['are mapped to one OSD twice, or to too few sites', 'correct the CRUSH rule'],
  unborn: [
    'of a new pool do not become active, so its clients would hang',
    'choose a rule and a size that the OSDs can satisfy',
  ],
} as const satisfies Record<string, readonly [text: string, remedy?: string]>
type PgRisk = keyof typeof RISKS

export const pgFindings = (counts: ReadonlyMap<string, number>): readonly Finding[] =>
  Object.entries<readonly [string, string?]>(RISKS).flatMap(([risk, [text, remedy]]) => {
    const [lasting = 0, passing = 0] = [counts.get('inactive'), counts.get('inactiveAtFirst')]
    const isBelowMinSize = risk.startsWith('inactive')
    if ((counts.get(risk) ?? 0) === 0 || (risk === 'inactiveAtFirst' && lasting > 0)) return []
    const count = isBelowMinSize ? lasting + passing : (counts.get(risk) ?? 0)
    const [reason, kind] = [`${count} PGs ${text}`, isBelowMinSize ? 'inactive' : risk]
    return remedy === undefined ? harm(reason, kind, count) : doubt(reason, remedy, kind, count)
  })

const evidenceOf = ({ state, acting: reported }: PgStat, acting: OsdSet): PgOrigin['evidence'] => {
  if (
    state === 0 ||
    (state & PG_STATES.stale) !== 0 ||
    (reported.length > 0 && !sameNumbers(reported, acting))
  )
    return 'unknown'
  if ((state & PG_STATES.active) === 0) return 'inactive'
  return (state & PG_STATES.clean) !== 0 && (state & PG_STATES.damaged) === 0 ? 'clean' : 'active'
}

/** Those of the stopped OSDs `osds` that were the last to run. */
const lastToStop = (map: OsdMap, osds: OsdSet): OsdSet => {
  const downAt = (osd: number): number => map.osds[osd]?.info.downAt ?? -1
  return osds.filter((osd) => isOsd(osd) && osds.every((other) => downAt(other) <= downAt(osd)))
}

const NO_SETS: readonly OsdSet[] = []

export const initialPgState = (
  map: OsdMap,
  poolId: bigint,
  pool: Pool,
  seed: number,
  { up, acting }: Placement,
  stat: PgStat,
): PgState => {
  const evidence = evidenceOf(stat, acting)
  const isStopped = (osd: number): boolean => !osdIsUp(map, osd) && !osdIsDestroyed(map, osd)
  // The acting set of a PG whose OSDs have all stopped may consist of empty OSDs; its last report names those with the data.
  const isOrphaned = stat.acting.length > 0 && !stat.acting.some((osd) => osdIsUp(map, osd))
  const isReportedDown = (stat.state & PG_STATES.down) !== 0 && (evidence === 'inactive' || isOrphaned)
  const stopped =
    isOrphaned || isReportedDown || countCopies(acting) < pool.size
      ? filterCopies(pool, mappedOsds(map, pgKey({ pool: poolId, seed })).mapped, isStopped)
      : undefined
  const holders = stopped === undefined ? acting : finalOsds(pool, isOrphaned ? stat.acting : acting, stopped)
  // The statistics do not say which copy of an inconsistent PG is damaged.
  const intact = (stat.state & PG_STATES.damaged) === 0 ? stat.complete : []
  const complete = intact === undefined ? acting : filterCopies(pool, acting, (osd) => intact.includes(osd))
  const condition = isOrphaned || isReportedDown ? 'down' : conditionOf(map, pool, acting)
  // The OSDs that report a PG as down lack its newest writes.
  const newest = isReportedDown
    ? (stopped ?? []).filter((osd) => !stat.acting.includes(osd))
    : isOrphaned
      ? stat.acting
      : condition === 'down' && stopped?.some(isOsd) === true
        ? stopped
        : undefined
  return {
    origin: { acting, holders, condition, stat, evidence },
    up,
    acting,
    holders,
    complete,
    final:
      condition === 'down'
        ? filterCopies(pool, holders, (osd) => osdIsUp(map, osd))
        : finalOsds(pool, up, acting),
    interim: NO_SETS,
    awaited: newest && lastToStop(map, newest),
    condition,
    risk: undefined,
  }
}

/** The copies that the PG gains and loses from its origin to its final OSDs. An OSD that is wiped and filled again does both. */
export const transfersOf = (pool: Pool, { origin, holders, final }: PgState) => {
  const kept =
    holders === origin.holders ? holders : filterCopies(pool, origin.holders, (osd) => holders.includes(osd))
  const targets = osdDifference(pool, final, kept)
  const staying = kept === origin.holders ? final : filterCopies(pool, final, (osd) => !targets.includes(osd))
  return { targets, released: osdDifference(pool, origin.holders, staying) }
}

/** One change of the osdmap, for the PGs of one pool. */
export interface PoolStep {
  readonly previous: OsdMap
  readonly map: OsdMap
  readonly previousPool: Pool
  readonly pool: Pool
  /** The OSDs that the change destroys, removes or declares lost. */
  readonly wiped: ReadonlySet<number>
}

const outageRisk = (
  { map, pool }: PoolStep,
  old: PgState,
  { condition, final }: PgState,
  live: OsdSet,
): PgRisk => {
  if ((old.needsPgTemp === true || old.risk === 'pinned') && isServing(conditionOf(map, pool, live)))
    return 'pinned'
  if (condition === 'down') return canDecode(map, pool, live) === false ? 'down' : 'unmapped'
  if (countCopies(live) >= pool.minSize) return 'sites'
  return isServing(conditionOf(map, pool, final)) ? 'inactiveAtFirst' : 'inactive'
}

/** The risk for a PG that loses a copy, or needs more copies, and has enough by their number alone. */
const redundancyRisk = (
  { map, pool, previousPool }: PoolStep,
  old: PgState,
  { origin, complete }: PgState,
): PgRisk | undefined => {
  if (origin.evidence === 'unknown') return 'unreported'
  if (origin.evidence === 'inactive' || !isServing(old.condition)) return 'alreadyInactive'
  const isDecodable = canDecode(map, pool, complete)
  if (
    isDecodable === false &&
    origin.stat.isRecovering &&
    pool.size === previousPool.size &&
    canDecode(map, pool, old.complete) === true
  )
    return 'unfound'
  // Degraded stretch mode lowers min_size only after the OSDs have stopped.
  const needed = pool.size === previousPool.size ? Math.max(pool.minSize, previousPool.minSize) : pool.minSize
  if (isDecodable === false || countCopies(complete) < needed) return 'incomplete'
  return isDecodable === undefined ? 'undecided' : undefined
}

/** The sets that have the PG if its data has moved by the time of this step. */
const interimSets = (pool: Pool, { interim, final, holders }: PgState): readonly OsdSet[] =>
  final === holders ||
  osdDifference(pool, final, holders).length === 0 ||
  interim.some((set) => sameNumbers(set, final))
    ? interim
    : [...interim, final]

const riskOf = (step: PoolStep, old: PgState, next: PgState, live: OsdSet): PgRisk | undefined => {
  const { previous, map, pool, previousPool } = step
  const { origin, condition, final } = next
  if (next.holders !== old.holders && canDecode(map, pool, next.holders) === false) return 'lost'
  if (!isServing(condition) && (isWorse(condition, origin.condition) || isWorse(condition, old.condition)))
    return outageRisk(step, old, next, live)
  const isWeakened =
    pool.minSize > previousPool.minSize ||
    old.holders.some((osd) => osdIsUp(previous, osd) && !live.includes(osd))
  const risk = isWeakened ? redundancyRisk(step, old, next) : undefined
  if (risk !== undefined || !isServing(condition)) return risk
  const fails = (copies: OsdSet): boolean =>
    !isServing(conditionOf(map, pool, copies)) || canDecode(map, pool, copies) !== true
  if (next.interim.some((copies) => copies !== old.final && !old.interim.includes(copies) && fails(copies)))
    return 'moved'
  if (sameNumbers(final, old.final)) return undefined
  if (
    (pool.type === POOL_TYPE.replicated && final.some((osd, i) => final.indexOf(osd) < i)) ||
    !isServing(conditionOf(map, pool, final))
  )
    return 'misplaced'
  return !origin.stat.isKnown && osdDifference(pool, final, next.holders).length > 0 ? 'unsized' : undefined
}

export const nextPgState = (step: PoolStep, old: PgState, { up, acting }: Placement): PgState => {
  const { previous, map, pool, previousPool, wiped } = step
  const { origin } = old
  if (origin.evidence === 'new') {
    const condition = conditionOf(map, pool, up)
    // Pools are commonly created before the first OSD runs.
    const isStuck = !isServing(condition) && map.osds.some((_, osd) => osdIsUp(map, osd))
    return {
      ...old,
      up,
      acting,
      holders: up,
      complete: up,
      final: up,
      condition,
      risk: isStuck ? 'unborn' : undefined,
    }
  }
  const isUp = (osd: number): boolean => osdIsUp(map, osd)
  let holders = wiped.size === 0 ? old.holders : filterCopies(pool, old.holders, (osd) => !wiped.has(osd))
  if (pool.size < previousPool.size && pool.type === POOL_TYPE.replicated) {
    const rank = (osd: number): number => Number(up.includes(osd)) + Number(isUp(osd))
    holders = holders.toSorted((a, b) => rank(b) - rank(a)).slice(0, pool.size)
  }
  const live = filterCopies(pool, holders, isUp)
  const stillAwaited = old.awaited?.filter((osd) => !wiped.has(osd))
  const complete =
    old.complete === holders
      ? live
      : filterCopies(pool, live, (osd) => old.complete.includes(osd) || stillAwaited?.includes(osd) === true)
  const condition = stillAwaited?.some(isUp) === false ? 'down' : conditionOf(map, pool, live, acting)
  const awaited =
    condition !== 'down'
      ? undefined
      : (stillAwaited ??
        (canDecode(map, pool, live) === false
          ? holders.filter((osd) => osdIsUp(previous, osd) && !isUp(osd))
          : undefined))
  const final = condition === 'down' ? live : finalOsds(pool, up, live)
  const sets = interimSets(pool, old)
  const interim = sets.length === 0 ? NO_SETS : sets.map((set) => filterCopies(pool, set, isUp))
  const needsPgTemp = isServing(condition) && final !== up && countCopies(final) > countCopies(up)
  const next = {
    origin,
    up,
    acting,
    holders,
    complete,
    final,
    interim,
    awaited,
    condition,
    needsPgTemp,
    risk: undefined,
  }
  const risk = riskOf(step, old, next, live)
  return risk === undefined ? next : { ...next, risk }
}
