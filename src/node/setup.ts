/** The interface between the command line and the runtime: what a monitor needs to start, and the running monitor. */
import type * as TE from 'fp-ts/lib/TaskEither.js'
import type { KeyMap } from '../auth/entity-auth.ts'
import type { EntityAddrvec } from '../codec/type/entity-addr.ts'
import type { Options } from '../config/options.ts'
import type { MonMap } from '../map/mon-map/mon-map.ts'
import type { EarlyPort } from '../net/early-port.ts'
import type { Kv } from '../store/kv.ts'
import type { StoreView } from '../store/view.ts'
import type { LogPosition } from './log/log-position.ts'
import type { Logger } from './log/logger.ts'

export interface MonitorSetup {
  readonly options: Options
  /** Open, and closed by the runtime when the monitor ends. */
  readonly kv: Kv
  /** The content of `kv`. */
  readonly store: StoreView
  readonly monmap: MonMap
  /** Where others reach this monitor. */
  readonly addrs: EntityAddrvec
  /** What the monmap has in their place, if this machine has moved. */
  readonly movedFrom?: EntityAddrvec | undefined
  /** Addresses at which other monitors of this cluster may be, besides those in the monmap. */
  readonly hosts: readonly EntityAddrvec[]
  /** The CRUSH location that the command line gives to this monitor. */
  readonly location?: ReadonlyMap<string, string>
  /** Where it listens; the same unless public_bind_addr says otherwise. */
  readonly bindAddrs: EntityAddrvec
  /** The data directory's keyring. */
  readonly keyring: KeyMap
  readonly metadata: ReadonlyMap<string, string>
  readonly logger: Logger
  /** Without it, a start repeats the last lines of the cluster log. */
  readonly logPosition?: LogPosition
  /** Open already; the runtime closes those that are not among `bindAddrs`. */
  readonly earlyPorts?: readonly EarlyPort[]
}

export interface Ending {
  readonly code: number
  readonly reason: string
  readonly again: boolean
}

export interface RunningMonitor {
  /** Asks the monitor to end; `ended` resolves when it has, and says whether it must be started again. */
  readonly shutdown: () => void
  /** Ends the monitor after an exception that nothing has caught. */
  readonly crash: (error: unknown) => void
  readonly ended: Promise<Ending>
}

/** The task ends when the monitor listens. Errors: a sentence for the operator. */
export type StartMonitor = (setup: MonitorSetup) => TE.TaskEither<string, RunningMonitor>
