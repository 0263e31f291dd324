/**
 * Tracks each pool's uptime and downtime, from one manager report to the next, while enable_availability_tracking is set. A pool is
 * unavailable when one of its PGs is not active or has unfound objects.
 *
 * Differs (output): a pool's uptime and downtime counters carry fractions of a second over from one manager report to the next.
 * Ceph drops the fractions.
 * Differs (timing): the availability of pools is updated with each manager report, whatever pool_availability_update_interval says.
 * Source: ceph src/mon/MgrStatMonitor.cc MgrStatMonitor::calc_pool_availability.
 */
import type { PoolAvailabilities, PoolAvailability } from '#ceph/codec/type/pool-availability.ts'
import { addSeconds, msOfUtime, type Utime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { PgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import type { Context } from '../contract.ts'

export const TRACKING_OPTION = 'enable_availability_tracking'

/** The initial counters of a pool. */
export const initialAvailability = (nowMs: number): PoolAvailability => {
  const now = utimeOfMs(nowMs)
  return {
    name: '',
    startedAt: now,
    uptimeSec: 0n,
    lastUptime: now,
    downtimeSec: 0n,
    lastDowntime: now,
    failureCount: 0n,
    isAvailable: true,
  }
}

/** Returns the counters updated with the manager's reported digest. */
export const updateAvailability = (
  { now, options, services }: Pick<Context, 'now' | 'options' | 'services'>,
  before: PoolAvailabilities,
  { unavailablePgs = new Map() }: PgMapDigest,
): PoolAvailabilities => {
  // While tracking is off, time counts neither as uptime nor as downtime.
  if (!options.bool(TRACKING_OPTION))
    return before.size === 0 ? before : mapPools(before, (pool) => withoutElapsedTime(pool, now))
  const { map }: { readonly map: OsdMap } = services.osdmap
  const updatedEntries = [...unavailablePgs].flatMap(([id, pgs]) => {
    const name = map.poolNames.get(id)
    if (name === undefined) return []
    return [
      [
        id,
        { ...advanceCounters(before.get(id) ?? initialAvailability(now), pgs.length === 0, now), name },
      ] as const,
    ]
  })
  return new Map(updatedEntries)
}

const mapPools = (
  pools: PoolAvailabilities,
  change: (pool: PoolAvailability) => PoolAvailability,
): PoolAvailabilities => new Map([...pools].map(([id, pool]) => [id, change(pool)]))

const withoutElapsedTime = (pool: PoolAvailability, nowMs: number): PoolAvailability => {
  const now = utimeOfMs(nowMs)
  return { ...pool, lastUptime: now, lastDowntime: now }
}

const secondsSince = (since: Utime, nowMs: number): number =>
  Math.max(0, Math.floor((nowMs - msOfUtime(since)) / 1000))

const advanceCounters = (pool: PoolAvailability, isAvailable: boolean, nowMs: number): PoolAvailability => {
  const since = pool.isAvailable ? pool.lastUptime : pool.lastDowntime
  const seconds = secondsSince(since, nowMs)
  // As in Ceph, a pool that is available again counts as available since the last report.
  const counterUpdate =
    pool.isAvailable || isAvailable
      ? { uptimeSec: pool.uptimeSec + BigInt(seconds) }
      : { downtimeSec: pool.downtimeSec + BigInt(seconds) }
  if (pool.isAvailable === isAvailable) {
    const until = addSeconds(since, seconds)
    return { ...pool, ...counterUpdate, ...(isAvailable ? { lastUptime: until } : { lastDowntime: until }) }
  }
  const now = utimeOfMs(nowMs)
  return isAvailable
    ? { ...pool, ...counterUpdate, isAvailable, lastUptime: now }
    : { ...pool, ...counterUpdate, isAvailable, lastDowntime: now, failureCount: pool.failureCount + 1n }
}
