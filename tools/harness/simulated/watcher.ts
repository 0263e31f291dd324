import type { Message } from '#ceph/message/message.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { SimulatedMon } from './simulated-mon.ts'

/** Observes simulated monitors, and throws when they violate an invariant. */
export interface Watcher {
  /** `mon.state` is the state after the step; its effects have not been run. */
  readonly stepped?: (mon: SimulatedMon, before: MonitorState, effects: readonly MonitorEffect[]) => void
  /** A message leaves for a peer monitor, perhaps long after the step that made it. */
  readonly sent?: (mon: SimulatedMon, message: Message) => void
}
