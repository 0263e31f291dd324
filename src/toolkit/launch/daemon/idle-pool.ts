/** How long an unused entry is kept. */
const IDLE_MS = 10_000

/** Idle processes or threads that can be reused. An entry that stays unused for IDLE_MS is terminated. */
export class IdlePool<T> {
  private readonly idle = new Map<T, NodeJS.Timeout>()

  get size(): number {
    return this.idle.size
  }

  take(): T | undefined {
    const [entry] = this.idle.keys()
    if (entry !== undefined) this.remove(entry)
    return entry
  }

  keep(entry: T, terminate: () => void): void {
    const timer = setTimeout(() => {
      this.remove(entry)
      terminate()
    }, IDLE_MS)
    this.idle.set(entry, timer.unref())
  }

  /** Removes `entry` from the pool without terminating it, for example because it has exited. */
  remove(entry: T): void {
    clearTimeout(this.idle.get(entry))
    this.idle.delete(entry)
  }
}
