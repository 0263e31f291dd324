/**
 * Health checks of disk space: a monitor without space for its store stops working, and a growing store uses up the space.
 *
 * Source: ceph src/mon/HealthMonitor.cc HealthMonitor::check_member_health; src/common/util.cc get_fs_stats.
 */
import { printBytes } from '#base/si-units.ts'
import { HEALTH, type HealthCheck, type HealthSeverity } from '#ceph/codec/type/health.ts'
import type { Options } from '#ceph/config/options.ts'
import type { Context } from '../contract.ts'

const OWN_FILE_KINDS = ['backup', 'trace file', 'recording file', 'crash report'] as const
export type OwnFileKind = (typeof OWN_FILE_KINDS)[number]

/** What a monitor has recently given up to leave room for its store; daemon/space/ decides that. */
export interface Reclaimed {
  /** The numbers of removed files. */
  readonly counts: Partial<Record<OwnFileKind, number>>
  /** If a backup was removed while it was the newest: when it was created, in ms since 1970. */
  readonly newestBackupMs: number | undefined
  /** Whether the monitor has stopped writing to `monclave_trace`, until it restarts. */
  readonly isTraceStopped: boolean
  /** After the last removal: the free space, and what a rewrite of the store needed. */
  readonly roomBytes: number
  readonly rewriteBytes: number
}

/** Sizes of the file system that holds the data directory, and of the store in it. */
export interface DiskUsage {
  readonly totalBytes: number
  /** Free space for users other than root. */
  readonly availableBytes: number
  readonly storeBytes: number
  readonly reclaimed?: Reclaimed
}

type Check = readonly [code: string, check: HealthCheck]

/** Raises MON_DISK_CRIT or MON_DISK_LOW, MON_DISK_BIG and MON_FILES_REMOVED. Returns no checks until the disk has been measured. */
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
  if (disk.reclaimed !== undefined) {
    const what = 'removing own files for lack of space'
    checks.push(check('MON_FILES_REMOVED', HEALTH.WARN, what, describeReclaimed(disk.reclaimed)))
  }
  return checks
}

const describeReclaimed = ({ counts, newestBackupMs, isTraceStopped, rewriteBytes }: Reclaimed): string => {
  const removed = OWN_FILE_KINDS.flatMap((kind) => {
    const count = counts[kind] ?? 0
    const newest = kind === 'backup' && newestBackupMs !== undefined ? ' (even the newest)' : ''
    return count === 0 ? [] : [`${count} ${kind}${count === 1 ? '' : 's'}${newest}`]
  })
  const actions = [
    ...(removed.length > 0 ? [`removed ${removed.join(', ')}`] : []),
    ...(isTraceStopped ? ['stopped writing to monclave_trace'] : []),
  ]
  return (
    `has ${actions.join(' and ')} to leave room for its store, which needs ${printBytes(BigInt(rewriteBytes))} ` +
    'for each compaction: enlarge the disk, or keep fewer such files on it'
  )
}

/** Returns the least free space with which a monitor starts, and MON_DISK_CRIT is not raised. */
export const startBytesOf = (totalBytes: number, options: Options): number => {
  const enough = options.int('monclave_data_avail_enough')
  const aboveCritical = Math.ceil((totalBytes * (options.int('mon_data_avail_crit') + 1)) / 100)
  return enough > 0 ? Math.min(enough, aboveCritical) : aboveCritical
}

const hasEnoughSpace = ({ availableBytes }: DiskUsage, enough: number): boolean =>
  enough > 0 && availableBytes >= enough

// Computed in single precision, as in Ceph.
const availablePercent = ({ totalBytes, availableBytes }: DiskUsage): number =>
  Math.trunc(Math.fround(Math.fround(Math.fround(availableBytes) / Math.fround(totalBytes)) * 100))
