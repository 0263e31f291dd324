/** Backups of this monitor's data directory: the queued jobs, and the results of the last ones. */
import type { Request } from '../../service/contract.ts'
import type { BackupHealth } from '../../service/health/backup.ts'

/** The recipient of the reply to a long-running command. */
export type Requester =
  | { readonly _tag: 'AdminSocket'; readonly id: number }
  | { readonly _tag: 'Client'; readonly request: Request }

/** `scheduled` creates a backup only if the newest one is older than the interval, and removes old backups. */
export type BackupWork = 'backup' | 'cleanup' | 'scheduled'

export interface BackupJob {
  readonly work: BackupWork
  readonly requester: Requester | undefined
}

export interface BackupState extends BackupHealth {
  /** For `monclave recover`: rank → the send time of the last ping to which that monitor replied in this monitor's election epoch. */
  readonly repliedMs?: ReadonlyMap<number, number>
  /** The `ranks` of the last BackupRequest that was to create a backup. */
  readonly ranks?: string
  /** The queue; its first job is running. */
  readonly jobs: readonly BackupJob[]
  /** When old backups were last removed, in ms since 1970. */
  readonly cleanedMs: number | undefined
}

export const NO_BACKUPS: BackupState = {
  newestMs: undefined,
  triedMs: undefined,
  failure: undefined,
  jobs: [],
  cleanedMs: undefined,
}

/** How many backups to keep: the newest ones, then the newest one of each hour, then that of each day. */
export interface KeepRules {
  readonly last: number
  readonly hourly: number
  readonly daily: number
}

export interface BackupRequest {
  /** Where this monitor's backups are. */
  readonly directory: string
  /** If set, a backup is created unless one exists that is newer than this time, in ms since 1970. */
  readonly make: { readonly unlessSinceMs: number } | undefined
  /** The file systems and their numbers of ranks, as `home=2`. A backup with other numbers does not count as recent. */
  readonly ranks?: string
  /** No backup is created when the free space of the disk is at or below this percentage. */
  readonly availMin: number
  /** If set, the backups that these rules do not keep are removed afterwards. */
  readonly keep: KeepRules | undefined
}

export interface BackupOutcome {
  /** The directory and size of the backup that was made. */
  readonly made: { readonly path: string; readonly bytes: number } | undefined
  /** When the newest backup was made, in ms since 1970. */
  readonly newestMs: number | undefined
  readonly kept: number
  readonly removed: number
  readonly failure: string | undefined
}
