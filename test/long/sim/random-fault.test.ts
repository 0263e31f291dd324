/**
 * Whole quorums under random faults, while clients write and read: a few seeds of each kind of world. No step breaks a rule of
 * rule/, no acknowledged write is lost, every later read finds it, and all monitors agree when the faults end. `make sim` runs
 * new seeds.
 */
import assert from 'node:assert/strict'
import { endure } from '../../../tools/sim/fault-run.ts'
import { WORLD_KINDS, type WorldKind, worldOf } from '../../../tools/sim/world.ts'

const ROUNDS = 25

interface Runs {
  readonly seeds: number
  /** Fewer are enough in a world whose faults all aim at its subject. */
  readonly rounds?: number
  /** Lines of the monitors' logs that show that the runs reach that subject. */
  readonly reaches: readonly RegExp[]
}

const WORLDS: Readonly<Record<WorldKind, Runs>> = {
  plain: { seeds: 3, reaches: [/refuses connections/, /is silent/] },
  lease: { seeds: 8, reaches: [/fault: suspend/, /fault: restartOthers/, /is silent/] },
  mixed: { seeds: 5, reaches: [/fault: otherRule/, /LeaseTimeout/] },
  copy: {
    seeds: 8,
    reaches: [/store sync \(full\)/, /store sync \(recent\)/, /provider does not answer/, /did not finish/],
  },
  monmap: {
    seeds: 8,
    reaches: [/monmap epoch 4 was committed/, /my rank is now \d \(was \d\)/, /a newer monmap/],
  },
  cold: { seeds: 3, reaches: [/store sync finished/] },
  overlap: {
    seeds: 2,
    rounds: 6,
    reaches: [/fault: oneAfterAnother/, /fault: restartUnderLongLease/, /fault: repeat/],
  },
  slow: { seeds: 3, reaches: [/fault: far/, /has left the quorum until/, /fast disk again/] },
  all: {
    seeds: 3,
    rounds: 15,
    reaches: [/has taken effect before/, /store sync/, /may not know the new address/],
  },
  live: { seeds: 3, rounds: 8, reaches: [/is silent/] },
  move: { seeds: 2, rounds: 12, reaches: [/fault: moveWhileDown/, /has monmap epoch/] },
}

/** Makes one run, and returns which of the world's `reaches` it has reached. */
const reachedIn = (kind: WorldKind, seed: number): readonly RegExp[] => {
  const { answers, quorum } = endure(worldOf(kind, seed), WORLDS[kind].rounds ?? ROUNDS)
  assert.ok(answers > 10, `only ${answers} requests were answered`)
  if (kind === 'lease') assert.ok(quorum.mons.every(({ state }) => state.lease.rule === 'strict'))
  return WORLDS[kind].reaches.filter((pattern) => quorum.log.some((line) => pattern.test(line)))
}

for (const kind of WORLD_KINDS)
  describe(`quorums under the random faults of the world "${kind}"`, function () {
    this.timeout(0) // Bounded by states or steps, however busy the machine is.
    const seeds = Array.from({ length: WORLDS[kind].seeds }, (_, at) => at + 1)
    const bySeed = new Map<number, readonly RegExp[]>()

    for (const seed of seeds)
      it(`keep every rule with seed ${seed} of ${seeds.length}`, () =>
        void bySeed.set(seed, reachedIn(kind, seed)))

    it('reach its subject', () => {
      const reached = seeds.flatMap((seed) => bySeed.get(seed) ?? reachedIn(kind, seed))
      assert.deepEqual(
        WORLDS[kind].reaches.filter((pattern) => !reached.includes(pattern)),
        [],
      )
    })
  })
