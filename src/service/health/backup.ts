/**
 * MON_BACKUP_LATE: a monitor with scheduled backups has no recent backup.
 *
 * Differs (output): A monitor whose scheduled backups fail or are late raises a health warning. Ceph 21 only counts failures.
 */
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import type { Context } from '../contract.ts'
import { ownNow } from '../proposal/time.ts'

/** The status of a monitor's own backups; times in ms since 1970. */
export interface BackupHealth {
  /** When the newest backup was created. */
  readonly newestMs: number | undefined
  /** When this process last started a backup. */
  readonly triedMs: number | undefined
  /** Why the last attempt failed. */
  readonly failure: string | undefined
}

/** A backup is late when it is this many intervals old. */
const INTERVALS_MAX = 2

/** Formats a time with whole seconds: `2026-12-21T22:17:26Z`. */
const printTime = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '')

export const backupHealth = (context: Context): readonly (readonly [code: string, check: HealthCheck])[] => {
  const { backup, options, self } = context
  const now = ownNow(context)
  const intervalMs = options.ms('mon_backup_interval')
  const { newestMs, triedMs, failure } = backup
  const isOverdue = now - (newestMs ?? triedMs ?? now) > INTERVALS_MAX * intervalMs
  if (intervalMs === 0 || (failure === undefined && !isOverdue)) return []
  const newest = newestMs === undefined ? 'it has made none yet' : `its newest is from ${printTime(newestMs)}`
  const why = failure === undefined ? '' : `; the last attempt failed: ${failure}`
  const check = {
    severity: HEALTH.WARN,
    summary: 'mon%plurals% %names% %hasorhave% no recent backup',
    detail: [`mon.${self.name} should make a backup every ${intervalMs / 1000} s, and ${newest}${why}`],
    count: 1n,
  }
  return [['MON_BACKUP_LATE', check]]
}
