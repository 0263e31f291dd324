import assert from 'node:assert/strict'
import { byBytes, byteOrderKey, withAll } from '#base/ordered.ts'
import { SharedMap } from '#base/shared-map.ts'
import { wireBytes } from '#base/text.ts'

describe('the byte order of text', () => {
  // '\udcff' is the byte 0xff, which is no UTF-8.
  const texts = [
    '',
    'a',
    'ab',
    'b',
    'a\0b',
    'é',
    'éa',
    '\ud7ff',
    '\ue000',
    '\uffff',
    '😀',
    '😁',
    'a😀',
    '\udcff',
    '\udc80a',
  ]

  it('is the order of Buffer.compare for every pair', () => {
    for (const a of texts)
      for (const b of texts)
        assert.equal(
          Math.sign(byBytes(a, b)),
          wireBytes(a).compare(wireBytes(b)),
          `${JSON.stringify(a)} and ${JSON.stringify(b)}`,
        )
  })

  it('is the plain order of the sortable forms', () => {
    for (const a of texts)
      for (const b of texts)
        assert.equal(
          byteOrderKey(a) < byteOrderKey(b),
          byBytes(a, b) < 0,
          `${JSON.stringify(a)} and ${JSON.stringify(b)}`,
        )
  })
})

describe('a map that is extended with further entries', () => {
  const entries = (from: number, count: number, value: string) =>
    Array.from({ length: count }, (_, i) => [from + i, value] as const)

  it('keeps a repeated key at its first position with the later value, and is copied only if the new entries are at least as many as the old', () => {
    const old = entries(0, 100, 'old')
    const map = SharedMap.of(old)
    for (const count of [1, 99, 100, 1000]) {
      const added = entries(90, count, 'new')
      const next = withAll(map, added)
      assert.deepEqual([...next], [...new Map([...old, ...added])])
      assert.equal(next instanceof SharedMap, count < 100)
    }
    assert.deepEqual([...map], old)
  })
})
