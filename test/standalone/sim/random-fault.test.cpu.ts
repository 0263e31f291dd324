/**
 * Whole clusters under random faults, while clients write and read: a few seeds of each kind of world. No step violates an invariant of
 * tools/sim/rule/, no acknowledged write is lost, every later read finds it, and all monitors agree when the faults end. `make sim` runs
 * new seeds.
 */
import assert from 'node:assert/strict'
import { nightlyIf } from '#tools/harness/nightly.ts'
import type { Point } from '#tools/sim/coverage.ts'
import { runWithFaults } from '#tools/sim/fault-run.ts'
import { WORLD_KINDS, type WorldKind, worldOf } from '#tools/sim/world.ts'

const ROUNDS = 20
/**
 * Further seeds are tried for the coverage points, so a change of the code that shifts a run does not fail the test. A chained sync needs
 * five members, and about one run in seven has one.
 */
const SEEDS_MAX = 40

interface Runs {
  readonly seeds: number
  /** Fewer are enough in a world whose faults all aim at its subject. */
  readonly rounds?: number
  /** They show that the runs reach that subject. */
  readonly reaches: readonly Point[]
}

const WORLDS: Readonly<Record<WorldKind, Runs>> = {
  plain: { seeds: 1, reaches: ['a peer monitor refuses connections'] },
  lease: { seeds: 4, reaches: ['a peer monitor is silent'] },
  mixed: { seeds: 3, reaches: ["a lease of Ceph's rule times out"] },
  copy: { seeds: 3, reaches: ['a full sync erases the store'] },
  monmap: { seeds: 3, reaches: ['a rank changes'] },
  cold: {
    seeds: 1,
    reaches: [
      'a read misses the cache',
      'a read blocks the process',
      'a manager starts with its keys',
      'several sets of evicted requests exist',
    ],
  },
  overlap: { seeds: 2, rounds: 6, reaches: ['a session with a peer monitor is reset'] },
  slow: { seeds: 1, reaches: [] },
  move: { seeds: 1, rounds: 12, reaches: [] },
  restart: { seeds: 2, rounds: 8, reaches: ['a disk hangs'] },
  large: {
    seeds: 2,
    reaches: [
      'a batch is full',
      'recent values are copied',
      'a monitor lacks too many bytes to join',
      'the block cache is full',
      'a repeated request finds its reply evicted',
    ],
  },
  disaster: { seeds: 4, rounds: 12, reaches: [] },
  all: { seeds: 2, rounds: 12, reaches: ['a repeated request gets the stored reply'] },
  live: { seeds: 1, rounds: 8, reaches: [] },
  forget: {
    seeds: 4,
    reaches: ['abstention leaves no quorum', 'a name is reused', 'a provider begins its own sync'],
  },
  lasting: { seeds: 1, reaches: ['a monitor is left out', 'a better majority ends a quorum'] },
  second: { seeds: 1, reaches: ['a disk hangs'] },
  procedures: { seeds: 1, reaches: ['an injected monmap is stored'] },
  disk: { seeds: 2, rounds: 10, reaches: [] },
  budget: { seeds: 3, rounds: 12, reaches: ['a request waits for the budget of epochs'] },
  fork: { seeds: 2, reaches: ['a peer has other values', 'a peer has a foreign monmap'] },
}

/** Makes one run, and gives what it has reached. */
const reachedIn = async (kind: WorldKind, seed: number): Promise<readonly string[]> => {
  const { replies, cluster } = await runWithFaults(worldOf(kind, seed), WORLDS[kind].rounds ?? ROUNDS)
  assert.ok(replies > 10, `only ${replies} requests were answered`)
  if (kind === 'lease') assert.ok(cluster.mons.every(({ state }) => state.lease.rule === 'strict'))
  return [...cluster.coverage.reached]
}

for (const kind of WORLD_KINDS)
  describe(`quorums under the random faults of the world "${kind}"`, function () {
    this.timeout(0) // Bounded by states or steps, however busy the machine is.
    const { seeds: count, reaches } = WORLDS[kind]
    const seeds = Array.from({ length: count }, (_, at) => at + 1)
    const bySeed = new Map<number, readonly string[]>()

    for (const seed of seeds)
      it(`satisfy every invariant with seed ${seed} of ${count}${nightlyIf(seed > 1)}`, async () =>
        void bySeed.set(seed, await reachedIn(kind, seed)))

    if (reaches.length > 0)
      it('reach the coverage points of that world', async () => {
        let missing = reaches
        for (let seed = 1; missing.length > 0; seed++) {
          assert.ok(seed <= SEEDS_MAX, `never reached: ${missing.join(', ')}`)
          const reached = bySeed.get(seed) ?? (await reachedIn(kind, seed))
          missing = missing.filter((point) => !reached.includes(point))
        }
      })
  })
