import assert from 'node:assert/strict'
import { formatJson } from '#base/json.ts'
import { withEntries, withEntry, withoutEntry } from '#base/ordered.ts'
import { Random } from '#tools/harness/random.ts'

const SIZE = 300

describe('a map that is changed entry by entry', () => {
  it('has the entries of a Map, in the same order, and leaves every earlier version as it was', () => {
    const random = new Random(11)
    const model = new Map<number, number>()
    let map: ReadonlyMap<number, number> = new Map()
    const versions: (readonly [ReadonlyMap<number, number>, string])[] = []
    for (let i = 0; i < 20 * SIZE; i++) {
      const key = random.below(SIZE)
      if (random.chance(0.3)) {
        model.delete(key)
        map = withoutEntry(map, key)
      } else {
        model.set(key, i)
        map = withEntry(map, key, i)
      }
      assert.equal(map.size, model.size)
      assert.equal(map.get(key), model.get(key))
      assert.equal(map.has(key), model.has(key))
      if (i % SIZE === 0) versions.push([map, JSON.stringify([...model])])
    }
    for (const [version, entries] of versions) assert.equal(JSON.stringify([...version]), entries)
    assert.deepEqual([...map.keys()], [...model.keys()])
    assert.deepEqual([...map.values()], [...model.values()])
  })

  it('is the same map when nothing changes', () => {
    const map = withEntries(
      new Map<number, string>(),
      Array.from({ length: SIZE }, (_, i) => [i, 'a'] as const),
    )
    const grown = withEntry(map, SIZE, 'b')
    assert.equal(withoutEntry(grown, -1), grown)
    assert.equal(withEntries(grown, []), grown)
  })

  it('is printed as a JSON object, however many entries it has', () => {
    let map: ReadonlyMap<string, number> = new Map()
    for (let i = 0; i < SIZE; i++) map = withEntry(map, `k${i}`, i)
    assert.deepEqual(JSON.parse(formatJson(map)), Object.fromEntries(map))
  })
})
