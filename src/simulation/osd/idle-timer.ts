/**
 * Timeouts of simulated daemons. A real daemon has a processor for itself, while thousands of simulated ones wait for each other's
 * work. So their timeouts are counted in the time for which their process had nothing to do; otherwise all would give up
 * together before the answers that have arrived are read.
 */
import { performance } from 'node:perf_hooks'

const idleMs = (): number => performance.eventLoopUtilization().idle

/** Calls `act` after `ms` of idle time. Returns what cancels it. */
export const afterIdle = (ms: number, act: () => void): (() => void) => {
  const dueMs = idleMs() + ms
  const wait = (): NodeJS.Timeout =>
    setTimeout(
      () => {
        if (idleMs() >= dueMs) act()
        else timer = wait()
      },
      Math.max(1, dueMs - idleMs()),
    )
  let timer = wait()
  return () => clearTimeout(timer)
}
