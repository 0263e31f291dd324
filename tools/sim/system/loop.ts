/**
 * The event loop of a whole simulation, in virtual time. Each callback runs in a turn of Node's own loop, so the promises and ticks
 * that it causes have all run before the next one, and nothing that depends on real time decides an order.
 */
import type { Cancel } from '#io/net/system.ts'

interface Planned {
  readonly atMs: number
  /** Undefined once it is cancelled. */
  run: (() => void) | undefined
}

export class Loop {
  /** Milliseconds since 1970. Computing advances it too, so a callback may run slightly late. */
  now: number
  /** The next one last. */
  private readonly plan: Planned[] = []
  private failure: Error | undefined

  constructor(now: number) {
    this.now = now
  }

  /** Of two callbacks at the same time, the one that was planned first runs first. */
  after(ms: number, run: () => void): Cancel {
    const planned: Planned = { atMs: this.now + ms, run }
    let [at, end] = [0, this.plan.length]
    while (at < end) {
      const middle = (at + end) >>> 1
      if ((this.plan[middle]?.atMs ?? 0) > planned.atMs) at = middle + 1
      else end = middle
    }
    this.plan.splice(at, 0, planned)
    return () => (planned.run = undefined)
  }

  /** Ends the simulation with the first such error. For code whose exceptions a simulated process would catch. */
  fail(error: unknown): void {
    this.failure ??= error instanceof Error ? error : new Error(String(error))
  }

  /** Lets time pass until `holds`, but no longer than `ms`; gives whether it holds. */
  waitFor(holds: () => boolean, ms: number): Promise<boolean> {
    const endMs = this.now + ms
    return new Promise((resolve, reject) => {
      const turn = (): void => {
        if (this.failure !== undefined) return void reject(this.failure)
        try {
          if (holds()) return void resolve(true)
          if (!this.runNext(endMs)) return void resolve(false)
        } catch (error) {
          this.fail(error)
        }
        setImmediate(turn)
      }
      setImmediate(turn)
    })
  }

  private runNext(endMs: number): boolean {
    for (let next = this.plan.at(-1); next !== undefined && next.atMs <= endMs; next = this.plan.at(-1)) {
      this.plan.pop()
      if (next.run === undefined) continue
      this.now = Math.max(this.now, next.atMs)
      next.run()
      return true
    }
    this.now = Math.max(this.now, endMs)
    return false
  }
}
