/** `ceph df`. Source: ceph src/mon/PGMap.cc dump_cluster_stats, dump_pool_stats_full. */
import { jsonFloat, type JsonRecord } from '#base/json.ts'
import { byBigint, byBytes, sortedEntries } from '#base/ordered.ts'
import { printBytes, printCount } from '#base/si-units.ts'
import { type Column, printTable } from '#base/text-table.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { OsdStat } from '#ceph/map/pg-map-digest/osd-stat.ts'
import type { PoolStat } from '#ceph/map/pg-map-digest/pool-stat.ts'
import { usedRaw, type StoreStatfs } from '#ceph/map/pg-map-digest/store-statfs.ts'
import type { Context } from '../contract.ts'
import { poolUsage, type PoolUsage } from './pool-usage.ts'

const KB = 1024n

const leftColumn = (heading: string): Column => ({ heading, align: 'left' })
const rightColumn = (heading: string): Column => ({ heading, align: 'right' })

const usedBytes = (s: StoreStatfs): bigint => s.total - s.available - s.internallyReserved
const usedRatio = (s: StoreStatfs): number =>
  s.total === 0n ? 0 : Math.fround(Number(usedRaw(s)) / Number(s.total))

const statsJson = (statfs: StoreStatfs): JsonRecord => ({
  total_bytes: statfs.total,
  total_avail_bytes: statfs.available,
  total_used_bytes: usedBytes(statfs),
  total_used_raw_bytes: usedRaw(statfs),
  total_used_raw_ratio: jsonFloat(usedRatio(statfs)),
})

interface ReportedPool {
  readonly id: bigint
  readonly name: string
  readonly pool: Pool
  readonly stat: PoolStat
  readonly usage: PoolUsage
}

/** The pools that the manager has reported on. */
const reportedPools = ({ services, release }: Context): readonly ReportedPool[] => {
  const { map } = services.osdmap
  const { digest } = services.mgrstat
  return sortedEntries(map.pools, byBigint).flatMap(([id, pool]) => {
    const stat = digest.poolSums.get(Number(id))
    if (stat === undefined) return []
    return [
      {
        id,
        name: map.poolNames.get(id) ?? '',
        pool,
        stat,
        usage: poolUsage(map, digest, pool, stat, release),
      },
    ]
  })
}

const isTier = (pool: Pool): boolean => pool.tierOf >= 0n

const poolJson = ({ id, name, pool, stat, usage }: ReportedPool, verbose: boolean): JsonRecord => {
  const { stats, storeStats } = stat
  const used = usage.usedData + usage.usedOmap
  return {
    name,
    id,
    stats: {
      stored: usage.storedData + usage.storedOmap,
      ...(verbose ? { stored_data: usage.storedData, stored_omap: usage.storedOmap } : {}),
      objects: stats.numObjects,
      kb_used: (used + KB - 1n) / KB,
      bytes_used: used,
      ...(verbose ? { data_bytes_used: usage.usedData, omap_bytes_used: usage.usedOmap } : {}),
      percent_used: jsonFloat(usage.usedRatio),
      max_avail: usage.maxAvail,
      ...(verbose
        ? {
            quota_objects: pool.quotaMaxObjects,
            quota_bytes: pool.quotaMaxBytes,
            dirty: isTier(pool) ? stats.numObjectsDirty : 0,
            rd: stats.numRd,
            rd_bytes: stats.numRdKb * KB,
            wr: stats.numWr,
            wr_bytes: stats.numWrKb * KB,
            compress_bytes_used: storeStats.dataCompressedAllocated,
            compress_under_bytes: storeStats.dataCompressedOriginal,
            stored_raw: usage.storedRaw,
            avail_raw: usage.availRaw,
          }
        : {}),
    },
  }
}

export const dfJson = (context: Context, verbose: boolean): JsonRecord => {
  const { osdSum, osdSumByClass } = context.services.mgrstat.digest
  return {
    stats: {
      ...statsJson(osdSum.statfs),
      num_osds: osdSum.numOsds,
      num_per_pool_osds: osdSum.numPerPoolOsds,
      num_per_pool_omap_osds: osdSum.numPerPoolOmapOsds,
    },
    stats_by_class: new Map(
      sortedEntries(osdSumByClass, byBytes).map(([name, stat]) => [name, statsJson(stat.statfs)]),
    ),
    pools: reportedPools(context).map((reported) => poolJson(reported, verbose)),
  }
}

const RAW_COLUMNS = [
  leftColumn('CLASS'),
  rightColumn('SIZE'),
  rightColumn('AVAIL'),
  rightColumn('USED'),
  rightColumn('RAW USED'),
  rightColumn('%RAW USED'),
]

// Source: ceph src/mon/PGMap.cc percentify.
const printPercent = (ratio: number): string => {
  const percent = Math.fround(ratio * 100)
  return percent < 0.01 ? '0' : percent.toFixed(2)
}

const rawRow = (name: string, { statfs }: OsdStat): readonly string[] => [
  name,
  printBytes(statfs.total),
  printBytes(statfs.available),
  printBytes(usedBytes(statfs)),
  printBytes(usedRaw(statfs)),
  printPercent(usedRatio(statfs)),
]

const poolColumns = (verbose: boolean): readonly Column[] => {
  const detail = verbose ? [rightColumn('(DATA)'), rightColumn('(OMAP)')] : []
  return [
    leftColumn('POOL'),
    rightColumn('ID'),
    rightColumn('PGS'),
    rightColumn('STORED'),
    ...detail,
    rightColumn('OBJECTS'),
    rightColumn('USED'),
    ...detail,
    rightColumn('%USED'),
    rightColumn('MAX AVAIL'),
    ...(verbose
      ? ['QUOTA OBJECTS', 'QUOTA BYTES', 'DIRTY', 'USED COMPR', 'UNDER COMPR'].map(rightColumn)
      : []),
  ]
}

const poolRow = ({ id, name, pool, stat, usage }: ReportedPool, verbose: boolean): readonly string[] => {
  const { stats, storeStats } = stat
  const quota = (max: bigint, print: (max: bigint) => string): string => (max === 0n ? 'N/A' : print(max))
  const detail = (...bytes: readonly bigint[]): readonly string[] => (verbose ? bytes.map(printBytes) : [])
  return [
    name,
    String(id),
    String(pool.pgNum),
    printBytes(usage.storedData + usage.storedOmap),
    ...detail(usage.storedData, usage.storedOmap),
    printCount(stats.numObjects),
    printBytes(usage.usedData + usage.usedOmap),
    ...detail(usage.usedData, usage.usedOmap),
    printPercent(usage.usedRatio),
    printBytes(usage.maxAvail),
    ...(verbose
      ? [
          quota(pool.quotaMaxObjects, printCount),
          quota(pool.quotaMaxBytes, printBytes),
          isTier(pool) ? printCount(stats.numObjectsDirty) : 'N/A',
          ...detail(storeStats.dataCompressedAllocated, storeStats.dataCompressedOriginal),
        ]
      : []),
  ]
}

export const printDf = (context: Context, verbose: boolean): string => {
  const { osdSum, osdSumByClass } = context.services.mgrstat.digest
  const pools = reportedPools(context).map((reported) => poolRow(reported, verbose))
  const rows = sortedEntries(osdSumByClass, byBytes).map(([name, stat]) => rawRow(name, stat))
  return (
    `--- RAW STORAGE ---\n${printTable(RAW_COLUMNS, [...rows, rawRow('TOTAL', osdSum)])}` +
    `\n \n--- POOLS ---\n${printTable(poolColumns(verbose), pools)}`
  ).replace('\n\n \n', '\n \n')
}
