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
  /** Finished compactions. */
  readonly compaction = new LatencyCounter()
  startedCompactions = 0
  runningCompactions = 0
  lastCompactionMs = 0
}
