/**
 * The connection features that a program needs to work with an OSDMap.
 *
 * Source: ceph src/osd/OSDMap.cc OSDMap::get_features; the features that ceph-mon 18.2.7 and 20.2.4 require in SERVER_IDENT.
 */
import { memoize } from '#base/memo.ts'
import { FEATURE } from '#ceph/codec/type/feature.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { CrushMap } from '../crush/crush-map.ts'
import { crushRequirement, isV2Rule, isV3Rule, isV5Rule } from '../crush/requirement.ts'
import { POOL_FLAG, PRIMARY_AFFINITY_DEFAULT } from './constant.ts'
import type { OsdMap } from './osd-map.ts'

const unionOf = (features: readonly (readonly [isUsed: boolean, mask: bigint])[]): bigint =>
  features.reduce((all, [isUsed, mask]) => (isUsed ? all | mask : all), 0n)

const crushFeatures = memoize((crush: CrushMap): bigint => {
  const used = crushRequirement(crush)
  return unionOf([
    [used.tunables, FEATURE.CRUSH_TUNABLES],
    [used.tunables2, FEATURE.CRUSH_TUNABLES2],
    [used.tunables3, FEATURE.CRUSH_TUNABLES3],
    [used.straw2Buckets, FEATURE.CRUSH_V4],
    [used.tunables5, FEATURE.CRUSH_TUNABLES5],
    [used.incompatibleChooseArgs, FEATURE.CRUSH_CHOOSE_ARGS],
    // Even if no pool has the rule: older programs cannot decode it.
    [used.msrRules, FEATURE.CRUSH_MSR],
  ])
})

const poolUsageOf = memoize((poolsById: OsdMap['pools']) => {
  const pools = [...poolsById.values()]
  return {
    ruleIds: [...new Set(pools.map(({ crushRule }) => crushRule))],
    hasHashpspool: pools.some(({ flags }) => (flags & POOL_FLAG.HASHPSPOOL) !== 0n),
    hasTiers: pools.some(({ tiers, tierOf }) => tiers.size > 0 || tierOf >= 0n),
  }
})

/** The features that every program needs. */
export const clientFeaturesOf = memoize((map: OsdMap): bigint => {
  const { ruleIds, hasHashpspool, hasTiers } = poolUsageOf(map.pools)
  const rules = ruleIds.flatMap((id) => map.crush.rules[id] ?? [])
  const features =
    crushFeatures(map.crush) |
    unionOf([
      [hasHashpspool, FEATURE.OSDHASHPSPOOL],
      [hasTiers, FEATURE.OSD_CACHEPOOL],
      [rules.some(isV2Rule), FEATURE.CRUSH_V2],
      [rules.some(isV3Rule), FEATURE.CRUSH_TUNABLES3],
      [rules.some(isV5Rule), FEATURE.CRUSH_TUNABLES5],
      [map.pgUpmap.size > 0 || map.pgUpmapItems.size > 0, FEATURE.OSDMAP_PG_UPMAP],
      [map.pgUpmapPrimaries.size > 0, FEATURE.SERVER_REEF],
      [map.requireMinCompatClient >= RELEASE.nautilus, FEATURE.CEPHX_V2],
    ])
  // This feature shares its bit with the tunables of Firefly, so only a cluster with older tunables has its OSDs searched.
  const addsAffinity =
    (features & FEATURE.OSD_PRIMARY_AFFINITY) === 0n &&
    map.osds.some(({ primaryAffinity }) => primaryAffinity !== PRIMARY_AFFINITY_DEFAULT)
  return addsAffinity ? features | FEATURE.OSD_PRIMARY_AFFINITY : features
})

/** The features that an OSD needs. */
export const osdFeaturesOf = (map: OsdMap): bigint =>
  clientFeaturesOf(map) |
  unionOf([
    [map.requireOsdRelease >= RELEASE.kraken, FEATURE.SERVER_KRAKEN | FEATURE.MSG_ADDR2],
    [map.requireOsdRelease >= RELEASE.nautilus, FEATURE.CEPHX_V2],
    [map.stretchMode.enabled, FEATURE.STRETCH_MODE],
  ])
