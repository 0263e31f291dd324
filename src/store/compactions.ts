/**
 * Compactions that transactions request after they have erased old versions. A compaction may rewrite whole SST files, and
 * competes with client requests for disk and CPU. So each run is followed by a pause, `PAUSE_FACTOR` times as long as the run.
 * Requests that arrive earlier are deferred until the first request after the pause, and are merged into one compaction per prefix.
 */
import type { StorePerfCounters } from './store-measures.ts'

const PAUSE_FACTOR = 9

/** The keys with from ≤ key < until. */
export type KeyRange = readonly [from: Buffer, until: Buffer]

export class Compactions {
  private readonly compact: (range: KeyRange) => Promise<unknown>
  private readonly awakeMs: () => number
  /** The ranges that are waiting to be compacted, by prefix. */
  private readonly requested = new Map<string, KeyRange>()
  private running: Promise<void> | undefined
  private pausedUntilMs = -Infinity
  /** The number of ranges that remain in the current run, not counting the range being compacted. */
  private remainingRanges = 0
  private readonly measures: Pick<StorePerfCounters, 'waitingRanges' | 'mergedRanges'>

  /** `compact` does not reject: a failure costs disk space, not data, and the next write will fail for the same cause. */
  constructor(
    compact: (range: KeyRange) => Promise<unknown>,
    awakeMs: () => number,
    measures: Pick<StorePerfCounters, 'waitingRanges' | 'mergedRanges'>,
  ) {
    this.compact = compact
    this.awakeMs = awakeMs
    this.measures = measures
  }

  request(prefix: string, range: KeyRange): void {
    const before = this.requested.get(prefix)
    this.requested.set(prefix, before === undefined ? range : mergeRanges(before, range))
    if (before !== undefined) this.measures.mergedRanges += 1
    this.updateWaitingCount()
    if (this.running === undefined && this.awakeMs() >= this.pausedUntilMs) this.running = this.run()
  }

  private async run(): Promise<void> {
    const startMs = this.awakeMs()
    const ranges = [...this.requested.values()]
    this.requested.clear()
    this.remainingRanges = ranges.length
    for (const range of ranges) {
      this.remainingRanges -= 1
      this.updateWaitingCount()
      await this.compact(range)
    }
    this.pausedUntilMs = this.awakeMs() + PAUSE_FACTOR * (this.awakeMs() - startMs)
    this.running = undefined
  }

  private updateWaitingCount(): void {
    this.measures.waitingRanges = this.requested.size + this.remainingRanges
  }
}

const mergeRanges = ([from, until]: KeyRange, [otherFrom, otherUntil]: KeyRange): KeyRange => [
  from.compare(otherFrom) <= 0 ? from : otherFrom,
  until.compare(otherUntil) >= 0 ? until : otherUntil,
]
