/**
 * One-shot timers by name, for a shell that turns each firing into an event.
 *
 * After a long step, Node.js runs the timers that have expired meanwhile before it reads the sockets, which may hold the message
 * that a timer waits for. So a timer that has expired fires only once the sockets have been read, and that message can still
 * stop it: otherwise a busy monitor would believe that its peers are silent.
 */

export interface Timers<Name extends string> {
  /** Starts timer `name`, and stops the one of that name that still runs. */
  readonly start: (name: Name, ms: number) => void
  readonly stop: (name: Name) => void
  readonly stopAll: () => void
}

/** The limit of setTimeout and setInterval; a longer wait would fire at once. */
export const TIMER_MS_MAX = 0x7fff_ffff

/** Timers that call `onFired` with their name. They keep the process alive, as an idle monitor must not exit. */
export const timers = <Name extends string>(onFired: (name: Name) => void): Timers<Name> => {
  const running = new Map<Name, NodeJS.Timeout>()
  const fire = (name: Name, timer: NodeJS.Timeout): void => {
    if (running.get(name) !== timer) return
    running.delete(name)
    onFired(name)
  }
  const stop = (name: Name): void => {
    clearTimeout(running.get(name))
    running.delete(name)
  }
  return {
    start: (name, ms) => {
      stop(name)
      const wait = Math.min(Math.max(ms, 0), TIMER_MS_MAX)
      const timer = setTimeout(() => setImmediate(() => fire(name, timer)), wait)
      running.set(name, timer)
    },
    stop,
    stopAll: () => {
      for (const name of [...running.keys()]) stop(name)
    },
  }
}

/** Waits for `work`, but no longer than `ms`. */
export const isDoneWithin = (work: Promise<unknown>, ms: number): Promise<boolean> => {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<boolean>((resolve) => (timer = setTimeout(resolve, ms, false)))
  return Promise.race([work.then(() => true), late]).finally(() => clearTimeout(timer))
}
