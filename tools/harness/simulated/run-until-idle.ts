/** Drives one whole monitor without a network, a disk or a scheduler: writes and jobs complete at once. */
import assert from 'node:assert/strict'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { Stamp } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Jobs } from '#monitor/jobs.ts'

/** For each of the given events. */
const STEPS_MAX = 1000
const NO_BACKUP = { made: undefined, newestMs: undefined, kept: 0, removed: 0, failure: 'there is no disk' }

interface Environment {
  /** The time and entropy of the next step. */
  readonly nextStamp: () => Stamp
  /** Whether a timer fires at once. The other timers never fire. */
  readonly fires: (timer: Extract<MonitorEffect, { _tag: 'StartTimer' }>) => boolean
  readonly onStep: (before: MonitorState, after: MonitorState, effects: readonly MonitorEffect[]) => void
}

/** Handles `events` and then the events that their effects cause, oldest first. Returns the state when none is left. */
export const runUntilIdle = (
  first: MonitorState,
  events: readonly UnstampedEvent[],
  { nextStamp, fires, onStep }: Environment,
): MonitorState => {
  let state = first
  const queue = [...events]
  const stepsMax = STEPS_MAX * events.length
  for (const [count, event] of queue.entries()) {
    assert.ok(count < stepsMax, `more than ${stepsMax} steps follow ${String(events[0]?._tag)}`)
    const [next, effects] = new Jobs().runToCompletion(state, { ...event, ...nextStamp() })
    onStep(state, next, effects)
    state = next
    for (const effect of effects) {
      if (effect._tag === 'Exit') assert.fail(`the monitor exits: ${effect.reason}`)
      if (effect._tag === 'Write') queue.push({ _tag: 'WriteDone', write: effect.write })
      if (effect._tag === 'StartTimer' && fires(effect))
        queue.push({ _tag: 'TimerFired', timer: effect.timer })
      if (effect._tag === 'CloseConnection')
        queue.push({ _tag: 'ConnectionClosed', connection: effect.connection, reason: effect.reason })
      if (effect._tag === 'Maintain' && typeof effect.task === 'object')
        queue.push({ _tag: 'BackupEnded', outcome: NO_BACKUP })
      if (effect._tag === 'MeasureMessenger')
        queue.push({ _tag: 'MessengerMeasured', report: { addrs: [], listeningFds: [], connections: [] } })
    }
  }
  return state
}
