/**
 * Schedules the reads that may block on the disk. Each takes one of the four threads of libuv's pool, which also serve a
 * write, a compaction and the process's other file I/O. So that none of these ever waits behind reads, at most READS_MAX reads run at
 * once, however many clients are waiting.
 *
 * There are two kinds of reads: a `value` read makes one call, and a `walk` over a range makes many. While both kinds are waiting, they
 * share the threads equally. Urgent reads of either kind go first: a commit that needs a value must not wait for thousands of clients.
 */
const READS_MAX = 2

type ReadKind = 'value' | 'walk'

interface Queue {
  running: number
  readonly waiting: (() => void)[]
}

export class ReadScheduler {
  private readonly queues: Readonly<Record<ReadKind, Queue>> = {
    value: { running: 0, waiting: [] },
    walk: { running: 0, waiting: [] },
  }
  private readonly urgent: (() => void)[] = []

  /** Whether an urgent read is waiting; a walk should then release its thread early. */
  get hasUrgentRead(): boolean {
    return this.urgent.length > 0
  }

  /** Calls `read` once a thread is free for it, and returns its result. `read` must not reject. */
  schedule<A>(kind: ReadKind, isUrgent: boolean, read: () => Promise<A>): Promise<A> {
    const queue = this.queues[kind]
    const waiting = isUrgent ? this.urgent : queue.waiting
    return new Promise((resolve) => {
      waiting.push(() => {
        queue.running += 1
        void read().then((result) => {
          queue.running -= 1
          resolve(result)
          this.startNext()
        })
      })
      this.startNext()
    })
  }

  private startNext(): void {
    const { value, walk } = this.queues
    while (value.running + walk.running < READS_MAX) {
      const [first, second] = value.running < walk.running ? [value, walk] : [walk, value]
      const start = this.urgent.shift() ?? first.waiting.shift() ?? second.waiting.shift()
      if (start === undefined) return
      start()
    }
  }
}
