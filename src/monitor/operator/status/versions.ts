/** `versions`, `node ls`, `mon metadata`, and counts of metadata values. Source: ceph src/mon/Monitor.cc handle_command. */
import type { Json } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { allDaemons } from '#ceph/map/fs-map/fs-map-query.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import { countMetadata } from '#service/command/count-metadata.ts'
import type { Context } from '#service/contract.ts'
import { hasMdsMetadata } from '#service/mdsmap/reports.ts'
import { otherServices } from '#service/mgrstat/service-summary.ts'
import { countOsdMetadata, metadataOfOsds } from '#service/osdmap/osd/metadata.ts'

export const monMetadataOf = (
  context: Context,
): readonly (readonly [string, ReadonlyMap<string, string>])[] =>
  context.monmap.ranks.map((name, rank) => [
    name,
    context.services.monmap.metadata.get(rank) ?? new Map<string, string>(),
  ])

export const monMetadataJson = (context: Context): readonly Json[] =>
  monMetadataOf(context).map(([name, fields]) => new Map([['name', name], ...sortedEntries(fields, byBytes)]))

export const countMons = (context: Context, property: string): ReadonlyMap<string, number> =>
  new Map(
    countMetadata(
      monMetadataOf(context)
        .map(([, fields]) => fields)
        .filter((fields) => fields.size > 0),
      property,
    ),
  )

export function* versionsJson(context: Context): StoreWork<Json> {
  const property = 'ceph_version'
  const mon = countMons(context, property)
  const mgr = new Map(countMetadata(context.services.mgr.metadata.values(), property))
  const osd = yield* countOsdMetadata(context, property)
  const mds = new Map(countMetadata(context.services.mdsmap.metadata.values(), property))
  // From Reef on, kinds of daemons that the cluster does not have are omitted.
  const coreKinds = Object.entries({ mon, mgr, osd, mds }).filter(
    ([, counts]) => context.release < SINCE.versionsWithoutEmpty || counts.size > 0,
  )
  const otherKinds = otherServices(context.services.mgrstat.serviceMap)
    .filter(([name]) => name !== 'nvmeof' || context.release < SINCE.versionsWithoutNvmeof)
    .map(([name, { daemons }]) => {
      const metadata = [...daemons.values()].map((daemon) => daemon.metadata)
      return [name, new Map(countMetadata(metadata, property))] as const
    })
  const kinds = [...coreKinds, ...otherKinds]
  const overall = new Map<string, number>()
  for (const [, counts] of kinds)
    for (const [version, n] of counts) overall.set(version, (overall.get(version) ?? 0) + n)
  return new Map([...kinds, ['overall', new Map(sortedEntries(overall, byBytes))]])
}

/** Groups the names of daemons by host. */
const groupByHost = (
  daemons: Iterable<readonly [string, ReadonlyMap<string, string>]>,
): ReadonlyMap<string, string[]> => {
  const hosts = new Map<string, string[]>()
  for (const [name, fields] of daemons) {
    const host = fields.get('hostname')
    if (host !== undefined) hosts.getOrInsert(host, []).push(name)
  }
  return new Map(sortedEntries(hosts, byBytes))
}

/** Lists the daemons of `type` (mon, osd, mds, mgr or all) by host. Returns undefined for `mds` if no MDS has ever registered. */
export function* nodesJson(context: Context, type: string): StoreWork<Json | undefined> {
  const hasMds = hasMdsMetadata(context.store)
  const mon = groupByHost(monMetadataOf(context))
  const isListed = (id: number): boolean =>
    context.release < SINCE.nodesWithoutDestroyed ||
    (osdOf(context.services.osdmap.map, id).state & OSD_STATE.DESTROYED) === 0
  const osdNames = groupByHost(
    [...(yield* metadataOfOsds(context, 'hostname'))]
      .filter(([id]) => isListed(id))
      .map(([id, fields]) => [String(id), fields] as const),
  )
  const osd = new Map([...osdNames].map(([host, ids]) => [host, ids.map(Number)]))
  const mgr = groupByHost(context.services.mgr.metadata)
  const mds = groupByHost(
    allDaemons(context.services.mdsmap.map).map(({ gid, name }) => [
      name,
      context.services.mdsmap.metadata.get(gid) ?? new Map<string, string>(),
    ]),
  )
  switch (type) {
    case 'mon':
      return mon
    case 'osd':
      return osd
    case 'mgr':
      return mgr
    case 'mds':
      return hasMds ? mds : undefined
    default:
      return { mon, osd, ...(hasMds ? { mds } : {}), mgr }
  }
}
