/**
 * Light daemons of one process log in a few at a time. Thousands at once would wait so long for their own process that the
 * monitors end their handshakes, however fast the monitors are. The next one begins as soon as one is in.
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

/** Calls `begin` when it is this daemon's turn. Returns what ends the turn, or the wait for it. */
export const takeTurn = (begin: () => void): (() => void) => {
  let isOver = false
  // A function of its own for each turn, as `begin` may be the same for several.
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
