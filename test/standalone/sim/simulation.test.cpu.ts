/** The runs of the simulator in `make check`, as tests: for `make mutants`. */
import assert from 'node:assert/strict'
import { runWithFaults } from '#tools/sim/fault-run.ts'
import { FIXED_RUNS } from '#tools/sim/fixed-runs.ts'

for (const { kind, world, rounds } of FIXED_RUNS)
  describe(`monitors under the faults of the world "${kind}"`, function () {
    this.timeout(0) // Bounded by steps, however busy the machine is.
    it(`keep every promise with seed ${world.simulation.seed}`, async () => {
      const { replies } = await runWithFaults(world, rounds)
      assert.ok(replies > 0, 'no request was answered')
    })
  })
