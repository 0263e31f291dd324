/**
 * Timeouts of simulated daemons. A real daemon has a CPU to itself, while thousands of simulated ones share one event
 * loop. So their timeouts count only the time for which the event loop was idle; otherwise all would time out
 * together before they read the replies that have already arrived.
 */
import { performance } from 'node:perf_hooks'

const idleMs = (): number => performance.eventLoopUtilization().idle

/** Calls `callback` after `ms` of idle time. Returns a function that cancels the timer. */
export const afterIdle = (ms: number, callback: () => void): (() => void) => {
  const dueMs = idleMs() + ms
  const startTimer = (): NodeJS.Timeout =>
    setTimeout(
      () => {
        if (idleMs() >= dueMs) callback()
        else timer = startTimer()
      },
      Math.max(1, dueMs - idleMs()),
    )
  let timer = startTimer()
  return () => clearTimeout(timer)
}
