/** How long an unused entry is kept. */
const IDLE_MS = 10_000

/** Idle processes or threads that can be reused. An entry that stays unused for IDLE_MS is terminated. */
export class IdlePool<T> {
  private readonly idle = new Map<T, NodeJS.Timeout>()

  get size(): number {
    return this.idle.size
  }

  take(): T | undefined {
    const [one] = this.idle.keys()
    if (one !== undefined) this.forget(one)
    return one
  }

  keep(one: T, end: () => void): void {
    const timer = setTimeout(() => {
      this.forget(one)
      end()
    }, IDLE_MS)
    this.idle.set(one, timer.unref())
  }

  /** Removes `one` from the pool, also when it has exited by itself. */
  forget(one: T): void {
    clearTimeout(this.idle.get(one))
    this.idle.delete(one)
  }
}
