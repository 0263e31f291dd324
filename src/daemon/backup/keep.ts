/** The naming and retention of backups. */
import type { RetentionRules } from '#monitor/operator/backup/state.ts'

export interface Backup {
  /** The name of the backup's directory: the monitor's name and the time of creation. */
  readonly name: string
  readonly madeMs: number
}

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

const TIME_PATTERN = /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d\.\d{3}Z)$/

/**
 * Returns a name such as `a-2026-12-21T22-17-26.123Z`. Such names sort by time and contain no colons, which `rsync` and `scp` interpret as
 * the end of a host name.
 */
export const backupName = (monitor: string, ms: number): string =>
  `${monitor}-${new Date(ms).toISOString().replaceAll(':', '-')}`

/** Selects a monitor's backups from a directory listing, newest first. */
export const backupsOf = (monitor: string, names: readonly string[]): readonly Backup[] =>
  names
    .filter((name) => name.startsWith(`${monitor}-`))
    .map((name) => ({ name, madeMs: parseBackupTime(name.slice(monitor.length + 1)) }))
    .filter(({ madeMs }) => !Number.isNaN(madeMs))
    .sort((a, b) => b.madeMs - a.madeMs)

const parseBackupTime = (text: string): number =>
  TIME_PATTERN.test(text) ? Date.parse(text.replace(TIME_PATTERN, '$1T$2:$3:$4')) : NaN

/**
 * Selects the backups to keep from `backups`, which are sorted newest first: the `last` newest backups, then up to `hourly` older ones,
 * the newest of each hour, then up to `daily` still older ones, the newest of each day. The newest backup is always kept.
 */
export const backupsToKeep = (
  backups: readonly Backup[],
  { last, hourly, daily }: RetentionRules,
): readonly Backup[] => {
  const newest = backups.slice(0, Math.max(last, 1))
  const hourlyBackups = newestOfEach(backups.slice(newest.length), HOUR_MS, hourly)
  const oldest = hourlyBackups.at(-1)
  const dailyBackups = newestOfEach(
    backups.slice(oldest === undefined ? newest.length : backups.indexOf(oldest) + 1),
    DAY_MS,
    daily,
  )
  return [...newest, ...hourlyBackups, ...dailyBackups]
}

const newestOfEach = (backups: readonly Backup[], spanMs: number, count: number): readonly Backup[] =>
  backups
    .filter(({ madeMs }, i) => {
      const newerBackup = backups[i - 1]
      return (
        newerBackup === undefined || Math.floor(newerBackup.madeMs / spanMs) !== Math.floor(madeMs / spanMs)
      )
    })
    .slice(0, count)
