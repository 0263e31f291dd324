import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { compact, COMPACT_AT_ONCE } from '#ceph/store/transaction.ts'
import { Compactions } from '#io/rocksdb/compactions.ts'
import type { KeyRange } from '#io/rocksdb/rocks-tables.ts'

const DEAD_BYTES_FREE = 50
const REGION_BYTES = 100
const NAMES = 'abcdefgh'

/** A database whose regions begin at the keys a, b and so on, and have these bytes of content. */
const storeOf = (contents: number[], availableBytes = Infinity) => {
  const seen = { read: '', compacted: new Array<string>(), onRead: (): unknown => undefined }
  const answer =
    <A>(run: () => A) =>
    () =>
      Promise.resolve(E.right(run()))
  const keyAt = (at: number): Buffer => Buffer.from(NAMES.charAt(at))
  const nameOf = (range?: KeyRange): string =>
    range ? `${String(range.from)}-${String(range.until)}` : 'all'
  const compactions = new Compactions(
    {
      availableBytes: () => answer(() => availableBytes),
      regions: () =>
        answer(() =>
          contents.map((_, at) => ({ from: keyAt(at), until: keyAt(at + 1), bytes: REGION_BYTES })),
        ),
      walk: ({ from }, _isUrgent, visit) =>
        answer(() => {
          seen.read += String(from)
          visit(Buffer.alloc(0), contents[NAMES.indexOf(String(from))] ?? 0)
          seen.onRead()
        }),
      compact: (range) => answer(() => void seen.compacted.push(nameOf(range))),
    },
    DEAD_BYTES_FREE,
    { after: (_ms, run) => (run(), () => undefined) },
  )
  const write = (key: string) => compactions.written([{ type: 'delete', key: Buffer.from(key) }], [])
  return { seen, compactions, write }
}

const compactedIn = async (contents: number[], availableBytes?: number): Promise<string> => {
  const { seen, compactions } = storeOf(contents, availableBytes)
  await compactions.check()
  return seen.compacted.join()
}

describe('the compaction of a store', () => {
  it('begins when the dead bytes exceed the content by the free amount', async () => {
    assert.equal(await compactedIn([100, 25, 0]), '')
    assert.equal(await compactedIn([100, 24, 0]), 'b-d')
  })

  it('begins when the dead bytes exceed a quarter of the free space', async () => {
    assert.equal(await compactedIn([100, 100, 0], 400), '')
    assert.equal(await compactedIn([100, 100, 0], 399), 'c-d')
  })

  it('rewrites only the regions that are mostly dead, and adjacent ones together', async () => {
    assert.equal(await compactedIn([0, 49, 50, 0, 100, 0]), 'a-c,d-e,f-g')
  })

  it('is not prevented by content that is not in a table yet', async () => {
    assert.equal(await compactedIn([1000, 0, 0]), 'b-d')
  })

  it('reads until it has found enough content, and then only regions with new writes', async () => {
    const { seen, compactions, write } = storeOf([100, 100, 100, 100])
    await compactions.check()
    await compactions.check()
    assert.equal(seen.read, 'ab')
    await write('b')
    await compactions.check()
    assert.equal(seen.read, 'abb')
  })

  it('reads a region again that was written to while it was read', async () => {
    const { seen, compactions, write } = storeOf([100])
    seen.onRead = () => write('a1')
    await compactions.check()
    await compactions.check()
    assert.equal(seen.read, 'aa')
  })

  it('waits for a trim, and a commit waits for it only before a sync', async () => {
    const { seen, compactions, write } = storeOf([0])
    await write('a')
    await compactions.written([], [COMPACT_AT_ONCE])
    assert.deepEqual([seen.read, seen.compacted], ['', ['all']])
    const isRead = new Promise<void>((resolve) => (seen.onRead = resolve))
    await compactions.written([], [compact('p', '0', '1')])
    assert.deepEqual(seen.compacted, ['all'])
    await isRead
  })
})
