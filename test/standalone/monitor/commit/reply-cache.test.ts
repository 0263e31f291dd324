import assert from 'node:assert/strict'
import {
  REPLY_BYTES_MAX,
  replyOps,
  REQUEST_PREFIX,
  loadReplies,
  UNERASED_BYTES_MAX,
  withStoredReplies,
} from '../../../../src/monitor/commit/reply-cache.ts'
import { transactionOf } from '../../../../src/store/transaction.ts'
import { StoreView } from '../../../../src/store/view.ts'

/** Commits one version for each size, with one reply; returns the versions in memory and in the store. */
const remembered = (sizes: readonly number[]): readonly (readonly number[])[] => {
  let store = StoreView.empty
  let memory = loadReplies(store)
  for (const [i, bytes] of sizes.entries()) {
    const version = BigInt(i + 1)
    const ops = replyOps(memory, version, [{ id: version, code: 0, text: '', data: Buffer.alloc(bytes) }])
    store = store.apply(transactionOf(ops))
    memory = withStoredReplies(memory, ops)
  }
  return [
    [...memory.versions.keys()].map(Number),
    [...store.range(REQUEST_PREFIX)].map(([key]) => Number(key)),
  ]
}

describe('remembered replies', () => {
  const HALF = REPLY_BYTES_MAX / 2

  it('are evicted oldest first when their bytes exceed the limit', () => {
    assert.deepEqual(remembered([HALF, HALF])[0], [1, 2])
    assert.deepEqual(remembered([HALF, HALF, 1])[0], [2, 3])
  })

  it('that were evicted are erased from the store with the next large reply, but not with a small one', () => {
    assert.deepEqual(remembered([HALF, HALF, HALF, UNERASED_BYTES_MAX])[1], [2, 3, 4])
    assert.deepEqual(remembered([HALF, HALF, HALF, UNERASED_BYTES_MAX - 100])[1], [1, 2, 3, 4])
  })
})
