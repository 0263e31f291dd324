/**
 * Whole quorums under random faults, while clients write and read: a few seeds of each kind of world. No step breaks a rule of
 * rule/, no acknowledged write is lost, every later read finds it, and all monitors agree when the faults end. `make sim` runs
 * new seeds.
 */
import assert from 'node:assert/strict'
import { endure } from './fault-run.ts'
import { type WorldKind, worldOf } from './world.ts'

const ROUNDS = 25

/** The seeds of each world, and lines of the monitors' logs that show that its runs reach their subject. */
const WORLDS: Readonly<Record<WorldKind, { readonly seeds: number; readonly reaches: readonly RegExp[] }>> = {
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
}

describe('quorums under random faults', function () {
  this.timeout(600_000)

  // The keys are those of the type.
  for (const [kind, { seeds, reaches }] of Object.entries(WORLDS) as [
    WorldKind,
    (typeof WORLDS)[WorldKind],
  ][])
    it(`keep every rule in the world "${kind}", seeds 1 to ${seeds}`, () => {
      const lines: string[] = []
      for (let seed = 1; seed <= seeds; seed++) {
        const { answers, quorum } = endure(worldOf(kind, seed), ROUNDS)
        assert.ok(answers > 10, `only ${answers} requests were answered, seed ${seed}`)
        if (kind === 'lease') assert.ok(quorum.mons.every(({ state }) => state.lease.rule === 'strict'))
        lines.push(...quorum.log)
      }
      assert.deepEqual(
        reaches.filter((pattern) => !lines.some((line) => pattern.test(line))),
        [],
      )
    })
})
