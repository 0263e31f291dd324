/** Performance counters of one open store. The store's operations update these objects in place. */

export class LatencyCounter {
  count = 0
  ms = 0

  add(ms: number): void {
    this.count += 1
    this.ms += ms
  }
}

export class StorePerfCounters {
  /** Reads of one key, from memory or from disk. */
  readonly get = new LatencyCounter()
  /** Writes without and with an fsync. One write may contain several transactions. */
  readonly submit = new LatencyCounter()
  readonly submitSync = new LatencyCounter()
  /** Finished compactions, of the whole store or of a range. */
  readonly compaction = new LatencyCounter()
  wholeCompactions = 0
  rangeCompactions = 0
  runningCompactions = 0
  lastCompactionMs = 0
  /** Ranges that wait to be compacted, and requests that were merged with a waiting one. */
  waitingRanges = 0
  mergedRanges = 0
}
