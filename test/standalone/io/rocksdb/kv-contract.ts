/** What every adapter of the store must do; run on each of them. */
import * as fc from 'fast-check'
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { combinedKey } from '#ceph/store/key.ts'
import { ReadError } from '#ceph/store/read-error.ts'
import { erase, eraseRange, put, transactionOf, type Op } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'

export const bytes = (text: string): Buffer => Buffer.from(text)

const commit = (kv: Kv, ops: readonly Op[], sync = false): Promise<void> =>
  right(kv.commit(transactionOf(ops), { sync }))

const contents = (kv: Kv): readonly (readonly [string, string])[] =>
  entriesOf(kv).map(([key, value]) => [key, value.toString('latin1')])

/** Operations on few keys, so that they affect each other. */
export const anyOps: fc.Arbitrary<readonly Op[]> = (() => {
  const prefix = fc.constantFrom('paxos', 'a', 'b')
  const key = fc.constantFrom('', '1', '10', '2', '9', 'é', '\udc80')
  const value = fc.uint8Array({ maxLength: 20 }).map((array) => Buffer.from(array))
  return fc.array(
    fc.oneof(
      fc.tuple(prefix, key, value).map(([p, k, v]) => put(p, k, v)),
      fc.tuple(prefix, key).map(([p, k]) => erase(p, k)),
      fc.tuple(prefix, key, key).map(([p, k, end]) => eraseRange(p, k, end)),
    ),
    { maxLength: 12 },
  )
})()

export const kvContract = (open: () => Promise<Kv>): void => {
  let kv: Kv
  beforeEach(async () => {
    kv = await open()
  })
  afterEach(async () => {
    await kv.close()
  })

  it('is empty at first', () => {
    assert.deepEqual(contents(kv), [])
  })

  it('returns the entries in byte order of prefix and key', async () => {
    await commit(kv, [put('b', '1', bytes('x')), put('a', '2', bytes('')), put('a', '10', bytes('z'))])
    assert.deepEqual(contents(kv), [
      [combinedKey('a', '10'), 'z'],
      [combinedKey('a', '2'), ''],
      [combinedKey('b', '1'), 'x'],
    ])
  })

  it('keeps keys that are not UTF-8', async () => {
    await commit(kv, [put('p', 'k\udcff', bytes('x'))])
    assert.deepEqual(contents(kv), [[combinedKey('p', 'k\udcff'), 'x']])
  })

  it('applies the operations of a transaction in order', async () => {
    await commit(kv, [put('p', 'k', bytes('1')), erase('p', 'k'), put('p', 'k', bytes('2'))])
    assert.deepEqual(contents(kv), [[combinedKey('p', 'k'), '2']])
  })

  it('erases a range without its end key, both on disk and earlier in the same transaction', async () => {
    await commit(kv, [put('p', '1', bytes('1')), put('p', '2', bytes('2')), put('p', '3', bytes('3'))])
    await commit(kv, [put('p', '11', bytes('11')), eraseRange('p', '1', '3'), put('p', '12', bytes('12'))])
    assert.deepEqual(contents(kv), [
      [combinedKey('p', '12'), '12'],
      [combinedKey('p', '3'), '3'],
    ])
  })

  it('applies commits in the order in which they are run', async () => {
    const commits = Array.from({ length: 200 }, (_, i) =>
      commit(kv, [put('p', 'last', bytes(String(i))), put('q', String(i), bytes('x'))], i % 7 === 0),
    )
    await Promise.all(commits)
    const entries = new Map(contents(kv))
    assert.equal(entries.get(combinedKey('p', 'last')), '199')
    assert.equal(entries.size, 201)
  })

  it('does nothing until the task is run', () => {
    kv.commit(transactionOf([put('p', 'k', bytes('1'))]), { sync: false })
    assert.deepEqual(contents(kv), [])
  })

  it('compacts without changing anything', async () => {
    await commit(kv, [put('p', 'k', bytes('1')), { type: 'compact', prefix: 'p', key: '', endKey: '' }])
    await right(kv.compact)
    assert.deepEqual(contents(kv), [[combinedKey('p', 'k'), '1']])
  })

  it('refuses everything after close', async () => {
    await right(kv.close)
    for (const read of [() => kv.disk.get('k'), () => kv.disk.has('k'), () => entriesOf(kv)])
      assert.throws(read, (error) => error instanceof ReadError && error.why._tag === 'StoreClosed')
    for (const task of [kv.compact, kv.close, kv.commit(transactionOf([]), { sync: true })]) {
      const result = await task()
      assert.ok(E.isLeft(result) && result.left._tag === 'StoreClosed')
    }
  })

  it('has the same contents as a view of the same transactions', async () => {
    await fc.assert(
      fc.property(fc.array(anyOps, { maxLength: 8 }), async (transactions) => {
        await commit(kv, [
          eraseRange('a', '', '\uffff'),
          eraseRange('b', '', '\uffff'),
          eraseRange('paxos', '', '\uffff'),
        ])
        assert.deepEqual(contents(kv), [])
        await Promise.all(transactions.map((ops) => commit(kv, ops)))
        const view = transactions.reduce((v, ops) => v.apply(transactionOf(ops)), StoreView.empty)
        assert.deepEqual(
          contents(kv),
          [...view.after(undefined)].map(([p, k, v]) => [combinedKey(p, k), v.toString('latin1')]),
        )
      }),
      { numRuns: 30 },
    )
  })
}
