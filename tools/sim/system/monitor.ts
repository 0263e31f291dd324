/** One monitor of a simulation: its machine and disk, and the production runtime that runs there. */
import * as E from 'fp-ts/lib/Either.js'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Message } from '#ceph/message/message.ts'
import { ReadError } from '#ceph/store/read-error.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { Limits } from '#daemon/limits.ts'
import type { Logger } from '#daemon/log/logger.ts'
import { startMonitorOn } from '#daemon/runtime.ts'
import type { MonitorSetup, RunningMonitor } from '#daemon/setup.ts'
import type { Observer, System } from '#daemon/system.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { createKv } from '#io/rocksdb/rocks-kv.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { loadMonmap } from '#monitor/start.ts'
import { step } from '#monitor/step.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import type { Random } from '#tools/harness/random.ts'
import { assertPure } from '#tools/harness/simulated/purity.ts'
import type { SimulatedMachine } from '#tools/harness/simulated/simulated-machine.ts'
import { monitorOf } from '#tools/harness/simulated/simulated-mon.ts'
import type { Coverage } from '../coverage.ts'
import { SimulatedDatabase } from './database.ts'
import type { Disk } from './disk.ts'
import { MON_KEYRING } from './keys.ts'
import type { Loop } from './loop.ts'
import type { SimulatedNetwork } from './network.ts'
import type { ClusterOptions } from './options.ts'
import { Process } from './process.ts'

/** One in so many steps is run again, and must give the same. */
const PURITY_PERIOD = 997
/** The levels that Ceph's default of `debug_mon` writes. */
const LOG_LEVEL_MAX = 1
const DEBUG_LEVEL_MAX = 30
const ROOMY_DISK = { totalBytes: 100 * 2 ** 30, availableBytes: 90 * 2 ** 30, storeBytes: 2 ** 20 }
const WITHOUT_FILES = { admin_socket: '', mon_cluster_log_to_file: 'false' }

/** Sees what simulated monitors do, and throws when that breaks a rule. */
export interface Watcher {
  /** `mon.state` is the state after the step; its effects have not been run. */
  readonly stepped?: (
    mon: Monitor,
    before: MonitorState,
    effects: readonly MonitorEffect[],
    event: MonitorEvent,
  ) => void
  /** A message leaves for a peer monitor, perhaps long after the step that made it. */
  readonly sent?: (mon: Monitor, message: Message) => void
}

/** What the monitors of a cluster share. */
export interface MonitorEnvironment {
  readonly settings: ClusterOptions
  readonly limits: Limits
  readonly loop: Loop
  readonly network: SimulatedNetwork
  readonly random: Random
  readonly coverage: Coverage
  readonly watchers: readonly Watcher[]
  readonly logged: (mon: Monitor, subsystem: string, level: number, text: string) => void
}

export class Monitor {
  readonly index: number
  readonly name: string
  readonly machine: SimulatedMachine
  readonly disk: Disk
  /** After its last step. Until the first one of a process, its election is `down`. */
  state: MonitorState
  /** The rank that its messenger announces. */
  rank = -1
  /** For its next start: options beside those of all monitors, addresses in place of the monmap's, and its CRUSH location. */
  options: Readonly<Record<string, string>> = {}
  movedTo: EntityAddrvec | undefined
  location: ReadonlyMap<string, string> | undefined
  /** Why it cannot notify its service manager. */
  notifyError: string | undefined
  /** Whether it has a data directory. */
  isCreated = false
  /** The rules describe one history, so they do not watch a monitor that a fault has given another. */
  hasOtherHistory = false
  /** Why its last process has exited by itself. */
  exited: string | undefined
  private readonly around: MonitorEnvironment
  /** Undefined while the monitor is down. */
  process: Process | undefined
  private running: RunningMonitor | undefined
  private store: { readonly db: SimulatedDatabase; readonly kv: Kv } | undefined
  private steps = 0

  constructor(around: MonitorEnvironment, index: number, machine: SimulatedMachine, disk: Disk) {
    this.around = around
    this.index = index
    this.name = String.fromCharCode(97 + index)
    this.machine = machine
    this.disk = disk
    this.state = this.firstState()
  }

  get up(): boolean {
    return this.process !== undefined
  }

  get isStopped(): boolean {
    return this.process?.isStopped === true
  }

  get addrs(): EntityAddrvec {
    return this.state.config.addrs
  }

  start(): void {
    const process = new Process(this.around.loop, this.machine)
    Object.assign(this, { process, isCreated: true, exited: undefined, rank: -1, state: this.firstState() })
    process.after(0, () => void this.boot(process).catch((error: unknown) => this.around.loop.fail(error)))
  }

  /**
   * Ends the process at once, and loses what its disk has not synced. If `isSilent`, its machine responds to nothing until its next start.
   */
  crash(isSilent = false): void {
    if (!this.up) return
    this.end(isSilent)
    this.disk.losePower(this.around.random)
  }

  /** SIGTERM. */
  shutdown(): void {
    this.process?.after(0, () => (this.running === undefined ? this.crash() : this.running.shutdown()))
  }

  /** SIGSTOP: its clocks run on, its connections stay open, and it handles nothing until `resume`. */
  stop(): void {
    this.process?.stop()
  }

