/** The OSDMap as `ceph osd dump` prints it. Source: ceph src/osd/OSDMap.cc OSDMap::print, print_pools, print_osd. */
import { printGeneral } from '#base/json.ts'
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { mapItems, type Work } from '#base/work.ts'
import { addrOfKey, byAddrKey } from '#ceph/codec/type/addr-key.ts'
import { printAddr, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { printPgKey, sortedPgEntries } from '#ceph/codec/type/pg-key.ts'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { printSnapIntervals } from '#ceph/codec/type/snap-intervals.ts'
import { printUtime } from '#ceph/codec/type/utime.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { osdMapFlagNames, osdStateNames, PRIMARY_AFFINITY_DEFAULT } from './constant.ts'
import { weightFraction } from './dump.ts'
import { printPool } from './dump-pool.ts'
import { minCompatClient } from './min-compat-client.ts'
import type { OsdInfo } from './osd-info.ts'
import { osdIds, osdIsIn, osdIsUp, type OsdMap, osdOf } from './osd-map.ts'
import type { Pool } from './pool.ts'
import { printReadBalance, readBalances } from './read-balance.ts'

/** Lines of `ceph osd dump` in a cluster of `release`, each ending in a newline. */
export function* printOsdMap(map: OsdMap, release: number = RELEASE.pacific): Work<string> {
  const head = [...headLines(map), '', ...allPoolLines(map, release), '', `max_osd ${map.osds.length}`, '']
  return `${head.join('\n')}${yield* printOsds(map)}\n${yield* printOverridesAndBlocklists(map)}`
}

/** Prints one line for each OSD. */
export const printOsds = (map: OsdMap): Work<string> => printEach(osdIds(map), (id) => printOsd(map, id))

function* printEach<A>(items: Iterable<A>, print: (item: A) => string): Work<string> {
  // `join` flattens each line, which V8 would otherwise keep as a tree of concatenated strings.
  return (yield* mapItems(items, (item) => [print(item), '\n'].join(''))).join('')
}

/** The lines of all pools, each ending in a newline: `ceph osd pool ls detail`. */
export const printPools = (map: OsdMap, release: number = RELEASE.pacific): string =>
  allPoolLines(map, release)
    .map((line) => `${line}\n`)
    .join('')

const allPoolLines = (map: OsdMap, release: number): readonly string[] =>
  sortedEntries(map.pools, byBigint).flatMap(([id, pool]) => poolLines(map, id, pool, release))

const headLines = (map: OsdMap): readonly string[] => {
  const { stretchMode } = map
  return [
    `epoch ${map.epoch}`,
    `fsid ${map.fsid}`,
    `created ${printUtime(map.created)}`,
    `modified ${printUtime(map.modified)}`,
    `flags ${osdMapFlagNames(map.flags).join(',')}`,
    `crush_version ${map.crushVersion}`,
    `full_ratio ${printGeneral(map.fullRatio)}`,
    `backfillfull_ratio ${printGeneral(map.backfillfullRatio)}`,
    `nearfull_ratio ${printGeneral(map.nearfullRatio)}`,
    ...(map.requireMinCompatClient === RELEASE.unknown
      ? []
      : [`require_min_compat_client ${releaseName(map.requireMinCompatClient)}`]),
    `min_compat_client ${releaseName(minCompatClient(map))}`,
    ...(map.requireOsdRelease === RELEASE.unknown
      ? []
      : [`require_osd_release ${releaseName(map.requireOsdRelease)}`]),
    `stretch_mode_enabled ${stretchMode.enabled}`,
    ...(stretchMode.enabled
      ? [
          `stretch_bucket_count ${stretchMode.bucketCount}`,
          `degraded_stretch_mode ${stretchMode.degraded}`,
          `recovering_stretch_mode ${stretchMode.recovering}`,
          `stretch_mode_bucket ${stretchMode.bucket}`,
        ]
      : []),
    ...(map.clusterSnapshot === '' ? [] : [`cluster_snapshot ${map.clusterSnapshot}`]),
    ...(map.allowCrimson === true ? ['allow_crimson=true'] : []),
  ]
}

const poolLines = (map: OsdMap, id: bigint, pool: Pool, release: number): readonly string[] => {
  const balance = readBalances(map, release).get(id)
  const queue = map.removedSnapsQueue.get(id)
  const score = balance === undefined ? '' : printReadBalance(balance)
  return [
    `pool ${id} '${map.poolNames.get(id) ?? '<unknown>'}' ${printPool(pool, release)}${score}`,
    ...sortedEntries(pool.snaps, byBigint).map(
      ([, snap]) => `\tsnap ${snap.snapId.toString(16)} '${snap.name}' ${printUtime(snap.stamp)}`,
    ),
    ...(pool.removedSnaps.length === 0 ? [] : [`\tremoved_snaps ${printSnapIntervals(pool.removedSnaps)}`]),
    ...(queue === undefined ? [] : [`\tremoved_snaps_queue ${printSnapIntervals(queue)}`]),
  ]
}

const printInfo = (info: OsdInfo): string =>
  `up_from ${info.upFrom} up_thru ${info.upThru} down_at ${info.downAt}` +
  ` last_clean_interval [${info.lastCleanBegin},${info.lastCleanEnd})` +
  (info.lostAt === 0 ? '' : ` lost_at ${info.lostAt}`)

/** Prints an OSD's line in `ceph osd dump`. */
export const printOsd = (map: OsdMap, id: number): string => {
  const osd = osdOf(map, id)
  const affinity =
    osd.primaryAffinity === PRIMARY_AFFINITY_DEFAULT
      ? ''
      : ` primary_affinity ${printGeneral(weightFraction(osd.primaryAffinity))}`
  return (
    `osd.${id}${osdIsUp(map, id) ? ' up  ' : ' down'}${osdIsIn(map, id) ? ' in ' : ' out'}` +
    ` weight ${printGeneral(weightFraction(osd.weight))}${affinity} ${printInfo(osd.info)}` +
    ` ${printAddrvec(unpackAddrs(osd.clientAddrs))} ${printAddrvec(unpackAddrs(osd.clusterAddrs))}` +
    ` ${osdStateNames(osd.state).join(',')}${osd.uuid === UUID_ZERO ? '' : ` ${osd.uuid}`}`
  )
}

function* printOverridesAndBlocklists(map: OsdMap): Work<string> {
  return [
    yield* printEach(
      sortedPgEntries(map.pgUpmap),
      ([pg, osds]) => `pg_upmap ${printPgKey(pg)} [${osds.join(',')}]`,
    ),
    yield* printEach(
      sortedPgEntries(map.pgUpmapItems),
      ([pg, items]) => `pg_upmap_items ${printPgKey(pg)} [${items.flat().join(',')}]`,
    ),
    yield* printEach(
      sortedPgEntries(map.pgUpmapPrimaries),
      ([pg, osd]) => `pg_upmap_primary ${printPgKey(pg)} ${osd}`,
    ),
    yield* printEach(
      sortedPgEntries(map.pgTemp),
      ([pg, osds]) => `pg_temp ${printPgKey(pg)} [${osds.join(',')}]`,
    ),
    yield* printEach(
      sortedPgEntries(map.primaryTemp),
      ([pg, osd]) => `primary_temp ${printPgKey(pg)} ${osd}`,
    ),
    yield* printEach(
      sortedEntries(map.blocklist, byAddrKey),
      ([addr, until]) => `blocklist ${printAddr(addrOfKey(addr))} expires ${printUtime(until)}`,
    ),
    yield* printEach(
      sortedEntries(map.rangeBlocklist, byAddrKey),
      ([addr, until]) => `range blocklist ${printAddr(addrOfKey(addr))} expires ${printUtime(until)}`,
    ),
  ].join('')
}
