import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { STORE_LIMITS } from '#io/rocksdb/limit.ts'
import { LoadedRanges } from '#io/rocksdb/rocks-load.ts'

const keyOf = (n: number): Buffer => Buffer.from(String(n).padStart(8, '0'))

/** Ranges of 100 keys each, one after the other. */
const loaded = (count: number, bytes: number): LoadedRanges => {
  const ranges = new LoadedRanges(STORE_LIMITS.loadedBytesMax)
  for (let n = 0; n < count; n++) ranges.add({ from: keyOf(100 * n), last: keyOf(100 * n + 100), bytes })
  return ranges
}

describe('the ranges that were loaded', () => {
  it('are not searched for each entry that is read', () => {
    const ranges = loaded(1000, 32_768)
    const compare = mock.method(Buffer.prototype as Buffer, 'compare')
    try {
      for (let n = 0; n < 100; n++) assert.ok(ranges.has(keyOf(n), 'after'))
      const count = compare.mock.callCount()
      assert.ok(count >= 100 && count < 3000, `${count} comparisons`)
    } finally {
      compare.mock.restore()
    }
  })

  it('are limited in number, however small they are, and one that is dropped is not found any more', () => {
    const ranges = loaded(1280, 1)
    assert.ok(ranges.has(keyOf(0), 'after'))
    ranges.add({ from: keyOf(900_000), last: undefined, bytes: 1 })
    assert.deepEqual([ranges.has(keyOf(0), 'after'), ranges.has(keyOf(100), 'after')], [false, true])
  })
})
