/**
 * Health checks of disk space: a monitor without space for its store stops working, and a growing store uses up the space.
 *
 * Source: ceph src/mon/HealthMonitor.cc HealthMonitor::check_member_health; src/common/util.cc get_fs_stats.
 */
import { printBytes } from '../../base/si-units.ts'
import { HEALTH, type HealthCheck, type HealthSeverity } from '../../codec/type/health.ts'
import type { Context } from '../contract.ts'

/** Sizes of the file system that holds the data directory, and of the store in it. */
export interface DiskUsage {
  readonly totalBytes: number
  /** Free space for users other than root. */
  readonly availableBytes: number
  readonly storeBytes: number
}

type Check = readonly [code: string, check: HealthCheck]

/** Raises MON_DISK_CRIT or MON_DISK_LOW, and MON_DISK_BIG. Returns no checks until the disk has been measured. */
export const diskHealth = ({ disk, options, self }: Context): readonly Check[] => {
  if (disk === undefined) return []
  const check = (code: string, severity: HealthSeverity, what: string, detail: string): Check => [
    code,
    {
      severity,
      summary: `mon%plurals% %names% %isorare% ${what}`,
      detail: [`mon.${self.name} ${detail}`],
      count: 1n,
    },
  ]
  const checks: Check[] = []
  const percent = availablePercent(disk)
  if (hasEnoughSpace(disk, options.int('monclave_data_avail_enough'))) {
    // No check: even a small percentage of a large disk is enough space.
  } else if (percent <= options.int('mon_data_avail_crit'))
    checks.push(check('MON_DISK_CRIT', HEALTH.ERR, 'very low on available space', `has ${percent}% avail`))
  else if (percent <= options.int('mon_data_avail_warn'))
    checks.push(check('MON_DISK_LOW', HEALTH.WARN, 'low on available space', `has ${percent}% avail`))
  const sizeWarnBytes = options.int('mon_data_size_warn')
  if (disk.storeBytes >= sizeWarnBytes) {
    const detail = `is ${printBytes(BigInt(disk.storeBytes))} >= mon_data_size_warn (${printBytes(BigInt(sizeWarnBytes))})`
    checks.push(check('MON_DISK_BIG', HEALTH.WARN, 'using a lot of disk space', detail))
  }
  return checks
}

const hasEnoughSpace = ({ availableBytes }: DiskUsage, enough: number): boolean =>
  enough > 0 && availableBytes >= enough

// Computed in single precision, as in Ceph.
const availablePercent = ({ totalBytes, availableBytes }: DiskUsage): number =>
  Math.trunc(Math.fround(Math.fround(Math.fround(availableBytes) / Math.fround(totalBytes)) * 100))
