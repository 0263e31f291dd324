/**
 * Which releases of OSDs fit a cluster. A ceph-mon of release N supports OSDs from N − 2 on, and admits one of release R only once
 * require_osd_release is at least R − 2. So with OSDs of 16, a cluster can have release 17 or 18. At 19 they could not boot. At 20 the
 * first one to be upgraded could not, and require_osd_release cannot rise while the others are up.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_boot; src/pybind/mgr/cephadm/upgrade.py _check_target_version.
 */
import { abbreviated } from '#base/abbreviated.ts'
import { memoize } from '#base/memo.ts'
import { FEATURE, type FeatureName, hasFeature } from '#ceph/codec/type/feature.ts'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { osdIds, osdIsDestroyed, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'

/** The feature that all OSDs have from a release on, oldest first. */
export const SERVER_FEATURES: ReadonlyMap<number, FeatureName> = new Map([
  [RELEASE.mimic, 'SERVER_MIMIC'],
  [RELEASE.nautilus, 'SERVER_NAUTILUS'],
  [RELEASE.octopus, 'SERVER_OCTOPUS'],
  [RELEASE.pacific, 'SERVER_PACIFIC'],
  [RELEASE.quincy, 'SERVER_QUINCY'],
  [RELEASE.reef, 'SERVER_REEF'],
  [RELEASE.squid, 'SERVER_SQUID'],
  [RELEASE.tentacle, 'SERVER_TENTACLE'],
  [RELEASE.umbrella, 'SERVER_UMBRELLA'],
])

/** From release 17 on, an OSD may be this many releases older than the monitors, and this many newer than require_osd_release. */
export const OLDER_RELEASES_MAX = 2

/** The first missing feature decides, because bits are reused: release 16 appears to have SERVER_REEF, but lacks SERVER_QUINCY. */
const releaseOfOsd = (features: bigint): number => {
  for (const [release, name] of SERVER_FEATURES) if (!hasFeature(features, FEATURE[name])) return release - 1
  return RELEASE.umbrella
}

interface OsdRelease {
  readonly osd: number
  readonly release: number
}

/** The release of each OSD at its last boot, whether it is up or down. OSDs that require_osd_release already excludes are left out. */
export const osdReleases = memoize((map: OsdMap): readonly OsdRelease[] =>
  osdIds(map)
    .filter((osd) => !osdIsDestroyed(map, osd) && osdOf(map, osd).xinfo.features !== 0n)
    .map((osd) => ({ osd, release: releaseOfOsd(osdOf(map, osd).xinfo.features) }))
    .filter(({ release }) => release >= map.requireOsdRelease),
)

export const printOsdReleases = (osds: readonly OsdRelease[]): string =>
  abbreviated(osds, ({ osd, release }) => `osd.${osd} (${releaseName(release)})`)

/** The guard of every way to raise a cluster from release `from` to `to`: names the OSDs that do not fit, and the next step. */
export const whyOsdsBlock = (map: OsdMap, from: number, to: number): string | undefined => {
  if (to <= from || to < SINCE.osdReleaseWindow) return undefined
  const oldest = to - OLDER_RELEASES_MAX
  const reachable = map.requireOsdRelease + OLDER_RELEASES_MAX
  if (to <= reachable) return undefined
  const tooOld = osdReleases(map).filter(({ release }) => release < oldest)
  const tooNew = osdReleases(map).filter(({ release }) => release > reachable)
  if (tooOld.length + tooNew.length === 0) return undefined
  const next = Math.min(oldest, reachable)
  const steps = [
    ...(from < next ? [`run 'ceph mon set-min-release ${releaseName(next)}'`] : []),
    ...(tooOld.length > 0 ? [`upgrade these OSDs to ${releaseName(next)} or purge those that are gone`] : []),
    `run 'ceph osd require-osd-release ${releaseName(next)}'`,
  ]
  const problem =
    tooOld.length > 0
      ? `too old for ${releaseName(to)}: ${printOsdReleases(tooOld)}`
      : `too new for require_osd_release ${releaseName(map.requireOsdRelease)}: ${printOsdReleases(tooNew)}`
  return `${problem}; first ${steps.join(', then ')}`
}
