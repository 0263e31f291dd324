/**
 * An async iterator with a queue: other code adds values, and one reader takes them at its own pace.
 *
 * Limits: Of the values not yet read, only the newest QUEUED_VALUES_MAX are kept.
 */
const QUEUED_VALUES_MAX = 1000

interface Reader<A> {
  readonly resolve: (result: IteratorResult<A, undefined>) => void
  readonly reject: (error: Error) => void
}

export class Channel<A> implements AsyncIterableIterator<A, undefined> {
  private readonly queuedValues: A[] = []
  private readonly readers: Reader<A>[] = []
  private readonly onEnd: () => void
  private isEnded = false
  private error: Error | undefined

  /** `onEnd` is called once: when the reader has stopped iterating, or after `end`. */
  constructor(onEnd: () => void) {
    this.onEnd = onEnd
  }

  push(value: A): void {
    if (this.isEnded) return
    const reader = this.readers.shift()
    if (reader !== undefined) {
      reader.resolve({ done: false, value })
      return
    }
    this.queuedValues.push(value)
    if (this.queuedValues.length > QUEUED_VALUES_MAX) this.queuedValues.shift()
  }

  /** Ends the iterator. With `error`, the reader gets that error after it has read the values that are still queued. */
  end(error?: Error): void {
    if (this.isEnded) return
    this.isEnded = true
    this.error = error
    for (const reader of this.readers.splice(0)) this.settle(reader)
    this.onEnd()
  }

  next(): Promise<IteratorResult<A, undefined>> {
    return new Promise((resolve, reject) => {
      const reader = { resolve, reject }
      const [value] = this.queuedValues
      if (value !== undefined) {
        this.queuedValues.shift()
        resolve({ done: false, value })
      } else if (this.isEnded) this.settle(reader)
      else this.readers.push(reader)
    })
  }

  return(): Promise<IteratorResult<A, undefined>> {
    this.queuedValues.length = 0
    this.end()
    return Promise.resolve({ done: true, value: undefined })
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  private settle({ resolve, reject }: Reader<A>): void {
    const { error } = this
    this.error = undefined
    if (error === undefined) resolve({ done: true, value: undefined })
    else reject(error)
  }
}
