/**
 * Frees the space of erased and overwritten values. RocksDB cannot say how large they are, and its own compactions wait for new writes. So
 * the store is read instead, one region after the other: the table bytes of a region that are not content are dead. Reading ends as soon
 * as enough content has been found, and a region is read again only after a write to it.
 *
 * The check runs at a `compact` operation, with which a trim ends if `mon_compact_on_trim` is on. If there are too many dead bytes, the
 * regions that are mostly dead are compacted. That frees more than it writes there, and leaves at most twice the content.
 *
 * Differs (timing): A trim compacts only if more than half of the store is dead, or the disk is nearly full. Ceph compacts at each trim,
 *   which rewrites most of a small store every 250 commits.
 */
import * as E from 'fp-ts/lib/Either.js'
import { COMPACT_AT_ONCE, type Op } from '#ceph/store/transaction.ts'
import type { Clock } from './kv.ts'
import type { BatchOp, Database } from './rocks-db.ts'
import type { KeyRange, Region } from './rocks-tables.ts'

/** Dead bytes may take this share of the disk's free space. */
const FREE_SPACE_SHARE = 1 / 4
/** A check that finds nothing to do is followed by a pause, so that frequent trims do not keep the store reading. */
const PAUSE = { factor: 10, msMax: 10_000 }

/** The size of a region's keys and values; undefined while they are read. */
interface Content {
  readonly from: string
  readonly until: string
  bytes?: number
}

/** Returns a text that sorts as `key` does. */
const comparable = (key: Buffer): string => key.toString('latin1')
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

export class Compactions {
  private readonly db: Pick<Database, 'availableBytes' | 'compact' | 'regions' | 'walk'>
  private readonly deadBytesFree: number
  private readonly time: Clock
  private cancelPause: (() => void) | undefined
  /** The regions that have not been written to since they were read. */
  private contents: readonly Content[] = []
  private running: Promise<void> | undefined
  private isDue = false

  constructor(db: Compactions['db'], deadBytesFree: number, time: Clock) {
    this.db = db
    this.deadBytesFree = deadBytesFree
    this.time = time
  }

  /** Takes note of a write. Resolves at once, unless the commit has to wait for a compaction; see `COMPACT_AT_ONCE`. */
  async written(batch: readonly BatchOp[], ops: readonly Op[]): Promise<void> {
    const keys = this.contents.length === 0 ? [] : batch.map(({ key }) => comparable(key))
    this.contents = this.contents.filter(({ from, until }) => !keys.some((key) => from <= key && key < until))
    const requests = ops.filter(({ type }) => type === 'compact')
    if (requests.some(({ prefix }) => prefix === COMPACT_AT_ONCE.prefix)) await this.db.compact()()
    else if (requests.length > 0) void this.check()
  }

  /** Resolves when a check that began after this call has ended. A failure costs disk space, not data, and the next trim tries again. */
  check(): Promise<void> {
    this.isDue = true
    return (this.running ??= this.checkWhileDue())
  }

  stop(): void {
    this.isDue = false
    this.cancelPause?.()
  }

  private async checkWhileDue(): Promise<void> {
    for (let pauseMs = 0; this.isDue;) {
      if (pauseMs >= 1) await new Promise<void>((end) => (this.cancelPause = this.time.after(pauseMs, end)))
      this.isDue = false
      const startMs = performance.now()
      const ranges = await this.rangesToCompact()
      pauseMs = ranges.length > 0 ? 0 : Math.min(PAUSE.factor * (performance.now() - startMs), PAUSE.msMax)
      for (const range of ranges) await this.db.compact(range)()
    }
    this.running = undefined
  }

  private async rangesToCompact(): Promise<readonly KeyRange[]> {
    const [found, available] = [await this.db.regions()(), await this.db.availableBytes()()]
    if (E.isLeft(found) || E.isLeft(available)) return []
    const known = found.right.map((region) => this.knownContent(region))
    this.contents = known.filter((content) => content !== undefined)
    // Content that is still in the memtable must not hide the dead bytes of another region.
    const live = found.right.map(({ bytes }, at) => Math.min(bytes, known[at]?.bytes ?? 0))
    const tableBytes = sum(found.right.map(({ bytes }) => bytes))
    const isWithinLimit = (liveBytes: number): boolean =>
      tableBytes - liveBytes <= Math.min(liveBytes + this.deadBytesFree, available.right * FREE_SPACE_SHARE)
    const ranges: KeyRange[] = []
    for (const [at, region] of found.right.entries()) {
      if (isWithinLimit(sum(live))) return []
      const bytes = known[at]?.bytes ?? (await this.readContent(region))
      if (bytes === undefined) return []
      live[at] = Math.min(region.bytes, bytes)
      if (2 * bytes >= region.bytes) continue
      const adjacent = ranges.at(-1)?.until.equals(region.from) === true ? ranges.pop() : undefined
      ranges.push({ from: (adjacent ?? region).from, until: region.until })
    }
    return isWithinLimit(sum(live)) ? [] : ranges
  }

  private knownContent({ from, until }: KeyRange): Content | undefined {
    const [first, end] = [comparable(from), comparable(until)]
    return this.contents.find((one) => one.from === first && one.until === end && one.bytes !== undefined)
  }

  private async readContent(region: Region): Promise<number | undefined> {
    const content: Content = { from: comparable(region.from), until: comparable(region.until) }
    this.contents = [...this.contents, content]
    let bytes = 0
    const walked = await this.db.walk(region, false, (key, valueBytes) => {
      bytes += key.length + valueBytes
      return true
    })()
    if (E.isRight(walked)) content.bytes = bytes
    return content.bytes
  }
}
