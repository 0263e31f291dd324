/**
 * DAEMON_OLD_VERSION: daemons have run different versions of Ceph for longer than mon_warn_older_version_delay.
 *
 * Differs (output): for DAEMON_OLD_VERSION, versions are compared numerically, and mon_warn_older_version_delay counts from when the
 * versions first differ. Ceph 16.2.15 compares versions as text, and counts the delay from the monitor's start.
 * Differs (output): DAEMON_OLD_VERSION names the remedy for Monclave's monitors. The point release that they report by default makes no
 * daemon of the same release count as old.
 * Source: ceph src/mon/HealthMonitor.cc HealthMonitor::check_for_older_version.
 */
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { allDaemons } from '#ceph/map/fs-map/fs-map-query.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { releaseInfoOf } from '#ceph/map/release.ts'
import type { Context } from '../contract.ts'
import { storedMetadata } from '../osdmap/osd/metadata.ts'
import { warnsOfFilestore } from './filestore.ts'

/** The longest interval between checks; versions rarely change. */
const CHECK_INTERVAL_MS_MAX = 300_000
/** The number of checks per mon_warn_older_version_delay, so that a short delay is not exceeded by much. */
const CHECKS_PER_DELAY = 10
/** The number of OSDs whose metadata is read after each tick. */
const OSDS_PER_TICK = 500

type DaemonsByVersion = ReadonlyMap<string, readonly string[]>

/** An unfinished scan of the OSDs' metadata. */
interface OsdScan {
  /** The key at which the scan resumes. */
  readonly from: string
  readonly osds: DaemonsByVersion
  readonly filestores: number
}

export interface Versions {
  /** When the last scan of all daemons was completed, on the `steadyMs` clock. */
  readonly checkedMs: number
  readonly scan?: OsdScan
  /** Since when this leader and its predecessors have been scanning without completing a scan. */
  readonly scanSinceMs?: number | undefined
  /**
   * Since when the versions have differed: the time of the last scan that found them equal, or of the first scan. Undefined while they are
   * equal.
   */
  readonly mixedSinceMs?: number | undefined
  /** Maps each version except the newest to the names of the daemons that run it. */
  readonly older: DaemonsByVersion
  /** The number of OSDs that use Filestore, counted in the same scan. */
  readonly filestores: number
}

export const UNCHECKED_VERSIONS: Versions = { checkedMs: 0, older: new Map(), filestores: 0 }
const NEW_SCAN: OsdScan = { from: '', osds: new Map(), filestores: 0 }

const isCheckEnabled = (context: Context): boolean =>
  context.options.bool('mon_warn_on_older_version') || warnsOfFilestore(context)

/** Whether `updateVersions` has anything to do. */
export const areVersionsDue = (context: Context, before: Versions): boolean => {
  if (!isCheckEnabled(context))
    return before.checkedMs !== 0 || (before.scan ?? before.scanSinceMs ?? before.mixedSinceMs) !== undefined
  const intervalMs = Math.min(
    CHECK_INTERVAL_MS_MAX,
    context.options.ms('mon_warn_older_version_delay') / CHECKS_PER_DELAY,
  )
  return before.scan !== undefined || context.steadyMs - before.checkedMs >= intervalMs
}

/** Whether elections have restarted the scan for so long that it must continue without waiting for ticks. */
export const isScanOverdue = ({ scanSinceMs }: Versions, steadyMs: number): boolean =>
  scanSinceMs !== undefined && steadyMs - scanSinceMs > CHECK_INTERVAL_MS_MAX

/** Advances the scan of the daemons' versions; returns `before` itself if no scan is due. */
export const updateVersions = (context: Context, before: Versions): Versions => {
  if (!areVersionsDue(context, before)) return before
  if (!isCheckEnabled(context)) return UNCHECKED_VERSIONS
  const { steadyMs } = context
  const { scan, ...previous } = before
  const { from, osds, filestores } = continueScan(context, scan ?? NEW_SCAN)
  if (from !== undefined) {
    const scanSinceMs = before.checkedMs === 0 ? (before.scanSinceMs ?? steadyMs) : undefined
    return { ...previous, scan: { from, osds, filestores }, scanSinceMs }
  }
  const older = olderDaemons(
    [groupByVersion(monDaemons(context)), osds, groupByVersion(mgrAndMdsDaemons(context))].reduce(
      mergeGroups,
    ),
    monclaveMonitors(context),
  )
  return {
    checkedMs: steadyMs,
    older,
    filestores,
    ...(older.size === 0
      ? {}
      : { mixedSinceMs: before.mixedSinceMs ?? (before.checkedMs === 0 ? steadyMs : before.checkedMs) }),
  }
}

