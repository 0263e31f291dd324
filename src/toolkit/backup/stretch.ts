/** The advice that `restore` and `recover` print for a cluster in stretch mode. */
import { shellQuote } from '#base/shell-quote.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { siteOfBucket } from '#service/osdmap/stretch/peering-bucket.ts'
import { dataSites, dividingBucketTypeOf, siteOfMon } from '#service/osdmap/stretch/site.ts'
import type { Row } from './text.ts'

/** Returns the plan's rows about stretch mode. `names` are the surviving monitors of `monmap`. `osdmap` may be newer than `monmap`. */
export const stretchRows = (monmap: MonMap, osdmap: OsdMap, names: readonly string[]): readonly Row[] => {
  if (monmap.stretchModeEnabled !== osdmap.stretchMode.enabled) {
    const change = osdmap.stretchMode.enabled ? 'enabled' : 'disabled'
    return [
      [
        'WARNING',
        `stretch mode was ${change} after the store's monmap was created. Use a newer store if there is one`,
      ],
    ]
  }
  if (!monmap.stretchModeEnabled) return []
  const texts = [...siteTexts(monmap, osdmap, names), ...tiebreakerTexts(monmap, osdmap, names)]
  return [...texts.map((text): Row => ['stretch', text]), ...degradedRows(osdmap)]
}

/** Ceph's monitor can abort if it leads a stretch cluster that has no tiebreaker. */
export const refuseStretchForCephMon = (monmap: MonMap, names: readonly string[]): void => {
  if (monmap.stretchModeEnabled && (names.length < 2 || !names.includes(monmap.tiebreakerMon)))
    throw new Error(
      `in stretch mode, ceph-mon needs the tiebreaker mon.${monmap.tiebreakerMon} and another monitor. Add --for monclave, and run Monclave's monitor until you have added the tiebreaker`,
    )
}

const siteTexts = (monmap: MonMap, osdmap: OsdMap, names: readonly string[]): readonly string[] => {
  const bucketType = dividingBucketTypeOf(osdmap)
  const sites = dataSites(osdmap)
  const sitesWithoutMonitor = sites.filter(
    (site) => !names.some((name) => siteOfMon(osdmap, monmap, name) === site),
  )
  if (sitesWithoutMonitor.length === sites.length)
    return [
      `no ${bucketType} with OSDs has a monitor left. Add a monitor with --set-crush-location ${shellQuote(`${bucketType}=NAME`)} where OSDs are left: only then can that site continue by itself`,
    ]
  return sitesWithoutMonitor.map(
    (site) =>
      `${bucketType} ${site} has no monitor left. If all its OSDs are down, the other site continues by itself. Add the monitors of ${site} with --set-crush-location ${shellQuote(`${bucketType}=${site}`)}`,
  )
}

const tiebreakerTexts = (monmap: MonMap, osdmap: OsdMap, names: readonly string[]): readonly string[] => {
  const { tiebreakerMon: name } = monmap
  if (names.includes(name)) return []
  const location = `${dividingBucketTypeOf(osdmap)}=${siteOfMon(osdmap, monmap, name) ?? 'NAME'}`
  return [
    `the tiebreaker mon.${name} is removed. Add it with --set-crush-location ${shellQuote(location)}, or add another monitor and run ceph mon set_new_tiebreaker NAME`,
  ]
}

const degradedRows = (osdmap: OsdMap): readonly Row[] => {
  if (osdmap.stretchMode.degraded === 0) return []
  const mandatorySites = new Set(
    [...osdmap.pools.values()].map((pool) => siteOfBucket(osdmap.crush, pool.peeringCrushMandatoryMember)),
  )
  return dataSites(osdmap)
    .filter((site) => mandatorySites.has(site))
    .map((site) => [
      'stretch',
      `${dividingBucketTypeOf(osdmap)} ${site} has continued by itself and has the newest data: no PG is active without its OSDs`,
    ])
}
