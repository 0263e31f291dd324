import assert from 'node:assert/strict'
import { outcomeOf } from '#tools/sim/sweep/outcome.ts'

describe('in stretch mode', () => {
  it("a monitor returns at once after a pause, although a slow disk has lowered its leader's score", async () => {
    const { aftermath } = await outcomeOf({ layout: 'stretch', victim: 'leader', kind: 'fsync', value: 0.45 })
    assert.deepEqual(aftermath, [])
  })
})
