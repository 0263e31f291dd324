/**
 * Health checks that depend on the release: all OSDs run a newer release than require_osd_release; a stretch
 * cluster does not have two sites, or its sites differ in weight; OSDs are outside public_network.
 *
 * Source: ceph src/osd/OSDMap.cc OSDMap::check_health; texts recorded from 18.2.7 and 20.2.4.
 */
import { Memo } from '#base/memo.ts'
import { splitOptionList } from '#base/text.ts'
import { networkContains } from '#ceph/auth/cap/cap-network.ts'
import { type EntityAddr, ipOf } from '#ceph/codec/type/entity-addr.ts'
import { FEATURE, hasFeature } from '#ceph/codec/type/feature.ts'
import { HEALTH, type HealthCheck, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { bucketOf } from '#ceph/map/crush/crush-map.ts'
import { type Osd, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { upOsdFeatures } from '#ceph/map/osd-map/up-features.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Context } from '../contract.ts'
import { storedHealth } from '../health/gather.ts'
import { areUneven, bucketsOfType, formatPercent, weightDeltaMax } from './stretch/enable.ts'
import { splitSiteWarnings } from './stretch/peering-bucket.ts'

type Check = readonly [code: string, check: HealthCheck]

type ReleaseAndOptions = Pick<Context, 'release' | 'options'>

export const checkReleaseHealth = (context: ReleaseAndOptions, map: OsdMap): HealthCheckMap =>
  new Map([
    ...checkUpgradeFinished(context.release, map),
    ...checkSiteWeights(context, map),
    ...checkSplitSites(map),
    ...(context.release >= SINCE.unreachableOsdCheck
      ? checkUnreachableOsds(context.options.string('public_network'), map)
      : []),
  ])

/**
 * The OSD features that identify each release, newest first. OSDs of release 16 appear to have the feature of release 18, but not that of
 * 17, so 18 requires both.
 */
const RELEASE_FEATURES: readonly (readonly [release: number, features: bigint])[] = [
  [RELEASE.umbrella, FEATURE.SERVER_UMBRELLA],
  [RELEASE.tentacle, FEATURE.SERVER_TENTACLE],
  [RELEASE.squid, FEATURE.SERVER_SQUID],
  [RELEASE.reef, FEATURE.SERVER_REEF | FEATURE.SERVER_QUINCY],
  [RELEASE.quincy, FEATURE.SERVER_QUINCY],
  [RELEASE.pacific, FEATURE.SERVER_PACIFIC],
  [RELEASE.octopus, FEATURE.SERVER_OCTOPUS],
  [RELEASE.nautilus, FEATURE.SERVER_NAUTILUS],
]

const checkUpgradeFinished = (release: number, map: OsdMap): readonly Check[] => {
  const features = upOsdFeatures(map)
  const runningRelease = RELEASE_FEATURES.find(
    ([candidate, mask]) => candidate <= release && hasFeature(features, mask),
  )?.[0]
  if (runningRelease === undefined || runningRelease <= map.requireOsdRelease) return []
  const name = releaseName(runningRelease)
  const text = `all OSDs are running ${name} or later but require_osd_release < ${name}`
  return [['OSD_UPGRADE_FINISHED', { severity: HEALTH.WARN, summary: text, detail: [text], count: 0n }]]
}

/** Whether OSD_UPGRADE_FINISHED has become due without a new osdmap, because the cluster's release has risen. */
export const lacksUpgradeWarning = ({ release, services, store }: Context): boolean =>
  services.osdmap.map.requireOsdRelease < release &&
  checkUpgradeFinished(release, services.osdmap.map).some(
    ([code]) => !storedHealth(store, 'osdmap').has(code),
  )

const createWarning = (code: string, summary: string): readonly Check[] => [
  [code, { severity: HEALTH.WARN, summary, detail: [], count: 0n }],
]

const checkSiteWeights = (context: ReleaseAndOptions, { crush, stretchMode }: OsdMap): readonly Check[] => {
  if (!stretchMode.enabled) return []
  const weights = bucketsOfType(crush, stretchMode.bucket).map((id) => bucketOf(crush, id)?.weight ?? 0)
  if (weights.length !== 2)
    return createWarning('INCORRECT_NUM_BUCKETS_STRETCH_MODE', 'Stretch mode buckets != 2')
  const [firstWeight = 0, secondWeight = 0] = weights
  const delta = weightDeltaMax(context)
  if (!areUneven(firstWeight, secondWeight, delta)) return []
  return context.release < SINCE.stretchWeightDelta
    ? createWarning('UNEVEN_WEIGHTS_STRETCH_MODE', 'Stretch mode buckets have different weights!')
    : createWarning(
        'STRETCH_MODE_BUCKET_WEIGHT_IMBALANCE',
        `Stretch mode buckets differ in weight by more than ${formatPercent(delta)}`,
      )
}

// Differs (output): STRETCH_RULE_SPLITS_SITE and the replies to `mon enable_stretch_mode` and `osd pool set` warn of a rule that takes
// several device classes from one site.
const checkSplitSites = (map: OsdMap): readonly Check[] => {
  const detail = splitSiteWarnings(map)
  const summary = `${detail.length} crush rule(s) of stretch pools do not ensure copies at several sites`
  return detail.length === 0
    ? []
    : [['STRETCH_RULE_SPLITS_SITE', { severity: HEALTH.WARN, summary, detail, count: BigInt(detail.length) }]]
}

// The results of the public_network check, cached per OSD object because an epoch shares most of these objects with the previous epoch.
const networkChecks = new Memo<Osd, { readonly networks: string; readonly isOutside: boolean }>()

// Differs (output): OSD_UNREACHABLE is also reported while a stretch cluster does not have two sites; Ceph then skips the check.
const checkUnreachableOsds = (networks: string, map: OsdMap): readonly Check[] => {
  const networkList = splitOptionList(networks)
  if (networkList.length === 0) return []
  const isInsideByHost = new Map<string, boolean>()
  const isInside = (addr: EntityAddr): boolean => {
    const result =
      isInsideByHost.get(ipOf(addr)) ?? networkList.some((network) => networkContains(network, addr))
    isInsideByHost.set(ipOf(addr), result)
    return result
  }
  const detail = map.osds.flatMap((osd, id) => {
    if (!osdIsUp(map, id)) return []
    let result = networkChecks.get(osd)
    if (result?.networks !== networks) {
      // Ceph checks the first two addresses, and skips an OSD that has only one.
      const addrs = unpackAddrs(osd.clientAddrs).slice(0, 2)
      result = { networks, isOutside: addrs.length === 2 && !addrs.every(isInside) }
      networkChecks.set(osd, result)
    }
    return result.isOutside ? [`osd.${id}'s public address is not in '${networks}' subnet`] : []
  })
  const summary = `${detail.length} osds(s) ${detail.length === 1 ? 'is' : 'are'} not reachable`
  return detail.length === 0
    ? []
    : [['OSD_UNREACHABLE', { severity: HEALTH.ERR, summary, detail, count: BigInt(detail.length) }]]
}