  /** As `stop`, but the whole machine sleeps: its timers and the clock `awakeMs` stop too. */
  suspend(): void {
    this.stop()
    if (this.up) this.machine.sleep(this.around.loop.now)
  }

  resume(): void {
    this.machine.wake(this.around.loop.now)
    this.process?.resume()
  }

  /** Calls `read`, in which reads of `state.store` neither miss nor take time. */
  inspect<A>(read: () => A): A {
    const { store } = this
    if (store === undefined || store.db.isInspected) return read()
    store.kv.setBlockingReads(true)
    store.db.isInspected = true
    try {
      return read()
    } finally {
      store.db.isInspected = false
    }
  }

  private firstState(): MonitorState {
    const { settings, loop } = this.around
    const options = { ...WITHOUT_FILES, ...settings.options, ...this.options }
    const { movedTo, machine } = this
    const own = { options, movedTo, followsMonmap: true, ...machine.startOfClocks(loop.now) }
    return monitorOf(this.name, this.index, this.disk.current, { ...settings, ...own })
  }

  private end(isSilent: boolean): void {
    const { process } = this
    if (process === undefined) return
    process.isAlive = false
    this.process = this.running = this.store = undefined
    this.machine.wake(this.around.loop.now)
    this.around.network.end(process, this.index, isSilent)
  }

  private async boot(process: Process): Promise<void> {
    const { limits, random, coverage } = this.around
    const db = new SimulatedDatabase({ disk: this.disk, process, random, coverage, limits: limits.store })
    const kv = createKv(db, `mon.${this.name}`, process.scheduler, limits.store)
    this.store = { db, kv }
    const store = StoreView.over(kv.disk)
    const { options, addrs, movedFrom, hosts, metadata } = this.state.config
    const setup: MonitorSetup = {
      ...{ options, addrs, movedFrom, hosts, metadata, kv, store },
      ...(this.location && { location: this.location }),
      monmap: getOrThrow(loadMonmap(store)),
      bindAddrs: addrs,
      keyring: MON_KEYRING,
      logger: this.logger(),
    }
    const started = await startMonitorOn(this.system(process))(setup)()
    if (E.isLeft(started)) throw new Error(`mon.${this.name} does not start: ${started.left}`)
    this.running = started.right
    this.exited = (await started.right.ended).reason
    this.end(false)
  }

  private system(process: Process): System {
    const { limits, loop, network, random } = this.around
    return {
      limits,
      clock: process.clock,
      scheduler: process.scheduler,
      startOfClocks: () => this.machine.startOfClocks(loop.now),
      randomBytes: (count) => random.bytes(count),
      network: network.of(process, this.index),
      backgroundTasks: (_, post) => ({
        run: () => Promise.resolve(),
        measureDisk: () => {
          process.after(1, () => post({ _tag: 'DiskMeasured', disk: ROOMY_DISK }))
          return Promise.resolve()
        },
        storeChanged: () => undefined,
      }),
      watchMemory: () => () => undefined,
      writeRelease: () => undefined,
      // An exit that the core has asked for has a sentence in place of an error.
      reportCrash: (_setup, _version, error) => {
        const isUnreadable = error instanceof ReadError && this.disk.goodReads <= 0
        if (error instanceof Error && !isUnreadable) loop.fail(error)
        return Promise.resolve()
      },
      notifyReady: (_, onError) => void (this.notifyError !== undefined && onError(this.notifyError)),
      observer: this.observer(),
    }
  }

  private observer(): Observer {
    const check = (run: () => void): void => {
      if (this.hasOtherHistory) return
      try {
        this.inspect(run)
      } catch (error) {
        this.around.loop.fail(error)
      }
    }
    return {
      step: (state, event) => {
        const stepped = (this.around.settings.step ?? step)(state, event)
        if (++this.steps % PURITY_PERIOD === 0) check(() => assertPure(step, state, event))
        return stepped
      },
      stepped: ({ before, after, event }, effects) => {
        this.state = after
        check(() =>
          this.around.watchers.forEach((watcher) => watcher.stepped?.(this, before, effects, event)),
        )
        for (const effect of effects) if (effect._tag === 'SetRank') this.rank = effect.rank
      },
      sent: (message) =>
        check(() => this.around.watchers.forEach((watcher) => watcher.sent?.(this, message))),
    }
  }

  private logger(): Logger {
    const ignore = (): void => undefined
    const log: Logger['log'] = (subsystem, level, text) => {
      if (level <= LOG_LEVEL_MAX) this.around.logged(this, subsystem, level, text)
    }
    return {
      // The text of each line is built: one that is seldom written must not fail when it is.
      shouldGather: (subsystem, level) => subsystem !== 'ms' || level <= LOG_LEVEL_MAX,
      levelMax: () => DEBUG_LEVEL_MAX,
      log,
      error: (text) => log('mon', -1, `mon.${this.name} ${text}`),
      recent: () => '',
      flush: () => Promise.resolve(),
      close: () => Promise.resolve(),
      ...{ configure: ignore, reopen: ignore, dump: ignore, toStderr: ignore, detach: ignore },
    }
  }
}
