/** Sites of a stretched cluster: buckets of one CRUSH type, each with monitors and OSDs. */
import { devicesUnder, isShadowItem, itemIdOfName, parentOf, typeOfItem } from '#ceph/map/crush/location.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '#service/contract.ts'

/** Name of the bucket type that divides the cluster, such as `datacenter`. */
export const dividingBucketTypeOf = ({ crush, stretchMode }: OsdMap): string =>
  crush.typeNames.get(stretchMode.bucket) ?? ''

/** The site of a monitor; undefined if its location specifies no site. */
export const siteOfMon = (osdMap: OsdMap, monMap: MonMap, name: string): string | undefined =>
  monMap.mons.get(name)?.crushLoc.get(dividingBucketTypeOf(osdMap))

/** The bucket id of an OSD's site; undefined when it has none. */
export const siteOfOsd = ({ crush, stretchMode }: OsdMap, osd: number): number | undefined => {
  let bucket = parentOf(crush, osd)
  while (bucket !== undefined && bucket.type !== stretchMode.bucket) bucket = parentOf(crush, bucket.id)
  return bucket?.id
}

/** Names of the buckets of the dividing type that have OSDs. */
export const dataSites = ({ crush, stretchMode }: OsdMap): readonly string[] =>
  [...crush.itemNames]
    .filter(([id]) => id < 0 && typeOfItem(crush, id) === stretchMode.bucket && !isShadowItem(crush, id))
    .filter(([id]) => devicesUnder(crush, id).length > 0)
    .map(([, name]) => name)

/**
 * Sites with OSDs whose monitors were all removed, by `mon rm`, `monclave recover` or `restore`. Empty while both sites have
 * monitors: any further bucket of the dividing type does not count as a site.
 */
export const sitesWithoutMons = ({
  services: {
    osdmap: { map },
  },
  monmap,
}: Context): readonly string[] => {
  const sitesWithMons = new Set(
    monmap.ranks.filter((name) => name !== monmap.tiebreakerMon).map((name) => siteOfMon(map, monmap, name)),
  )
  return sitesWithMons.size >= map.stretchMode.bucketCount
    ? []
    : dataSites(map).filter((site) => !sitesWithMons.has(site))
}

/** In stretch mode, the monitors whose site is `site`. */
export const monsAtSite = ({ services, monmap }: Context, site: string): readonly string[] =>
  monmap.stretchModeEnabled
    ? monmap.ranks.filter((name) => siteOfMon(services.osdmap.map, monmap, name) === site)
    : []

/** Sites with a monitor in the quorum. */
export const liveSites = ({ services, monmap, quorum }: Context): ReadonlySet<string> =>
  new Set(
    quorum.ranks.flatMap((rank) => siteOfMon(services.osdmap.map, monmap, monmap.ranks[rank] ?? '') ?? []),
  )

/**
 * Site → its monitors, for sites without a monitor in the quorum.
 * Source: ceph src/mon/Monitor.cc Monitor::do_stretch_mode_election_work.
 */
export const deadSites = (context: Context): ReadonlyMap<string, readonly string[]> => {
  const { services, monmap } = context
  const live = liveSites(context)
  const dead = new Map<string, string[]>()
  for (const name of monmap.ranks) {
    const site = siteOfMon(services.osdmap.map, monmap, name)
    if (site !== undefined && !live.has(site)) dead.getOrInsert(site, []).push(name)
  }
  return dead
}

/**
 * Whether monitor `name` may serve an OSD. Only monitors of the OSD's own site may, so that the OSD follows the decisions of that
 * site. An OSD without a site is served by monitors whose site is not in the CRUSH map.
 *
 * Differs (accepts): An OSD whose site has no monitor in the monmap is served by every monitor. In Ceph all monitors disconnect it.
 * Source: ceph src/mon/Monitor.cc Monitor::session_stretch_allowed.
 */
export const mayServeOsd = (osdMap: OsdMap, monMap: MonMap, name: string, osd: number): boolean => {
  if (!osdMap.stretchMode.enabled || !monMap.stretchModeEnabled) return true
  const bucket = siteOfOsd(osdMap, osd)
  const isAtSite = (mon: string): boolean => {
    const site = siteOfMon(osdMap, monMap, mon)
    return site !== undefined && itemIdOfName(osdMap.crush, site) === bucket
  }
  return siteOfMon(osdMap, monMap, name) === undefined || isAtSite(name) || !monMap.ranks.some(isAtSite)
}
