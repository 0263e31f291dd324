/** The runs of the simulator in `make check`: fixed seeds, most with five monitors. `make sim` runs new ones. */
import { type World, type WorldKind, worldOf } from './world.ts'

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

export const FIXED_RUNS: readonly { kind: WorldKind; world: World; rounds: number }[] = [
  ...RUNS.flatMap(([kind, seeds, rounds]) => worldsOf(kind, seeds).map((world) => ({ kind, world, rounds }))),
  // Three monitors, a manager, a budget of one item for each step, and a reply cache that overflows.
  { kind: 'cold', world: worldOf('cold', 5), rounds: 6 },
]
