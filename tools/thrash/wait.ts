/** Waiting for the cluster, and for the requests of its clients. */
import { setTimeout as sleep } from 'node:timers/promises'

/** For anything that the cluster does by itself, such as an election or a recovery. */
export const WAIT_MS = 600_000
/** Twice the longest wait that Ceph's timers explain: 75 s to replace a metadata server after an election, and 30 s to give up on a monitor. */
export const HANG_MS = 210_000
const POLL_MS = 1000

export interface Clock {
  readonly now: () => number
  readonly pause: () => Promise<void>
}
const REAL_CLOCK: Clock = { now: () => performance.now(), pause: () => sleep(POLL_MS) }

export const waitFor = async (what: string, holds: () => Promise<boolean>): Promise<void> => {
  const endMs = REAL_CLOCK.now() + WAIT_MS
  while (!(await holds())) {
    if (REAL_CLOCK.now() > endMs) throw new Error(`waited ${WAIT_MS} ms for ${what}`)
    await REAL_CLOCK.pause()
  }
}

/**
 * Waits until each request that is pending now has completed. The next fault must not begin earlier: a new map may make the client
 * resend a lost request, which would hide the hang. Only the time during which all PGs are active counts toward HANG_MS.
 * `remedy` is called once, when half of that time has passed.
 */
export const waitForRequests = async (
  pending: () => Promise<readonly string[]>,
  arePgsActive: () => Promise<boolean>,
  remedy?: (waiting: readonly string[]) => Promise<void>,
  { now, pause } = REAL_CLOCK,
): Promise<void> => {
  const startMs = now()
  let activeSinceMs = startMs
  let isRemedyTried = false
  for (let waiting = await pending(); waiting.length > 0;) {
    if (!(await arePgsActive())) activeSinceMs = now()
    const list = waiting.join('\n  ')
    if (now() - activeSinceMs > HANG_MS)
      throw new Error(`requests hang although all PGs have been active for ${HANG_MS / 1000} s:\n  ${list}`)
    if (now() - startMs > WAIT_MS)
      throw new Error(`requests hang because PGs are not active after ${WAIT_MS / 1000} s:\n  ${list}`)
    if (!isRemedyTried && now() - activeSinceMs > HANG_MS / 2) {
      isRemedyTried = true
      await remedy?.(waiting)
    }
    await pause()
    const current = await pending()
    waiting = waiting.filter((request) => current.includes(request))
  }
}
