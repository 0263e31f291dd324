/** What RocksDB knows about the table files of an open database. Only their metadata and indexes are read. */
import * as E from 'fp-ts/lib/Either.js'
import koffi from 'koffi'
import { callAsync } from './rocksdb-call.ts'
import type { Pointer, RocksdbLibrary, SizeOut } from './rocksdb-library.ts'

/** The keys with from ≤ key < until. */
export interface KeyRange {
  readonly from: Buffer
  readonly until: Buffer
}

/** Every key begins with a prefix in ASCII. */
export const ALL_KEYS: KeyRange = { from: Buffer.alloc(0), until: Buffer.of(0xff) }

/** A range that ends with a table file of the lowest level. */
export interface Region extends KeyRange {
  /** What the range takes in the table files of all levels, in whole blocks. */
  readonly bytes: number
}

/** Returns, in order, the key after each table file of the lowest level. */
const tableEnds = ({ liveFiles, copy }: RocksdbLibrary, files: Pointer): readonly Buffer[] => {
  const levels = Array.from({ length: liveFiles.count(files) }, (_, index) => liveFiles.level(files, index))
  const lowest = levels.reduce((a, b) => Math.max(a, b), 0)
  const length: SizeOut = new Uint32Array(2)
  return levels
    .flatMap((level, index) => {
      if (level !== lowest) return []
      const memory = liveFiles.largestKey(files, index, length)
      const end = Buffer.alloc((length[0] ?? 0) + 1)
      copy(end, memory, end.length - 1)
      return [end]
    })
    .sort((a, b) => a.compare(b))
}

const tableBytesIn = async (
  library: RocksdbLibrary,
  db: Pointer,
  ranges: readonly KeyRange[],
): Promise<E.Either<Error, BigUint64Array>> => {
  // The keys lie in one buffer of their own, which the garbage collector does not move.
  const keys = Buffer.allocUnsafeSlow(
    ranges.reduce((sum, one) => sum + one.from.length + one.until.length, 0),
  )
  const address = koffi.address(keys)
  let offset = 0
  const place = (key: Buffer): bigint => address + BigInt((offset += key.copy(keys, offset)) - key.length)
  const side = (name: keyof KeyRange): readonly [BigUint64Array, BigUint64Array] => [
    BigUint64Array.from(ranges, (range) => place(range[name])),
    BigUint64Array.from(ranges, (range) => BigInt(range[name].length)),
  ]
  const bounds = [...side('from'), ...side('until')] as const
  const sizes = new BigUint64Array(ranges.length)
  const result: E.Either<Error, void> = await callAsync(library, (error, done) => {
    library.approximateSizes.async(db, ranges.length, ...bounds, sizes, error, (failure) => {
      // This reference keeps the keys from being garbage-collected while RocksDB reads them.
      done(failure, void [keys, bounds])
    })
  })
  return E.map(() => sizes)(result)
}

/** Divides all keys into regions, in order. */
export const regionsOf = async (
  library: RocksdbLibrary,
  db: Pointer,
): Promise<E.Either<Error, readonly Region[]>> => {
  const files = await callAsync<Pointer>(library, (_error, done) => {
    library.liveFiles.list.async(db, done)
  })
  if (E.isLeft(files)) return files
  const ends = tableEnds(library, files.right).filter((end) => end.compare(ALL_KEYS.until) < 0)
  library.liveFiles.destroy(files.right)
  const ranges = [...ends, ALL_KEYS.until].map((until, at) => ({
    from: ends[at - 1] ?? ALL_KEYS.from,
    until,
  }))
  return E.map((sizes: BigUint64Array) =>
    ranges.map((range, at) => ({ ...range, bytes: Number(sizes[at]) })),
  )(await tableBytesIn(library, db, ranges))
}

/** Source: rocksdb include/rocksdb/db.h kAggregatedTableProperties; table/table_properties.cc TableProperties::ToString. */
export const hasRangeDeletions = (library: RocksdbLibrary, db: Pointer): boolean =>
  /# range deletions=[1-9]/.test(library.property(db, 'rocksdb.aggregated-table-properties') ?? '')
