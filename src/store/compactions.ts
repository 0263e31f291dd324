/**
 * Compactions that transactions request after they have erased old versions. A compaction may rewrite whole tables, and
 * competes with client requests for disk and processor. So each run is followed by a pause, `REST` times as long as the run.
 * Requests that arrive earlier are deferred until the first request after the pause, and are merged into one compaction per prefix.
 */
import type { StoreMeasures } from './store-measures.ts'

const REST = 9

/** The keys with from ≤ key < until. */
export type KeyRange = readonly [from: Buffer, until: Buffer]

export class Compactions {
  private readonly compact: (range: KeyRange) => Promise<unknown>
  private readonly awakeMs: () => number
  /** What is to be compacted next, by prefix. */
  private readonly asked = new Map<string, KeyRange>()
  private running: Promise<void> | undefined
  private restsUntil = -Infinity
  /** The number of ranges that remain in the current run, not counting the range being compacted. */
  private left = 0
  private readonly measures: Pick<StoreMeasures, 'waitingRanges' | 'mergedRanges'>

  /** `compact` does not reject: a failure costs disk space, not data, and the next write will fail for the same cause. */
  constructor(
    compact: (range: KeyRange) => Promise<unknown>,
    awakeMs: () => number,
    measures: Pick<StoreMeasures, 'waitingRanges' | 'mergedRanges'>,
  ) {
    this.compact = compact
    this.awakeMs = awakeMs
    this.measures = measures
  }

  ask(prefix: string, range: KeyRange): void {
    const before = this.asked.get(prefix)
    this.asked.set(prefix, before === undefined ? range : spanning(before, range))
    if (before !== undefined) this.measures.mergedRanges += 1
    this.noteWaiting()
    if (this.running === undefined && this.awakeMs() >= this.restsUntil) this.running = this.run()
  }

  private async run(): Promise<void> {
    const began = this.awakeMs()
    const ranges = [...this.asked.values()]
    this.asked.clear()
    this.left = ranges.length
    for (const range of ranges) {
      this.left -= 1
      this.noteWaiting()
      await this.compact(range)
    }
    this.restsUntil = this.awakeMs() + REST * (this.awakeMs() - began)
    this.running = undefined
  }

  private noteWaiting(): void {
    this.measures.waitingRanges = this.asked.size + this.left
  }
}

const spanning = ([from, until]: KeyRange, [otherFrom, otherUntil]: KeyRange): KeyRange => [
  from.compare(otherFrom) <= 0 ? from : otherFrom,
  until.compare(otherUntil) >= 0 ? until : otherUntil,
]
