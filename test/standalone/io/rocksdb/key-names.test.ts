import * as fc from 'fast-check'
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { combinedKey } from '#ceph/store/key.ts'
import { type Op, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { KeyNames } from '#io/rocksdb/key-names.ts'
import { anyOps } from './kv-contract.ts'

describe('the cached key names of a prefix', () => {
  it('equal those in the store, whatever is written before, during and after their listing', async () => {
    await fc.assert(
      fc.property(anyOps, anyOps, anyOps, anyOps, async (before, seen, unseen, after) => {
        const names = new KeyNames()
        let store = StoreView.empty
        const write = (ops: readonly Op[]): void => {
          store = store.apply(transactionOf(ops))
          names.written(ops)
        }
        const keysOf = (prefix: string): readonly string[] =>
          [...store.range(prefix)].map(([key]) => combinedKey(prefix, key))
        write(before)
        // The second prefix is listed while the first has a list.
        for (const prefix of ['a', 'b']) {
          await names.load(prefix, async (add) => {
            await Promise.resolve()
            write(seen)
            for (const key of keysOf(prefix)) add(key)
            write(unseen)
            return E.right(undefined)
          })
          assert.deepEqual([...(names.of(prefix) ?? [])], keysOf(prefix))
          write(after)
          assert.deepEqual([...(names.of(prefix) ?? [])], keysOf(prefix))
        }
      }),
    )
  })
})
