/**
 * A computation that may take too long to be done at once: while a monitor computes it answers nobody, and its peers soon take
 * it for dead. It yields wherever it may be interrupted, with an estimate of the work since the last time, in units of 50 µs.
 */
export type Work<A, Read extends AnyRead = never> = Generator<number | Read, A, undefined>

/**
 * What work yields in order to read from something that each step has anew. It is called with that, if the step passes it on, and
 * returns its units of work. If it throws, the work is not harmed: the next step calls it again.
 */
export type ReadOf<Source> = (source?: Source) => number
export type AnyRead = ReadOf<never>

/** Does all of the work at once. */
export const finished = <A>(work: Work<A, AnyRead>): A => {
  for (;;) {
    const next = work.next()
    if (next.done === true) return next.value
    if (typeof next.value !== 'number') next.value()
  }
}

/** Work that has been begun. Everybody who needs the result may continue it; an error is thrown to each of them. */
export class Job<A, Source = never> {
  /** Undefined at the end: a finished generator still holds its arguments, such as an old state or the job before. */
  private work: Work<A, ReadOf<Source>> | undefined
  private read: ReadOf<Source> | undefined
  private outcome: (() => A) | undefined

  constructor(work: Work<A, ReadOf<Source>>) {
    this.work = work
  }

  get isDone(): boolean {
    return this.outcome !== undefined
  }

  /** Works until `max` units are done or nothing is left; returns how many were done. */
  advance(max: number, source?: Source): number {
    let units = 0
    while (this.work !== undefined && units < max) {
      units += this.read === undefined ? this.resume(this.work) : 0
      units += this.read?.(source) ?? 0
      this.read = undefined
    }
    return units
  }

  /** Works until the next yield. */
  private resume(work: Work<A, ReadOf<Source>>): number {
    try {
      const next = work.next()
      if (next.done === true) this.outcome = () => next.value
      else if (typeof next.value === 'number') return next.value
      else this.read = next.value
    } catch (error) {
      this.outcome = () => {
        throw error
      }
    }
    if (this.isDone) this.work = undefined
    return 0
  }

  /** Does what is left. */
  result(): A {
    while (this.outcome === undefined) this.advance(Infinity)
    return this.outcome()
  }
}

/** The rest of a job, as a part of other work. */
export function* awaited<A>(job: Job<A>): Work<A> {
  while (!job.isDone) yield job.advance(1)
  return job.result()
}

/** Work that is done in one piece, and only if its result is needed. */
export function* atOnce<A>(compute: () => A): Work<A> {
  yield 0
  return compute()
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
export function* afterwards<A, B, Read extends AnyRead = never>(
  work: Work<A, Read>,
  change: (result: A) => B,
): Work<B, Read> {
  return change(yield* work)
}
