/** The health checks that a change raises, alters or clears: those of the osdmap service, and the manager's PG checks. */
import { HEALTH, type HealthCheck, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { countInOsds, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '#service/contract.ts'
import { checkOsdMapHealth } from '#service/osdmap/health.ts'
import { checkReleaseHealth } from '#service/osdmap/health-release.ts'
import { mapOf, commitIncremental } from './copy.ts'
import { type Level, levelOf, type OsdChange } from './fullness.ts'
import type { Change, Conditions, PoolChange } from './movement.ts'

export interface HealthChange {
  readonly code: string
  readonly change: 'raised' | 'altered' | 'cleared'
  readonly check: HealthCheck
}

const STATE_BIT_OF_LEVEL: Readonly<Record<Level, number>> = {
  ok: 0,
  nearfull: OSD_STATE.NEARFULL,
  backfillfull: OSD_STATE.BACKFILLFULL,
  full: OSD_STATE.FULL,
}
const FULLNESS_MASK = STATE_BIT_OF_LEVEL.nearfull | STATE_BIT_OF_LEVEL.backfillfull | STATE_BIT_OF_LEVEL.full

/** Whether the OSD would stop accepting backfill before it has all its copies. */
const refusesBackfill = ({ gained, usage }: OsdChange): boolean =>
  gained > 0 && (usage?.levelAfter === 'backfillfull' || usage?.levelAfter === 'full')

/** Commits the OSDs' new fullness flags to the copy; the osdmap service derives the pools' fullness from these flags. */
export const withFullness = (copy: Context, osds: readonly OsdChange[]): Context => {
  const map = mapOf(copy)
  const newState = new Map<number, number>()
  for (const osd of osds) {
    const { id, isUp, usage } = osd
    if (!isUp || usage === undefined || usage.levelAfter === usage.levelBefore) continue
    const stopsAtBackfillfull = refusesBackfill(osd) && levelOf(map, usage.before / usage.total) !== 'full'
    const flips =
      (osdOf(map, id).state & FULLNESS_MASK) ^
      STATE_BIT_OF_LEVEL[stopsAtBackfillfull ? 'backfillfull' : usage.levelAfter]
    if (flips !== 0) newState.set(id, flips)
  }
  return newState.size === 0 ? copy : commitIncremental(copy, { newState })
}

type Check = readonly [code: string, check: HealthCheck]

const warning = (code: string, count: number, summary: string): readonly Check[] =>
  count === 0 ? [] : [[code, { severity: HEALTH.WARN, summary, detail: [], count: BigInt(count) }]]

export const sumOf = <A>(items: readonly A[], count: (item: A) => number): number =>
  items.reduce((sum, item) => sum + count(item), 0)

/** Source: ceph src/mon/PGMap.cc PGMap::get_health_checks, for the codes and their conditions. */
const checksOf = (copy: Context, pools: readonly Conditions[]): HealthCheckMap => {
  const map = mapOf(copy)
  const inactive = sumOf(pools, (pgs) => pgs.inactive + pgs.down)
  const undersized = sumOf(pools, (pgs) => pgs.degraded + pgs.inactive)
  const copies = sumOf([...map.pools.values()], ({ pgNum, size }) => pgNum * size)
  const perOsd = countInOsds(map) === 0 ? 0 : Math.floor(copies / countInOsds(map))
  const max = copy.options.int('mon_max_pg_per_osd')
  return new Map([
    ...checkOsdMapHealth(copy.options, map),
    ...checkReleaseHealth(copy, map),
    ...warning('PG_AVAILABILITY', inactive, `Reduced data availability: ${inactive} pgs inactive`),
    ...warning('PG_DEGRADED', undersized, `Degraded data redundancy: ${undersized} pgs degraded`),
    ...warning(
      'TOO_MANY_PGS',
      max > 0 && perOsd > max ? perOsd - max : 0,
      `too many PGs per OSD (${perOsd} > max ${max})`,
    ),
  ])
}

/** The changed health checks, worst first. The change's `after` must already have the new fullness. */
export const healthChanges = (
  { before, after }: Change,
  pools: readonly PoolChange[],
  osds: readonly OsdChange[],
): readonly HealthChange[] => {
  const refusingOsdCount = osds.filter(refusesBackfill).length
  const conditions = (when: 'before' | 'atOnce'): readonly Conditions[] => pools.map((pool) => pool[when])
  const checksBefore = checksOf(before, conditions('before'))
  const checksAfter = new Map([
    ...checksOf(after, conditions('atOnce')),
    ...warning(
      'PG_BACKFILL_FULL',
      refusingOsdCount,
      `Low space hindering backfill to ${refusingOsdCount} osd(s)`,
    ),
  ])
  const raisedOrAltered = [...checksAfter].flatMap(([code, check]): readonly HealthChange[] =>
    checksBefore.get(code)?.summary === check.summary
      ? []
      : [{ code, change: checksBefore.has(code) ? 'altered' : 'raised', check }],
  )
  return [
    ...raisedOrAltered.sort((a, b) => a.check.severity - b.check.severity),
    ...[...checksBefore].flatMap(([code, check]): readonly HealthChange[] =>
      checksAfter.has(code) ? [] : [{ code, change: 'cleared', check }],
    ),
  ]
}