/** Scans the next batch of OSDs; `from` is undefined after the last one. */
const continueScan = (
  context: Context,
  { from, osds, filestores: before }: OsdScan,
): Omit<OsdScan, 'from'> & { readonly from: string | undefined } => {
  const { map } = context.services.osdmap
  const upOsds: Daemon[] = []
  let next: string | undefined
  let count = 0
  let filestores = before
  for (const [key, read] of storedMetadata(context, from, ['ceph_version_short', 'osd_objectstore'])) {
    if (count++ === OSDS_PER_TICK) {
      next = key
      break
    }
    const fields = read()
    if (fields?.get('osd_objectstore') === 'filestore') filestores++
    if (osdIsUp(map, Number(key))) upOsds.push([`osd.${key}`, fields])
  }
  return { from: next, osds: mergeGroups(osds, groupByVersion(upOsds)), filestores }
}

/** A version that only Monclave's monitors report, and by default, is no sign that newer packages of that release are installed. */
const olderDaemons = (daemons: DaemonsByVersion, ownMonitors: ReadonlySet<string>): DaemonsByVersion => {
  const older = [...daemons].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
  const [newest = '', names = []] = older.pop() ?? []
  const release = Number.parseInt(newest, 10)
  const isDefault = newest === releaseInfoOf(release).version && names.every((name) => ownMonitors.has(name))
  const isSameRelease = Number.parseInt(older.at(-1)?.[0] ?? '', 10) === release
  return new Map(isDefault && isSameRelease ? older.slice(0, -1) : older)
}

const groupByVersion = (daemons: readonly Daemon[]): DaemonsByVersion => {
  const names = new Map<string, string[]>()
  for (const [name, fields] of daemons) {
    const version = fields?.get('ceph_version_short')
    if (version === undefined) continue
    names.getOrInsert(version, []).push(name)
  }
  return names
}

const mergeGroups = (a: DaemonsByVersion, b: DaemonsByVersion): DaemonsByVersion =>
  new Map([
    ...a,
    ...[...b].map(([version, names]) => [version, [...(a.get(version) ?? []), ...names]] as const),
  ])

type Daemon = readonly [name: string, fields: ReadonlyMap<string, string> | undefined]

const monDaemons = ({ monmap, services }: Context): readonly Daemon[] =>
  monmap.ranks.map((name, rank) => [`mon.${name}`, services.monmap.metadata.get(rank)])

const monclaveMonitors = (context: Context): ReadonlySet<string> =>
  new Set(
    monDaemons(context).flatMap(([name, fields]) => (fields?.has(NEWEST_RELEASE_FIELD) === true ? name : [])),
  )

/** No package of Ceph changes the version of Monclave's monitors. */
const remedies = (context: Context, older: DaemonsByVersion): readonly string[] => {
  const ownMonitors = monclaveMonitors(context)
  const names = [...older.values()].flat().filter((name) => ownMonitors.has(name))
  return names.length === 0
    ? []
    : [
        `Ceph's packages do not update Monclave (${names.join(' ')}): upgrade it or its image, or set monclave_ceph_version to the output of ` +
          "'ceph --version' and restart it; a newer release needs 'ceph mon set-min-release'",
      ]
}

const mgrAndMdsDaemons = (context: Context): readonly Daemon[] => {
  const { mgr, mdsmap } = context.services
  return [
    ...[...mgr.metadata].map(([name, fields]) => [`mgr.${name}`, fields] as const),
    ...allDaemons(mdsmap.map).map(({ gid, name }) => [`mds.${name}`, mdsmap.metadata.get(gid)] as const),
  ]
}

export const oldVersionHealth = (
  context: Context,
  { mixedSinceMs = context.steadyMs, older, checkedMs }: Versions,
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const { steadyMs, options, services } = context
  if (!options.bool('mon_warn_on_older_version')) return []
  // A new leader keeps its predecessor's warning until its own first scan is complete.
  if (checkedMs === 0)
    return [...services.health.leaderChecks].filter(([code]) => code === 'DAEMON_OLD_VERSION')
  if (older.size === 0 || steadyMs - mixedSinceMs < options.ms('mon_warn_older_version_delay')) return []
  const count = [...older.values()].flat().length
  const who = count === 1 ? 'is a daemon' : 'are daemons'
  const what = older.size === 1 ? 'an older version' : 'multiple old versions'
  const lines = [...older].map(
    ([version, names]) =>
      `${names.join(' ')} ${names.length === 1 ? 'is' : 'are'} running an older version of ceph: ${version}`,
  )
  const detail = [...lines, ...remedies(context, older)]
  const severity = older.size === 1 ? HEALTH.WARN : HEALTH.ERR
  const summary = `There ${who} running ${what} of ceph`
  return [['DAEMON_OLD_VERSION', { severity, summary, detail, count: BigInt(older.size) }]]
}
