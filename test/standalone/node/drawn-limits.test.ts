import assert from 'node:assert/strict'
import { violatedConstraint, LIMITS, type Limits } from '../../../src/node/limits.ts'
import { Random } from '../../../tools/harness/random.ts'
import { drawLimits } from '../../../tools/sim/limits.ts'

const numbersOf = (limits: Limits): ReadonlyMap<string, unknown> => {
  const { monitor, net, store, events, ...others } = limits
  return new Map(Object.entries({ ...monitor, ...net, ...store, ...events, ...others }))
}

describe('the limits that a simulation chooses at random', () => {
  it('satisfy all relations between limits', () => {
    for (let seed = 1; seed <= 200; seed++)
      assert.equal(violatedConstraint(drawLimits(new Random(seed), seed / 200)), undefined)
  })

  it('include every limit', () => {
    const drawn = numbersOf(drawLimits(new Random(1), 1))
    assert.deepEqual(
      [...numbersOf(LIMITS)].filter(([name, value]) => drawn.get(name) === value),
      [],
    )
  })
})
