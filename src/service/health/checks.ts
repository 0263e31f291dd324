/**
 * The quorum-wide health checks, which the leader runs.
 *
 * Source: ceph src/mon/HealthMonitor.cc check_for_mon_down, check_for_clock_skew, check_if_msgr2_enabled,
 * check_mon_crush_loc_stretch_mode.
 */
import { printGeneral } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { ipOf, printAddrvec, msgr2Addr } from '#ceph/codec/type/entity-addr.ts'
import { HEALTH, type HealthCheck, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import { addrsOfRank } from '#ceph/map/mon-map/rank.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Context } from '../contract.ts'
import { profileHealth } from '../osdmap/erasure/profile-health.ts'
import { restoredHealth } from '../osdmap/restored.ts'
import { olderOsdmapCheck } from './older-osdmap.ts'

type Check = readonly [code: string, check: HealthCheck]

export const leaderHealth = (context: Context, incompleteSinceMs = context.quorum.sinceMs): HealthCheckMap =>
  new Map([
    ...monDownCheck(context, incompleteSinceMs),
    ...clockSkewCheck(context),
    ...msgr2NotEnabledCheck(context),
    ...unknownLocationsCheck(context),
    ...profileHealth(context),
    ...colocatedCheck(context),
    ...olderOsdmapCheck(context),
    ...restoredHealth(context),
  ])

const warningCheck = (code: string, summary: string, detail: readonly string[], count: number): Check => [
  code,
  { severity: HEALTH.WARN, summary, detail, count: BigInt(count) },
]

// MON_DOWN is not raised within mon_down_mkfs_grace of the cluster's creation, so that the monitors have time to join.
const monDownCheck = (context: Context, incompleteSinceMs: number): readonly Check[] => {
  const { monmap, quorum, now, options } = context
  if (now <= msOfUtime(monmap.created) + options.ms('mon_down_mkfs_grace')) return []
  const downRanks = [...monmap.ranks.keys()].filter(
    (rank) => !quorum.ranks.includes(rank) && !isWithinGrace(context, rank, incompleteSinceMs),
  )
  if (downRanks.length === 0) return []
  const names = quorum.ranks.map((rank) => monmap.ranks[rank]).join(',')
  // A monitor within its grace period raises no warning and has no detail line, but it is counted.
  const count = monmap.ranks.length - quorum.ranks.length
  const summary = `${count}/${monmap.ranks.length} mons down, quorum ${names}`
  const detail = downRanks.map((rank) => {
    const addrs = printAddrvec(addrsOfRank(monmap, rank))
    return `mon.${monmap.ranks[rank]} (rank ${rank}) addr ${addrs} is down (out of quorum)`
  })
  return [warningCheck('MON_DOWN', summary, detail, count)]
}

/**
 * Since when monitors have been missing from the quorum. A complete quorum resets this only after mon_down_uptime_grace, so that a monitor
 * that keeps leaving is reported.
 */
export const updateIncompleteSince = (
  { monmap, quorum, steadyMs, options, release }: Context,
  beforeMs: number | undefined,
): number | undefined => {
  if (release < SINCE.monDownGrace) return undefined
  if (quorum.ranks.length < monmap.ranks.length) return beforeMs ?? quorum.sinceMs
  return steadyMs - quorum.sinceMs < options.ms('mon_down_uptime_grace') ? beforeMs : undefined
}

// From release 18 on, MON_DOWN has a grace period: for all monitors after the leader's start, and for a recently added monitor if the
// monmap records when it was added.
// Differs (timing): the grace period of MON_DOWN, mon_down_uptime_grace, also ends once a monitor has been missing for that long. In Ceph
// each restart of the leader begins it again.
const isWithinGrace = (
  { monmap, now, steadyMs, startedMs, options, release }: Context,
  rank: number,
  incompleteSinceMs: number,
): boolean => {
  if (release < SINCE.monDownGrace) return false
  const addedTime = monmap.mons.get(monmap.ranks[rank] ?? '')?.timeAdded
  return (
    steadyMs - Math.min(startedMs, incompleteSinceMs) < options.ms('mon_down_uptime_grace') ||
    (addedTime !== undefined && now - msOfUtime(addedTime) < options.ms('mon_down_added_grace'))
  )
}

/** Checks that each monitor's location in a stretch cluster exists in the CRUSH map. The tiebreaker is exempt. */
const unknownLocationsCheck = ({ monmap, services, release }: Context): readonly Check[] => {
  if (release < SINCE.monLocationCheck || !monmap.stretchModeEnabled) return []
  const { crush } = services.osdmap.map
  const unknownLocations = sortedEntries(monmap.mons, byBytes)
    .flatMap(([name, { crushLoc }]) => (name === monmap.tiebreakerMon ? [] : [...crushLoc.values()]))
    .filter((name) => itemIdOfName(crush, name) === undefined)
  if (unknownLocations.length === 0) return []
  const detail = unknownLocations.map((name) => `CRUSH location ${name} does not exist`)
  const summary = `${unknownLocations.length} monitor(s) have nonexistent CRUSH location`
  return [warningCheck('NONEXISTENT_MON_CRUSH_LOC_STRETCH_MODE', summary, detail, unknownLocations.length)]
}

const colocatedCheck = ({ monmap, options }: Context): readonly Check[] => {
  if (!options.bool('mon_warn_on_colocated_monitors')) return []
  const names = Map.groupBy([...monmap.mons.keys()].sort(byBytes), (name) => {
    const addr = msgr2Addr(monmap.mons.get(name)?.publicAddrs ?? [])
    return addr === undefined ? '' : ipOf(addr)
  })
  const shared = [...names].filter(([ip, mons]) => ip !== '' && mons.length > 1)
  if (shared.length === 0) return []
  const summary = shared.map(
    ([ip, mons]) => `${mons.length} monitors (${mons.join()}) share the same ip = ${ip}\n`,
  )
  const detail = shared.flatMap(([, mons]) =>
    mons.map((name) => `mon.${name} is on the same node as another monitor\n`),
  )
  return [warningCheck('MON_COLOCATED', summary.join(''), [detail.join('')], 1)]
}

const clockSkewCheck = ({ monmap, clocks }: Context): readonly Check[] => {
  const { allowed } = clocks
  const skewed = [...clocks.skews].filter(([, skew]) => Math.abs(skew) > allowed)
  if (skewed.length === 0) return []
  const name = (rank: number): string => `mon.${monmap.ranks[rank] ?? rank}`
  const summary = `clock skew detected on ${skewed.map(([rank]) => name(rank)).join(', ')}`
  const detail = skewed.map(([rank, skew]) => {
    const latency = printGeneral(clocks.latencies.get(rank) ?? 0)
    return `${name(rank)} ${describeSkew(Math.abs(skew), allowed)} (latency ${latency}s)`
  })
  return [warningCheck('MON_CLOCK_SKEW', summary, detail, detail.length)]
}

/** Formats a clock skew and its limit, both in seconds. Source: ceph src/mon/Monitor.cc Monitor::timecheck_status. */
export const describeSkew = (skew: number, allowed: number): string =>
  `clock skew ${printGeneral(skew)}s > max ${printGeneral(allowed)}s`

const msgr2NotEnabledCheck = ({ monmap, options }: Context): readonly Check[] => {
  if (!options.bool('mon_warn_on_msgr2_not_enabled') || !options.bool('ms_bind_msgr2')) return []
  const v1OnlyMons = sortedEntries(monmap.mons, byBytes)
    .map(([, mon]) => mon)
    .filter((mon) => msgr2Addr(mon.publicAddrs) === undefined)
  if (v1OnlyMons.length === 0) return []
  const detail = v1OnlyMons.map(
    (mon) => `mon.${mon.name} is not bound to a msgr2 port, only ${printAddrvec(mon.publicAddrs)}`,
  )
  return [
    warningCheck(
      'MON_MSGR2_NOT_ENABLED',
      `${detail.length} monitors have not enabled msgr2`,
      detail,
      detail.length,
    ),
  ]
}
