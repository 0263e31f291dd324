/** Loads store data after a cache miss. Data that commits or leases are waiting for is loaded first. */
import * as E from 'fp-ts/lib/Either.js'
import { splitKey } from '#ceph/store/key.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { isUrgent } from '#monitor/core/run-queue.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { EventQueueOptions, UnstampedEvent } from '../event-queue.ts'

/** An urgent load that takes this long is logged. This is half the default timeout after which an unresponsive monitor is replaced. */
export const SLOW_MS = 500

type State = Pick<MonitorState, 'monConnections' | 'encodingJob'>

const delaysQuorum = (event: UnstampedEvent, { monConnections, encodingJob }: State): boolean => {
  // A monitor that is syncing its store is not a member of the quorum.
  if (event._tag === 'MessageReceived' && event.message._tag === 'MMonSync') return false
  if ('connection' in event) return monConnections.has(event.connection)
  if (event._tag === 'Resume') return isUrgent(event.runnable, encodingJob)
  return event._tag === 'TimerFired' ? event.timer !== 'scrub' : event._tag === 'WriteDone'
}

const describeEvent = (event: UnstampedEvent): string => {
  if (event._tag === 'Resume')
    return typeof event.runnable === 'number' ? 'a proposal' : `the queue ${event.runnable}`
  if (event._tag === 'TimerFired') return `the timer ${event.timer}`
  return event._tag === 'MessageReceived' ? `a peer's ${event.message._tag}` : event._tag
}

interface StoreLoaderOptions {
  readonly load: Kv['load']
  readonly state: () => State
  readonly clockMs: () => number
  /** Logs each slow urgent load, to explain elections that seem to have no cause. */
  readonly log: (text: string) => void
}

export const storeLoader =
  ({ load, state, clockMs, log }: StoreLoaderOptions): EventQueueOptions['load'] =>
  (miss, aheadBytes, done, event) => {
    const urgent = delaysQuorum(event, state())
    const beganMs = clockMs()
    void load(miss, aheadBytes, urgent)().then((loaded) => {
      const ms = Math.round(clockMs() - beganMs)
      const prefix = miss.of === 'names' ? miss.key : splitKey(miss.key)[0]
      if (urgent && ms >= SLOW_MS)
        log(`slow disk: ${describeEvent(event)} has waited ${ms} ms for data of '${prefix}'`)
      done(E.isRight(loaded))
    })
  }
