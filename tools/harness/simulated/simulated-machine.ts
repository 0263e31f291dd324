/**
 * The two monotonic clocks of a simulated machine. Both run at its own speed; `awakeMs` stops while it sleeps. They begin an hour
 * apart, and far from the time of day and from those of other machines, so code that confuses two clocks is off by a large amount.
 */
const UP_MS = 100_000
const SLEPT_MS = 3_600_000

export class SimulatedMachine {
  /** 1.1 is a tenth too fast. */
  readonly rate: number
  /** By how much its time of day is wrong. */
  aheadMs = 0
  private readonly originMs: number
  private sleptMs = SLEPT_MS
  private asleepSinceMs: number | undefined

  /** All arguments named `now` are the simulation's time. */
  constructor(index: number, rate: number, now: number) {
    this.rate = rate
    this.originMs = now - SLEPT_MS - (index + 1) * UP_MS
  }

  bootMs(now: number): number {
    return (now - this.originMs) * this.rate
  }

  awakeMs(now: number): number {
    return ((this.asleepSinceMs ?? now) - this.originMs - this.sleptMs) * this.rate
  }

  /** As if the time of day were set back by a day right after the start of a process, so that its steady clock is far from it. */
  startOfClocks(now: number): { readonly startedMs: number; readonly awakeOriginMs: number } {
    const startedMs = now + 86_400_000
    return { startedMs, awakeOriginMs: startedMs - this.awakeMs(now) }
  }

  sleep(now: number): void {
    this.asleepSinceMs ??= now
  }

  wake(now: number): void {
    this.sleptMs += now - (this.asleepSinceMs ?? now)
    this.asleepSinceMs = undefined
  }
}
