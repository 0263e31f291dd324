/**
 * Simulated daemons of one process log in a few at a time. Thousands at once would saturate their shared event loop, and the
 * monitors would time out their handshakes. The next login starts as soon as one has finished.
 */
const CONCURRENT_LOGINS_MAX = 40

let activeLogins = 0
const queuedLogins = new Set<() => void>()

const startQueuedLogins = (): void => {
  for (const begin of queuedLogins) {
    if (activeLogins >= CONCURRENT_LOGINS_MAX) return
    queuedLogins.delete(begin)
    activeLogins++
    begin()
  }
}

/** Calls `begin` when this daemon may log in. Returns a function that frees the login slot, or cancels the wait for one. */
export const queueLogin = (begin: () => void): (() => void) => {
  let isReleased = false
  // Wrapped so that each login is a distinct entry in the set: several logins may pass the same `begin`.
  const entry = (): void => begin()
  queuedLogins.add(entry)
  startQueuedLogins()
  return () => {
    if (isReleased) return
    isReleased = true
    if (queuedLogins.delete(entry)) return
    activeLogins--
    startQueuedLogins()
  }
}
