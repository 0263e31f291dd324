/** The interface between the command line and the runtime: what a monitor needs to start, and the running monitor. */
import type * as TE from 'fp-ts/lib/TaskEither.js'
import type { KeyMap } from '#ceph/auth/entity-auth.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Options } from '#ceph/config/options.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { EarlyPort } from '#io/net/early-port.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import type { Reclaimed } from '#service/health/disk.ts'
import type { LogPosition } from './log/log-position.ts'
import type { Logger } from './log/logger.ts'

export interface MonitorSetup {
  readonly options: Options
  /** The open store, which the runtime closes when the monitor stops. */
  readonly kv: Kv
  /** The content of `kv`. */
  readonly store: StoreView
  readonly monmap: MonMap
  /** The public addresses of this monitor. */
  readonly addrs: EntityAddrvec
  /** The old addresses that the monmap still contains, if this monitor's address has changed. */
  readonly movedFrom?: EntityAddrvec | undefined
  /** Addresses at which other monitors of this cluster may be found, besides the addresses in the monmap. */
  readonly hosts: readonly EntityAddrvec[]
  /** This monitor's CRUSH location, from the command line. */
  readonly location?: ReadonlyMap<string, string>
  /** Where this monitor listens; the same as `addrs` unless `public_bind_addr` is set. */
  readonly bindAddrs: EntityAddrvec
  /** The data directory's keyring. */
  readonly keyring: KeyMap
  readonly metadata: ReadonlyMap<string, string>
  readonly logger: Logger
  /** Tracks which cluster log lines have been written. Without it, the last lines are repeated at startup. */
  readonly logPosition?: LogPosition
  /** The files that were removed to make room for this start. */
  readonly reclaimed?: Reclaimed | undefined
  /** Ports that are already open; the runtime closes each port that is not among `bindAddrs`. */
  readonly earlyPorts?: readonly EarlyPort[]
}

export interface MonitorExit {
  readonly code: number
  readonly reason: string
  readonly again: boolean
}

export interface RunningMonitor {
  /** Requests a shutdown; `ended` resolves when the monitor has stopped, and reports whether it must be started again. */
  readonly shutdown: () => void
  /** Stops the monitor after an uncaught exception. */
  readonly crash: (error: unknown) => void
  readonly ended: Promise<MonitorExit>
}

/** The task resolves when the monitor listens. Errors: a message for the operator. */
export type StartMonitor = (setup: MonitorSetup) => TE.TaskEither<string, RunningMonitor>
