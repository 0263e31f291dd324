/**
 * `osd pool availability-status`: how long each pool was available and unavailable, and its mean times to failure and to
 * recovery.
 *
 * Differs (output): a pool with downtime and less than a second of uptime per failure has the availability score 0; Ceph shows 1.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { jsonFloat, type JsonRecord, printGeneral } from '#base/json.ts'
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { type Column, printTable } from '#base/text-table.ts'
import { printTimespan } from '#base/timespan.ts'
import type { PoolAvailability } from '#ceph/codec/type/pool-availability.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted } from '#service/command/reply.ts'
import { TRACKING_OPTION } from '#service/mgrstat/pool-availability.ts'

export const poolAvailabilityStatus = serviceCommand({
  service: 'osdmap',
  since: RELEASE.tentacle,
  signature: 'osd pool availability-status',
  help: 'obtain availability stats from all pools',
  module: 'osd',
  perms: 'r',
  query: ({ services, options }, _request, command) => {
    if (!options.bool(TRACKING_OPTION))
      return failed(
        ERRNO.EOPNOTSUPP,
        'availability tracking is disabled; you can enable it by setting the config option' +
          ' enable_availability_tracking',
      )
    const pools = sortedEntries(
      services.mgrstat.poolAvailability ?? new Map<bigint, PoolAvailability>(),
      byBigint,
    )
    return formatted(
      command,
      () => pools.map(([, availability]) => availabilityJson(availability)),
      () =>
        printTable(
          COLUMNS,
          pools.map(([, availability]) => toTableRow(availability)),
        ),
    )
  },
})

const COLUMNS: readonly Column[] = [
  { heading: 'POOL', align: 'left' },
  ...['UPTIME', 'DOWNTIME', 'NUMFAILURES', 'MTBF', 'MTTR', 'SCORE', 'AVAILABLE'].map((heading): Column => ({
    heading,
    align: 'right',
    headingAlign: 'left',
  })),
]

/** Mean seconds to failure and to recovery, and the fraction of time that the pool was available. */
const meansOf = ({ uptimeSec, downtimeSec, failureCount }: PoolAvailability) => {
  if (failureCount === 0n) return { mtbf: 0n, mttr: 0n, score: 1 }
  const [mtbf, mttr] = [uptimeSec / failureCount, downtimeSec / failureCount]
  return { mtbf, mttr, score: mtbf + mttr === 0n ? 1 : Number(mtbf) / Number(mtbf + mttr) }
}

const availabilityJson = (availability: PoolAvailability): JsonRecord => {
  const { mtbf, mttr, score } = meansOf(availability)
  return {
    pool: availability.name,
    uptime: availability.uptimeSec,
    downtime: availability.downtimeSec,
    mtbf,
    mttr,
    num_failures: availability.failureCount,
    score: jsonFloat(score),
    available: availability.isAvailable,
  }
}

const toTableRow = (availability: PoolAvailability): readonly string[] => {
  const { mtbf, mttr, score } = meansOf(availability)
  const printSeconds = (seconds: bigint): string => printTimespan(Number(seconds) * 1000)
  return [
    availability.name,
    printSeconds(availability.uptimeSec),
    printSeconds(availability.downtimeSec),
    String(availability.failureCount),
    printSeconds(mtbf),
    printSeconds(mttr),
    printGeneral(score),
    availability.isAvailable ? '1' : '0',
  ]
}
