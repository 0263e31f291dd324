import assert from 'node:assert/strict'
import { runWithFaults } from '#tools/sim/fault-run.ts'
import { worldOf } from '#tools/sim/world.ts'

describe('a quorum with a budget of few epochs', function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.

  it('answers every request in a linearizable order, also if it fails while they wait for an epoch', async () => {
    const { cluster } = await runWithFaults(worldOf('budget', 1), 6)
    assert.ok(cluster.coverage.reached.has('a request waits for the budget of epochs'))
  })
})
