import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { Table } from '#base/table.ts'

const change = fc.tuple(fc.integer({ min: 0, max: 60 }), fc.option(fc.integer()))

describe('a persistent table', () => {
  it('iterates in the order of its keys, and older versions never change', async () => {
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 200 }), (changes) => {
        const model = new Map<number, number>()
        let table = Table.empty<number, number>()
        const versions = changes.map(([key, value]) => {
          if (value === null) {
            model.delete(key)
            table = table.without(key)
          } else {
            model.set(key, value)
            table = table.with(key, value)
          }
          return { table, entries: [...model].sort(([a], [b]) => a - b) }
        })
        for (const version of versions) assert.deepEqual([...version.table], version.entries)
      }),
    )
  })

  it('is filtered in one pass in the order of its keys, and stays as it was', () => {
    const entries = Array.from({ length: 5000 }, (_, key) => [key, 2 * key] as const)
    const table = Table.of(entries)
    for (const keep of [(key: number) => key % 7 === 0, (key: number) => key > 4000, () => false]) {
      const seen: number[] = []
      const kept = table.filter((_, key) => seen.push(key) > 0 && keep(key))
      assert.deepEqual(seen, [...table.keys()])
      assert.deepEqual([...kept.with(5000, 0)], [...entries.filter(([key]) => keep(key)), [5000, 0]])
      assert.deepEqual([...table], entries)
    }
  })

  it('stays the same object when a missing key is removed', () => {
    const table = Table.empty<bigint, string>().with(1n, 'a')
    assert.equal(table.without(2n), table)
    assert.deepEqual([table.size, table.lastKey, table.get(1n)], [1, 1n, 'a'])
  })
})
