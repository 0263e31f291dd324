/** Loads in progress, by what they load: those who ask for the same thing share one load. */
export class SharedLoads<A> {
  private readonly loads = new Map<string, Promise<A>>()

  /** The result of the load of `what` that is in progress, else that of `load`. An urgent one shares only with urgent ones. */
  get(what: string, isUrgent: boolean, load: () => Promise<A>): Promise<A> {
    const name = `${isUrgent ? '!' : ' '}${what}`
    const running = this.loads.get(name)
    if (running !== undefined) return running
    const loading = load().finally(() => this.loads.delete(name))
    this.loads.set(name, loading)
    return loading
  }
}
