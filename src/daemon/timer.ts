/**
 * Named one-shot timers. The caller turns each expiry into an event.
 *
 * After a long step, Node.js runs the expired timers before it reads the sockets, which may hold the message that a timer waits for. An
 * expired timer therefore fires only after the sockets have been read, so that such a message can still cancel it. Otherwise a busy monitor
 * would wrongly conclude that its peers are unresponsive.
 */
import { type Cancel, NODE_SCHEDULER } from '#io/net/system.ts'

export interface Timers<Name extends string> {
  /** Starts the timer `name`, replacing a running timer of the same name. */
  readonly start: (name: Name, ms: number) => void
  readonly stop: (name: Name) => void
  readonly stopAll: () => void
}

/** The limit of setTimeout and setInterval; a longer wait would fire at once. */
export const TIMER_MS_MAX = 0x7fff_ffff

/** Creates timers that call `onFired` with their name. They keep the process alive, as an idle monitor must not exit. */
export const createTimers = <Name extends string>(
  onFired: (name: Name) => void,
  { after, defer } = NODE_SCHEDULER,
): Timers<Name> => {
  const running = new Map<Name, Cancel>()
  const fire = (name: Name, cancel: Cancel): void => {
    if (running.get(name) !== cancel) return
    running.delete(name)
    onFired(name)
  }
  const stop = (name: Name): void => {
    running.get(name)?.()
    running.delete(name)
  }
  return {
    start: (name, ms) => {
      stop(name)
      const wait = Math.min(Math.max(ms, 0), TIMER_MS_MAX)
      const cancel = after(wait, () => defer(() => fire(name, cancel)))
      running.set(name, cancel)
    },
    stop,
    stopAll: () => {
      for (const name of [...running.keys()]) stop(name)
    },
  }
}

/** Waits for `work`, but no longer than `ms`; returns false on a timeout. */
export const isDoneWithin = (
  work: Promise<unknown>,
  ms: number,
  { after } = NODE_SCHEDULER,
): Promise<boolean> => {
  let cancel: Cancel | undefined
  const timeout = new Promise<boolean>((resolve) => (cancel = after(ms, () => resolve(false))))
  return Promise.race([work.then(() => true), timeout]).finally(() => cancel?.())
}
