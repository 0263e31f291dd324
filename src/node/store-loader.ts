/** Loads the data that events have missed: first that for which commits or leases wait. */
import * as E from 'fp-ts/lib/Either.js'
import type { TimerName } from '../monitor/event.ts'
import { splitKey } from '../store/key.ts'
import type { Kv } from '../store/kv.ts'
import type { EventQueueOptions, Happening } from './event-queue.ts'

/** Half of the time after which a silent monitor is replaced by default. */
export const SLOW_MS = 500

const UNHURRIED: ReadonlySet<TimerName> = new Set(['output', 'scrub', 'versions'])

/** The connections of peer monitors. */
type Peers = ReadonlyMap<number, unknown>

const isUrgent = (happening: Happening, peers: Peers): boolean => {
  // Who copies the store is in no quorum.
  if (happening._tag === 'MessageReceived' && happening.message._tag === 'MMonSync') return false
  if ('connection' in happening) return peers.has(happening.connection)
  if (happening._tag === 'TimerFired') return !UNHURRIED.has(happening.timer)
  return happening._tag === 'WriteDone'
}

const nameOf = (happening: Happening): string => {
  if (happening._tag === 'TimerFired') return `the timer ${happening.timer}`
  return happening._tag === 'MessageReceived' ? `a peer's ${happening.message._tag}` : happening._tag
}

interface Surroundings {
  readonly load: Kv['load']
  readonly peers: () => Peers
  readonly clockMs: () => number
  /** Gets a line for each urgent load that was slow: it explains an election that seems to have no cause. */
  readonly log: (text: string) => void
}

export const storeLoader =
  ({ load, peers, clockMs, log }: Surroundings): EventQueueOptions['load'] =>
  (miss, aheadBytes, done, happening) => {
    const urgent = isUrgent(happening, peers())
    const beganMs = clockMs()
    void load(miss, aheadBytes, urgent)().then((loaded) => {
      const ms = Math.round(clockMs() - beganMs)
      const prefix = miss.of === 'names' ? miss.key : splitKey(miss.key)[0]
      if (urgent && ms >= SLOW_MS)
        log(`slow disk: ${nameOf(happening)} has waited ${ms} ms for data of '${prefix}'`)
      done(E.isRight(loaded))
    })
  }
