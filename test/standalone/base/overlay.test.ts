import assert from 'node:assert/strict'
import { changedCopy, overlaidArray, Overlay } from '#base/overlay.ts'
import { summariesOfMaps } from '#base/summary.ts'
import { Random } from '#tools/harness/random.ts'

const KEYS = 40
const STEPS = 500

const some = <A>(random: Random, make: () => A): A[] => Array.from({ length: random.below(4) }, make)

const summaries = summariesOfMaps<number, number>()
const sumsByRemainder = summaries.sums((value) => [value % 3, value])
const keysByValue = summaries.index((value) => value)

describe('a view of a map with changes', () => {
  it('has the entries and the summaries of a changed copy, and so has each earlier view', () => {
    const random = new Random(5)
    const versions: [view: ReadonlyMap<number, number>, copy: Map<number, number>][] = []
    let view: ReadonlyMap<number, number> = new Map(
      Array.from({ length: KEYS / 2 }, (_, i) => [2 * i, i + 1]),
    )
    let next = KEYS
    for (let step = 0; step < STEPS; step++) {
      const changes = new Map(some(random, () => [random.below(KEYS), next++] as const))
      const removed = some(random, () => random.below(KEYS))
      const copy = new Map([...view, ...changes].filter(([key]) => !removed.includes(key)))
      view = summaries.carry(view, Overlay.of(view, changes, removed), [...changes.keys(), ...removed])
      assert.deepEqual(new Map(sumsByRemainder(view)), new Map(sumsByRemainder(copy)))
      assert.deepEqual(new Map(keysByValue(view)), new Map(keysByValue(copy)))
      versions.push([view, copy])
    }
    for (const [earlier, copy] of versions) {
      assert.deepEqual([earlier.size, new Map(earlier)], [copy.size, copy])
      for (let key = 0; key < KEYS; key++) assert.equal(earlier.get(key), copy.get(key))
    }
  })
})

describe('a view of an array with changes', () => {
  it('has the items of a changed copy while it grows and shrinks', () => {
    const random = new Random(6)
    let [view, copy]: [readonly number[], readonly number[]] = [[], []]
    for (let step = 1; step < STEPS; step++) {
      const length = random.chance(0.2) ? 1 + random.below(KEYS) : Math.max(1, copy.length)
      const changes = new Map(some(random, () => [random.below(length), step] as const))
      ;[view, copy] = [overlaidArray(view, changes, length, 0), changedCopy(copy, changes, length, 0)]
      assert.equal(view.length, length)
      for (let index = -1; index <= length; index++) assert.equal(view[index], copy[index])
      if (random.chance(0.3)) assert.deepEqual([[...view], view.map(String)], [copy, copy.map(String)])
    }
  })
})
