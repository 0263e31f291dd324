/**
 * Simulated daemons of one process log in a few at a time. Thousands at once would wait so long for their own process that the
 * monitors end their handshakes, however fast the monitors are. The next login begins as soon as one has ended.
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

/** Calls `begin` when this daemon may log in. Returns the function that ends the login, or the wait for it. */
export const queueLogin = (begin: () => void): (() => void) => {
  let isOver = false
  // Each login has a function of its own, as `begin` may be the same for several.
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
