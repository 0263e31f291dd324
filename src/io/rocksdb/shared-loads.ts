/** Deduplicates loads in progress: concurrent requests for the same key share one load. */
export class SharedLoads<A> {
  private readonly loads = new Map<string, Promise<A>>()

  /** Joins the load of `key` that is in progress, or else calls `load`. Urgent and non-urgent requests never share a load. */
  get(key: string, isUrgent: boolean, load: () => Promise<A>): Promise<A> {
    const name = `${isUrgent ? '!' : ' '}${key}`
    const running = this.loads.get(name)
    if (running !== undefined) return running
    const loading = load().finally(() => this.loads.delete(name))
    this.loads.set(name, loading)
    return loading
  }
}
