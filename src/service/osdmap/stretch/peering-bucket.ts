/**
 * The buckets by which OSDs decide whether a PG of a stretch pool may peer. They look for sites below the `take` steps of the pool's rule,
 * so with `take default class ssd` the site `east` is the shadow bucket `east~ssd`.
 *
 * Source: ceph src/osd/osd_types.cc pg_pool_t::stretch_set_can_peer; src/crush/CrushWrapper.cc CrushWrapper::get_parent_of_type.
 */
import { bucketOf, CRUSH_ITEM_NONE, type CrushMap, RULE_OP } from '#ceph/map/crush/crush-map.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { isStretchPool, type Pool } from '#ceph/map/osd-map/pool.ts'

type StretchRule = Pick<Pool, 'crushRule' | 'peeringCrushBucketBarrier'>

/** The buckets of a type at or below `id`. */
export const bucketsBelow = (crush: CrushMap, id: number, type: number): readonly number[] => {
  const bucket = bucketOf(crush, id)
  if (bucket === undefined || bucket.type < type) return []
  return bucket.type === type ? [id] : bucket.items.flatMap((item) => bucketsBelow(crush, item, type))
}

const peeringBuckets = (crush: CrushMap, pool: StretchRule): readonly number[] => [
  ...new Set(
    (crush.rules[pool.crushRule]?.steps ?? []).flatMap(({ op, arg1 }) =>
      op === RULE_OP.take ? bucketsBelow(crush, arg1, pool.peeringCrushBucketBarrier) : [],
    ),
  ),
]

/** The name of a site, given its bucket or one of its shadow buckets. */
export const siteOfBucket = ({ itemNames }: CrushMap, id: number): string | undefined =>
  itemNames.get(id)?.split('~')[0]

/**
 * The peering_crush_mandatory_member of a pool while the site of the bucket `survivor` continues alone. If the rule has no bucket for that
 * site, or several, then no bucket is part of every PG, and none is required. Ceph treats pools that are created meanwhile in the same way.
 *
 * Differs (safe): In degraded stretch mode, a pool whose CRUSH rule names a device class requires the surviving site's shadow bucket, and
 * stays active. Ceph requires the site's own bucket, which OSDs do not find under such a rule, so all I/O hangs.
 */
export const mandatoryMember = (crush: CrushMap, pool: StretchRule, survivor: number): number => {
  const site = siteOfBucket(crush, survivor)
  const [bucket, ...others] = peeringBuckets(crush, pool).filter((id) => siteOfBucket(crush, id) === site)
  return bucket === undefined || others.length > 0 ? CRUSH_ITEM_NONE : bucket
}

/** The sites that OSDs count more than once, because the rule takes several device classes from them. */
const splitSites = (crush: CrushMap, pool: StretchRule): readonly string[] => {
  const sites = peeringBuckets(crush, pool).flatMap((id) => siteOfBucket(crush, id) ?? [])
  const unseen = new Set(sites)
  return [...new Set(sites.filter((site) => !unseen.delete(site)))]
}

/** A warning if the rule lets a PG become active with copies at one site; otherwise undefined. */
export const splitSiteWarning = (crush: CrushMap, pool: StretchRule): string | undefined => {
  const sites = splitSites(crush, pool)
  return sites.length === 0
    ? undefined
    : `crush rule ${crush.ruleNames.get(pool.crushRule) ?? pool.crushRule} takes several device classes from ${sites.join(', ')}.` +
        ' OSDs count each class as a site, so a PG can accept writes that only one site stores. Use a rule with at most one class per site'
}

/** The warnings for the rules of all stretch pools. */
export const splitSiteWarnings = ({ crush, pools }: OsdMap): readonly string[] => {
  const byRule = new Map(
    [...pools.values()]
      .filter(isStretchPool)
      .map((pool) => [`${pool.crushRule} ${pool.peeringCrushBucketBarrier}`, pool]),
  )
  return [...byRule.values()].flatMap((pool) => splitSiteWarning(crush, pool) ?? [])
}
