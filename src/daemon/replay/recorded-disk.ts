/** The in-memory `Disk` of a replay. It holds the values that the recorded steps have read so far, and what the replay has written. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import type { Disk, DiskEntry } from '#ceph/store/disk.ts'
import { combinedKey, splitKey } from '#ceph/store/key.ts'
import { mustRead } from '#ceph/store/read-error.ts'
import { erase, put, type Transaction, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { TIMER_PREFIX } from '#monitor/commit/timer-record.ts'
import { SPLIT_KEYS } from '#service/health/split.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import type { ReadFailure, Listing, RecordedRead, StepRecord } from './step-record.ts'

/** Throws the error of a failed read, which ends the step. A read whose result is not in the recording counts as a miss. */
const throwReadFailure = (key: string, why: ReadFailure): never =>
  mustRead<never>(
    E.left(
      why === 'missed'
        ? { _tag: 'StoreMiss', key, of: 'value' }
        : {
            _tag: 'StoreFailed',
            path: 'recording',
            cause: new Error('this read failed when it was recorded'),
          },
    ),
  )

export class RecordedDisk implements Disk {
  private values = StoreView.empty
  private readonly knownKeys = new Set<string>()
  private reads: readonly RecordedRead[] = []

  /** Loads the recorded reads of a step; called before each step. */
  loadStep({ values, reads }: StepRecord): void {
    this.reads = reads
    if (values.length === 0) return
    const ops = values.map(([key, value]) =>
      value === undefined ? erase(...splitKey(key)) : put(...splitKey(key), value),
    )
    this.write(transactionOf(ops))
  }

  /** May be called before the write is done: until then the store view does not read the written keys from the disk. */
  write(transaction: Transaction): void {
    this.values = this.values.apply(transaction)
    for (const { type, prefix, key } of transaction.ops)
      if (type === 'put' || type === 'erase') this.knownKeys.add(combinedKey(prefix, key))
  }

  readonly get = (key: string): Buffer | undefined => {
    for (const read of this.reads)
      if (read.of === 'failure' && read.key === key) throwReadFailure(key, read.why)
    const [prefix, name] = splitKey(key)
    // Older recordings lack the reads of timers, of the first version of an unchanged service (see `restoreState`), and of the
    // log's last summary.
    const isKnown =
      this.knownKeys.has(key) || prefix === TIMER_PREFIX || ['first_committed', 'full_latest'].includes(name)
    return isKnown ? this.values.get(prefix, name) : throwReadFailure(key, 'missed')
  }

  readonly has = (key: string): boolean => {
    for (const read of this.reads) if (read.of === 'has' && read.key === key) return read.is
    return this.get(key) !== undefined
  }

  readonly keys = (prefix: string): Iterable<string> | undefined => {
    const listing = this.listing('keys', prefix)
    return listing.end === 'absent' ? undefined : listedKeys(listing)
  };

  *entries(from: string): Generator<DiskEntry> {
    for (const key of listedKeys(this.listing('entries', from)))
      yield { key, value: () => expectDefined(this.get(key), `the value of ${key}, which is listed`) }
  }

  /** The longest of the step's recorded listings that begin at `from`. */
  private listing(of: Listing['of'], from: string): Listing {
    const coverage = ({ keys, end }: Listing): number => keys.length + Number(end !== 'unknown')
    const listings = this.reads.filter((read): read is Listing => read.of === of && read.from === from)
    // The recordings of versions that stored no splits lack this listing.
    if (listings.length === 0 && from === combinedKey(KV_PREFIX, SPLIT_KEYS))
      return { of, from, keys: [], end: 'end' }
    return listings.sort((a, b) => coverage(b) - coverage(a))[0] ?? throwReadFailure(from, 'missed')
  }
}

function* listedKeys({ from, keys, end }: Listing): Generator<string> {
  yield* keys
  if (end !== 'end') throwReadFailure(keys.at(-1) ?? from, end === 'unreadable' ? end : 'missed')
}
