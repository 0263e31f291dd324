/** The runs of the simulator in `make check`: fixed seeds with five monitors. test/standalone/sim/ has more, and `make sim` runs new ones. */
import assert from 'node:assert/strict'
import { runWithFaults } from '../../../tools/sim/fault-run.ts'
import { type World, type WorldKind, worldOf } from '../../../tools/sim/world.ts'

const MONITORS = 5

/** The seed also draws the number of monitors, so this takes the first seeds that draw five. */
const worldsOf = (kind: WorldKind, count: number): readonly World[] => {
  const worlds: World[] = []
  for (let seed = 1; worlds.length < count; seed++) {
    const world = worldOf(kind, seed)
    if ((world.simulation.founders ?? world.simulation.size) === MONITORS) worlds.push(world)
  }
  return worlds
}

const RUNS: readonly (readonly [kind: WorldKind, seeds: number, rounds: number])[] = [
  ['plain', 2, 12],
  ['forget', 2, 12],
  ['fork', 1, 12],
  ['lasting', 1, 12],
  ['all', 1, 8],
]

for (const [kind, seeds, rounds] of RUNS)
  describe(`five monitors under the faults of the world "${kind}"`, function () {
    this.timeout(0) // Bounded by steps, however busy the machine is.
    for (const world of worldsOf(kind, seeds))
      it(`keep every promise with seed ${world.simulation.seed}`, async () => {
        const { replies } = await runWithFaults(world, rounds)
        assert.ok(replies > 0, 'no request was answered')
      })
  })
