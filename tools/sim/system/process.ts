/** One simulated process: its clocks and timers. Its callbacks wait while it is stopped or blocked, and never run after it has exited. */
import type { System } from '#daemon/system.ts'
import type { Cancel, Scheduler } from '#io/net/system.ts'
import type { SimulatedMachine } from '#tools/harness/simulated/simulated-machine.ts'
import type { Loop } from './loop.ts'

/** Code takes no simulated time, except this much for each reading of the monotonic clock. So time slices end. */
const READING_MS = 0.004
/** The shortest timer of Node.js. */
const TIMER_MS_MIN = 1
const ROUNDING_MS = 0.01
const DEFER_MS = 0.05

export class Process {
  readonly machine: SimulatedMachine
  isAlive = true
  private readonly loop: Loop
  /** While it is stopped: what to run when it continues. */
  private backlog: (() => void)[] | undefined
  private blockedUntilMs = 0

  readonly clock: System['clock'] = {
    now: () => Math.floor(this.loop.now + this.machine.aheadMs),
    bootMs: () => this.machine.bootMs(this.loop.now),
    awakeMs: () => this.machine.awakeMs((this.loop.now += READING_MS)),
  }

  readonly scheduler: Scheduler = {
    after: (ms, run) => this.timer(ms, run),
    afterUnref: (ms, run) => this.timer(ms, run),
    every: (ms, run) => {
      const fire = (): void => {
        cancel = this.timer(ms, fire)
        run()
      }
      let cancel = this.timer(ms, fire)
      return () => cancel()
    },
    defer: (run) => this.after(DEFER_MS, run),
  }

  constructor(loop: Loop, machine: SimulatedMachine) {
    this.loop = loop
    this.machine = machine
  }

  get isStopped(): boolean {
    return this.backlog !== undefined
  }

  /** Runs `run` after `ms` of true time, or as soon after that as the process can. */
  after(ms: number, run: () => void): void {
    this.loop.after(ms, () => this.run(run))
  }

  /** Runs `run` now if the process can, and otherwise when it can. */
  run(run: () => void): void {
    if (!this.isAlive) return
    if (this.backlog !== undefined) this.backlog.push(run)
    else if (this.loop.now < this.blockedUntilMs) this.after(this.blockedUntilMs - this.loop.now, run)
    else run()
  }

  /** A synchronous call takes `ms`. */
  block(ms: number): void {
    this.blockedUntilMs = Math.max(this.blockedUntilMs, this.loop.now) + ms
  }

  /** SIGSTOP. */
  stop(): void {
    this.backlog ??= []
  }

  /** SIGCONT. */
  resume(): void {
    const { backlog = [] } = this
    this.backlog = undefined
    for (const run of backlog) this.after(0, run)
  }

  /** Timers count the time for which the machine is awake, at the speed of its clock. */
  private timer(ms: number, run: () => void): Cancel {
    const { loop, machine } = this
    const dueMs = machine.awakeMs(loop.now) + Math.max(ms, TIMER_MS_MIN)
    let isCancelled = false
    const leftMs = (): number => (dueMs - machine.awakeMs(loop.now)) / machine.rate
    const plan = (): Cancel => loop.after(leftMs(), () => this.run(fire))
    const fire = (): void => {
      if (isCancelled) return
      if (leftMs() > ROUNDING_MS) unplan = plan()
      else run()
    }
    let unplan = plan()
    return () => {
      isCancelled = true
      unplan()
    }
  }
}
