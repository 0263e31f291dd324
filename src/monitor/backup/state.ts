/** Backups of this monitor's data directory: what is to be done, and what the last ones were. */
import type { Request } from '../../service/contract.ts'
import type { BackupHealth } from '../../service/health/backup.ts'

/** Who gets the answer to a command that takes a while. */
export type Requester =
  | { readonly _tag: 'AdminSocket'; readonly id: number }
  | { readonly _tag: 'Client'; readonly request: Request }

/** `scheduled` makes a backup only if the newest one is old, and removes old ones. */
export type BackupWork = 'backup' | 'cleanup' | 'scheduled'

export interface BackupJob {
  readonly work: BackupWork
  readonly asker: Requester | undefined
}

export interface BackupState extends BackupHealth {
  /** For `monclave recover`: rank → when the last ping was sent that it answered in this monitor's election epoch. */
  readonly answeredMs?: ReadonlyMap<number, number>
  /** Those of the last order that makes a backup. */
  readonly ranks?: string
  /** The first one is under way. */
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
  readonly folder: string
  /** Makes a backup, unless there is one from after this time; in ms since 1970. */
  readonly make: { readonly unlessSinceMs: number } | undefined
  /** The file systems and their numbers of ranks, as `home=2`. A backup with others does not count as recent. */
  readonly ranks?: string
  /** No backup is made if only so many percent of the disk are free. */
  readonly availMin: number
  /** Removes the other backups afterwards. */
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
