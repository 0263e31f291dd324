/**
 * A computation that may take too long to be done at once: while a monitor computes it answers nobody, and its peers soon take
 * it for dead. It yields wherever it may be interrupted, with an estimate of the work since the last time, in units of 50 µs.
 */
export type Work<A> = Generator<number, A, undefined>

/** Does all of the work at once. */
export const finished = <A>(work: Work<A>): A => {
  for (;;) {
    const next = work.next()
    if (next.done === true) return next.value
  }
}

/** Work that has been begun. Everybody who needs the result may continue it; an error is thrown to each of them. */
export class Job<A> {
  private readonly work: Work<A>
  private outcome: (() => A) | undefined

  constructor(work: Work<A>) {
    this.work = work
  }

  get isDone(): boolean {
    return this.outcome !== undefined
  }

  /** Works until `max` units are done or nothing is left; returns how many were done. */
  advance(max: number): number {
    let units = 0
    try {
      while (this.outcome === undefined && units < max) {
        const next = this.work.next()
        if (next.done === true) this.outcome = () => next.value
        else units += next.value
      }
    } catch (error) {
      this.outcome = () => {
        throw error
      }
    }
    return units
  }

  /** Does what is left. */
  result(): A {
    while (this.outcome === undefined) this.advance(Infinity)
    return this.outcome()
  }
}

/** `items.map(change)`, where each item takes `units` of work. */
export function* mapped<A, B>(items: Iterable<A>, units: number, change: (item: A) => B): Work<B[]> {
  const results: B[] = []
  for (const item of items) {
    results.push(change(item))
    yield units
  }
  return results
}

/** `work`, with its result changed. */
export function* afterwards<A, B>(work: Work<A>, change: (result: A) => B): Work<B> {
  return change(yield* work)
}
