/** Messages between a program and the processes or threads that run its monitors. */

/** The request to run one monitor. */
export interface StartRequest {
  readonly name: string
  /** The cluster's directory. */
  readonly directory: string
  /** Whether the directory is deleted when the program exits, even by a crash. */
  readonly isTemporary: boolean
  /** Path of the log file that receives the process's stderr. */
  readonly log: string
  /** Options of `ceph-mon`. */
  readonly options: readonly string[]
}

/** Sent when the monitor has stopped without an error, and its process or thread can be reused. */
export const IS_FREE = 'free'

/** File mode of the log. */
export const LOG_MODE = 0o600

/** A message to a monitor's thread. Threads cannot receive signals, so `wait` replaces SIGSTOP and `end` replaces SIGTERM. */
export type ThreadRequest = StartRequest | 'wait' | 'end'

/** A word of shared memory, on which a paused thread blocks until it is resumed. */
export type Gate = Int32Array

export const GATE = { open: 0, closed: 1 } as const
