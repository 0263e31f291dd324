/**
 * Simulated daemons of one process log in a few at a time. Thousands at once would wait so long for their own process that the
 * monitors abort their handshakes, however fast the monitors are. The next login starts as soon as one has finished.
 */
const AT_ONCE = 40

let busy = 0
const waiting = new Set<() => void>()

const next = (): void => {
  for (const begin of waiting) {
    if (busy >= AT_ONCE) return
    waiting.delete(begin)
    busy++
    begin()
  }
}

/** Calls `begin` when this daemon may log in. Returns a function that frees the login slot, or cancels the wait for one. */
export const queueLogin = (begin: () => void): (() => void) => {
  let isOver = false
  // Wrapped so that each login is a distinct entry in the set: several logins may pass the same `begin`.
  const own = (): void => begin()
  waiting.add(own)
  next()
  return () => {
    if (isOver) return
    isOver = true
    if (waiting.delete(own)) return
    busy--
    next()
  }
}
