/**
 * Health checks that releases after 16 add: all OSDs run a newer release than the map requires, and the sites of a stretch
 * cluster are not two, or differ in weight.
 *
 * Source: ceph src/osd/OSDMap.cc OSDMap::check_health; texts recorded from 18.2.7 and 20.2.4.
 */
import { FEATURE, hasFeature } from '../../codec/type/feature.ts'
import { HEALTH, type HealthCheck, type HealthCheckMap } from '../../codec/type/health.ts'
import { RELEASE, releaseName } from '../../codec/type/release.ts'
import { isShadowItem } from '../../map/crush/location.ts'
import type { OsdMap } from '../../map/osd-map/osd-map.ts'
import { upOsdFeatures } from '../../map/osd-map/up-features.ts'
import type { Context } from '../contract.ts'

type Check = readonly [code: string, check: HealthCheck]

export const checkOfRelease = (context: Context, map: OsdMap): HealthCheckMap =>
  new Map([
    ...(context.release >= RELEASE.quincy ? upgradeFinished(context.release, map) : []),
    ...(context.release >= RELEASE.reef ? unevenSites(context, map) : []),
  ])

/** Newest first. OSDs of release 16 appear to have the feature of release 18, but not that of 17, so 18 requires both. */
const FEATURES_OF: readonly (readonly [release: number, features: bigint])[] = [
  [RELEASE.umbrella, FEATURE.SERVER_UMBRELLA],
  [RELEASE.tentacle, FEATURE.SERVER_TENTACLE],
  [RELEASE.squid, FEATURE.SERVER_SQUID],
  [RELEASE.reef, FEATURE.SERVER_REEF | FEATURE.SERVER_QUINCY],
  [RELEASE.quincy, FEATURE.SERVER_QUINCY],
  [RELEASE.pacific, FEATURE.SERVER_PACIFIC],
  [RELEASE.octopus, FEATURE.SERVER_OCTOPUS],
  [RELEASE.nautilus, FEATURE.SERVER_NAUTILUS],
]

const upgradeFinished = (release: number, map: OsdMap): readonly Check[] => {
  const features = upOsdFeatures(map)
  const running = FEATURES_OF.find(([its, mask]) => its <= release && hasFeature(features, mask))?.[0]
  if (running === undefined || running <= map.requireOsdRelease) return []
  const name = releaseName(running)
  const text = `all OSDs are running ${name} or later but require_osd_release < ${name}`
  return [['OSD_UPGRADE_FINISHED', { severity: HEALTH.WARN, summary: text, detail: [text], count: 0n }]]
}

const warning = (code: string, summary: string): readonly Check[] => [
  [code, { severity: HEALTH.WARN, summary, detail: [], count: 0n }],
]

const unevenSites = ({ release, options }: Context, { crush, stretchMode }: OsdMap): readonly Check[] => {
  if (!stretchMode.enabled) return []
  const weights = crush.buckets.flatMap((bucket) =>
    bucket?.type === stretchMode.bucket && !isShadowItem(crush, bucket.id) ? [bucket.weight] : [],
  )
  if (weights.length !== 2) return warning('INCORRECT_NUM_BUCKETS_STRETCH_MODE', 'Stretch mode buckets != 2')
  const most = Math.max(...weights)
  const delta = most - Math.min(...weights)
  if (release < RELEASE.tentacle)
    return delta === 0
      ? []
      : warning('UNEVEN_WEIGHTS_STRETCH_MODE', 'Stretch mode buckets have different weights!')
  const shareMax = options.float('mon_stretch_max_bucket_weight_delta')
  const summary = `Stretch mode buckets differ in weight by more than ${Math.round(shareMax * 100)}%`
  return delta <= most * shareMax ? [] : warning('STRETCH_MODE_BUCKET_WEIGHT_IMBALANCE', summary)
}
