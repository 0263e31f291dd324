import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { conflicts } from '#tools/harness/contract/linearizable.ts'
import { inventedReads, type Line } from '#tools/harness/contract/register-history.ts'

const write = (value: string, from: number, to: number): Line => ({
  ...{ op: 'write', key: 'k', value, from, to, code: 0, text: '' },
})
const read = (value: string | null, from: number, to: number): Line => ({
  ...{ op: 'read', key: 'k', value, from, to, code: 0, text: '' },
})

const hasOrder = (...lines: readonly Line[]): boolean => conflicts(lines).length === 0

/** Checks linearizability by its definition: tries every order. */
const hasOrderByTrial = (left: readonly Line[], current: string | null = null): boolean =>
  left.length === 0 ||
  left.some((next, i) => {
    if (next.op !== 'read' && next.op !== 'write') return false
    const rest = left.filter((_, j) => j !== i)
    if (rest.some((other) => other.to < next.from)) return false
    if (next.op === 'read' && next.value !== current) return false
    return hasOrderByTrial(rest, next.value)
  })

describe('the linearizability check', () => {
  it('finds a write that took effect twice, before and after its acknowledgement', () => {
    assert.ok(!hasOrder(write('1', 0, 7), write('2', 10, 11), read('1', 30, 31)))
    // Both effects of the first write are before its acknowledgement.
    assert.ok(
      !hasOrder(write('1', 0, 7), read('1', 2, 2.5), write('2', 3, 4), read('2', 4.5, 5), read('1', 6, 6.5)),
    )
  })

  it('accepts requests that overlap', () => {
    assert.ok(hasOrder(write('1', 0, 1), write('2', 2, 5), read('1', 3, 4), read('2', 3, 4)))
    assert.ok(hasOrder(write('1', 0, 9), write('2', 1, 2), read('2', 3, 4), read('1', 5, 6)))
  })

  it('assumes that a key has no value before its first write', () => {
    assert.ok(hasOrder(read(null, 0, 1), write('1', 0, 2)))
    assert.ok(!hasOrder(write('1', 0, 1), read(null, 2, 3)))
  })

  it('agrees with a brute-force search of all orders', async () => {
    const time = fc.integer({ min: 0, max: 12 })
    const access = fc.record({
      isWrite: fc.boolean(),
      value: fc.integer({ min: 0, max: 3 }),
      a: time,
      b: time,
    })
    let without = 0
    await fc.assert(
      fc.property(fc.array(access, { minLength: 2, maxLength: 7 }), (accesses) => {
        const written = new Set<number>()
        const lines = accesses.map(({ isWrite, value, a, b }, i): Line => {
          // Times differ, so that it is always clear which request was first.
          const [from, to] = [Math.min(a, b) + i / 100, Math.max(a, b) + 0.5 + i / 100]
          const isFirst = isWrite && value > 0 && !written.has(value)
          if (isFirst) written.add(value)
          return isFirst ? write(String(value), from, to) : read(value === 0 ? null : String(value), from, to)
        })
        const invented = new Set<Line>(inventedReads(lines))
        const possible = lines.filter((line) => !invented.has(line))
        const expected = hasOrderByTrial(possible)
        if (!expected) without++
        assert.equal(hasOrder(...possible), expected)
      }),
      { numRuns: 3000 },
    )
    assert.ok(without > 300, `only ${without} histories without an order`)
  })
})
