/** Virtual time: planned callbacks run in the order of their times, and real time has no effect. */
interface Planned {
  readonly atMs: number
  readonly run: () => void
}

export class SimulatedClock {
  /** Milliseconds since 1970. */
  now: number
  private plan: Planned[] = []

  constructor(now: number) {
    this.now = now
  }

  /** Plans `run`; of two at the same time the one that was planned first runs first. */
  after(ms: number, run: () => void): void {
    const atMs = this.now + ms
    let [at, end] = [0, this.plan.length]
    while (at < end) {
      const middle = (at + end) >>> 1
      if ((this.plan[middle]?.atMs ?? 0) > atMs) end = middle
      else at = middle + 1
    }
    this.plan.splice(at, 0, { atMs, run })
  }

  /** Runs the next planned callback, unless it is due after `endMs`. */
  next(endMs: number): boolean {
    const [first] = this.plan
    if (first === undefined || first.atMs > endMs) return false
    this.plan.shift()
    this.now = Math.max(this.now, first.atMs)
    first.run()
    return true
  }

  /** Lets time pass until `holds`, but no longer than `ms`; returns whether it holds. */
  waitFor(holds: () => boolean, ms: number): boolean {
    const end = this.now + ms
    while (!holds()) if (!this.next(end)) return false
    return true
  }

  wait(ms: number): void {
    const end = this.now + ms
    while (this.next(end));
    this.now = end
  }
}
