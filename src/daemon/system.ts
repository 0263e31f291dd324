/**
 * The runtime's interface to the machine, apart from the store and the log. A real monitor uses NODE_SYSTEM; the simulator (tools/sim) runs
 * the same runtime on a simulated `System`.
 */
import { randomBytes } from 'node:crypto'
import type { Message } from '#ceph/message/message.ts'
import type { Clock } from '#io/net/net-context.ts'
import { type Network, NODE_NETWORK, NODE_SCHEDULER, type Scheduler } from '#io/net/system.ts'
import { awakeMs, bootMs, now, startOfClocks } from '#io/os/clock.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { step } from '#monitor/step.ts'
import { BackgroundTasks } from './background-tasks.ts'
import { reportCrash } from './crash-dump.ts'
import type { UnstampedEvent } from './event-queue.ts'
import { LIMITS, type Limits } from './limits.ts'
import { type ServiceManager, notifyReady } from './service-manager.ts'
import type { MonitorSetup } from './setup.ts'
import { writeRelease } from './store/release-file.ts'
import type { Step } from './watch/history.ts'
import { watchMemory } from './watch-memory.ts'

/** Lets the simulator check its invariants. */
export interface Observer {
  /** Called in place of the core's `step`. */
  readonly step: typeof step
  /** Called before the effects are run. */
  readonly stepped: (done: Step, effects: readonly MonitorEffect[]) => void
  /** Called when a message for a peer monitor is handed to the messenger, perhaps long after the step that produced it. */
  readonly sent: (message: Message) => void
}

export interface System {
  readonly limits: Limits
  readonly clock: Clock & { readonly bootMs: () => number }
  readonly startOfClocks: typeof startOfClocks
  readonly randomBytes: (count: number) => Buffer
  readonly scheduler: Scheduler
  readonly network: Network
  readonly backgroundTasks: (
    setup: MonitorSetup,
    post: (event: UnstampedEvent) => void,
  ) => Pick<BackgroundTasks, 'run' | 'measureDisk' | 'storeChanged'>
  readonly watchMemory: typeof watchMemory
  readonly writeRelease: typeof writeRelease
  readonly reportCrash: typeof reportCrash
  readonly notifyReady: (state: MonitorState, warn: (why: string) => void) => ServiceManager | undefined
  readonly observer?: Observer
}

export const NODE_SYSTEM: System = {
  limits: LIMITS,
  clock: { now, awakeMs, bootMs },
  startOfClocks,
  randomBytes,
  scheduler: NODE_SCHEDULER,
  network: NODE_NETWORK,
  backgroundTasks: (setup, post) => new BackgroundTasks(setup, post),
  watchMemory,
  writeRelease,
  reportCrash,
  notifyReady: (state, warn) => notifyReady(process.env, state, warn),
}
