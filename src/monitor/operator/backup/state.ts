/** Backups of this monitor's data directory: the queued jobs, and the results of the last ones. */
import type { Request } from '#service/contract.ts'
import type { BackupHealth } from '#service/health/backup.ts'

/** The recipient of the reply to a long-running command. */
export type Requester =
  | { readonly _tag: 'AdminSocket'; readonly id: number }
  | { readonly _tag: 'Client'; readonly request: Request }

/** `scheduled` creates a backup unless a recent one exists, and removes old backups if mon_backup_cleanup_interval is 0. */
export type BackupWork = 'backup' | 'cleanup' | 'scheduled'

export interface BackupJob {
  readonly work: BackupWork
  readonly requester: Requester | undefined
}

export interface BackupState extends BackupHealth {
  /** For `monclave recover`: rank → the send time of the last ping to which that monitor replied in this monitor's election epoch. */
  readonly repliedMs: ReadonlyMap<number, number>
  /** The `ranks` field of the last BackupRequest that asked for a new backup. */
  readonly ranks?: string
  /** When the last job began, on the `steadyMs` clock. */
  readonly startedMs?: number
  /** The size of the last backup, and the number of backups that the last cleanup has kept. */
  readonly lastBytes?: number | undefined
  readonly keptCount?: number | undefined
  /** The queue; its first job is running. */
  readonly jobs: readonly BackupJob[]
  /** When old backups were last removed, in ms since 1970. */
  readonly cleanedMs: number | undefined
}

export const NO_BACKUPS: BackupState = {
  newestMs: undefined,
  triedMs: undefined,
  failure: undefined,
  repliedMs: new Map(),
  jobs: [],
  cleanedMs: undefined,
}

/** The retention policy: how many of the newest backups, of the hourly backups and of the daily backups to keep. */
export interface RetentionRules {
  readonly last: number
  readonly hourly: number
  readonly daily: number
}

export interface BackupRequest {
  /** The directory that contains this monitor's backups. */
  readonly directory: string
  /** If set, a backup is created unless one exists that is newer than this time, in ms since 1970. */
  readonly make: { readonly unlessSinceMs: number } | undefined
  /** The number of MDS ranks of each file system, such as `home=2`. A backup with different rank counts does not count as recent. */
  readonly ranks?: string
  /** No backup is created when the free space of the disk is at or below this percentage. */
  readonly availMin: number
  /** If set, the backups that these rules do not keep are removed afterwards. */
  readonly keep: RetentionRules | undefined
}

export interface BackupOutcome {
  /** The directory and size of the new backup, if one was created. */
  readonly made: { readonly path: string; readonly bytes: number } | undefined
  /** When the newest backup was created (Unix time in ms). */
  readonly newestMs: number | undefined
  readonly kept: number
  readonly removed: number
  readonly failure: string | undefined
}
