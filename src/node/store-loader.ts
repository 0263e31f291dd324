/** Loads the data that events have missed: first that for which commits or leases wait. */
import * as E from 'fp-ts/lib/Either.js'
import { isUrgent } from '../monitor/run-queue.ts'
import type { MonitorState } from '../monitor/state.ts'
import { splitKey } from '../store/key.ts'
import type { Kv } from '../store/kv.ts'
import type { EventQueueOptions, Happening } from './event-queue.ts'

/** Half of the time after which a silent monitor is replaced by default. */
export const SLOW_MS = 500

type State = Pick<MonitorState, 'monConnections' | 'encodingJob'>

const delaysQuorum = (happening: Happening, { monConnections, encodingJob }: State): boolean => {
  // A monitor that copies the store is not a member of the quorum.
  if (happening._tag === 'MessageReceived' && happening.message._tag === 'MMonSync') return false
  if ('connection' in happening) return monConnections.has(happening.connection)
  if (happening._tag === 'Resume') return isUrgent(happening.runnable, encodingJob)
  return happening._tag === 'TimerFired' ? happening.timer !== 'scrub' : happening._tag === 'WriteDone'
}

const nameOf = (happening: Happening): string => {
  if (happening._tag === 'Resume')
    return typeof happening.runnable === 'number' ? 'a proposal' : `the queue ${happening.runnable}`
  if (happening._tag === 'TimerFired') return `the timer ${happening.timer}`
  return happening._tag === 'MessageReceived' ? `a peer's ${happening.message._tag}` : happening._tag
}

interface Surroundings {
  readonly load: Kv['load']
  readonly state: () => State
  readonly clockMs: () => number
  /** Gets a line for each urgent load that was slow: it explains an election that seems to have no cause. */
  readonly log: (text: string) => void
}

export const storeLoader =
  ({ load, state, clockMs, log }: Surroundings): EventQueueOptions['load'] =>
  (miss, aheadBytes, done, happening) => {
    const urgent = delaysQuorum(happening, state())
    const beganMs = clockMs()
    void load(miss, aheadBytes, urgent)().then((loaded) => {
      const ms = Math.round(clockMs() - beganMs)
      const prefix = miss.of === 'names' ? miss.key : splitKey(miss.key)[0]
      if (urgent && ms >= SLOW_MS)
        log(`slow disk: ${nameOf(happening)} has waited ${ms} ms for data of '${prefix}'`)
      done(E.isRight(loaded))
    })
  }
