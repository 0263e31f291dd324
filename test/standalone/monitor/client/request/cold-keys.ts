/** Simulated monitors with data that is not in memory. */
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** Disks that take up to 60 ms, and whose reads miss only where a test says so. */
export const COLD_SETTINGS = { size: 3, seed: 1, writeMsMax: [60, 60, 60], missChance: Number.MIN_VALUE }

const nameOf = (event: UnstampedEvent): string =>
  event._tag === 'Resume'
    ? `queue ${event.runnable}`
    : event._tag === 'MessageReceived'
      ? event.message._tag
      : event._tag

/** From now on each of these keys has to be loaded once. Returns the names of the events that have waited for that. */
export const evict = (
  quorum: SimulatedQuorum,
  index: number,
  keys: readonly string[],
): ReadonlySet<string> => {
  const cold = new Set(keys)
  const missed = new Set<string>()
  let last = ''
  quorum.mon(index).disk.evicted = (key) => cold.has((last = key))
  quorum.onMiss = (_mon, event) => {
    cold.delete(last)
    missed.add(nameOf(event))
  }
  return missed
}
