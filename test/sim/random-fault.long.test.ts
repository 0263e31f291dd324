/**
 * Whole quorums under random crashes, partitions and restarts, while clients write. The simulation itself checks that an
 * epoch has one active leader and a version one value. These tests check that no acknowledged write is ever lost, that every
 * later read finds it, and that all monitors agree again when the faults end.
 */
import assert from 'node:assert/strict'
import { FaultRun } from './fault-run.ts'

const ROUNDS = 25
const MISS_CHANCE = 0.1
/** Monclave's own rule for leases, and the largest clock error that it must tolerate here. */
const STRICT = { monclave_strict_lease: 'true', monclave_clock_drift: '0.1' }
/** Keeps few versions, and copies stores in small chunks. */
const SMALL = {
  paxos_min: '5',
  paxos_trim_min: '3',
  paxos_max_join_drift: '4',
  mon_sync_max_payload_keys: '7',
}

describe('quorums under random faults', function () {
  this.timeout(240_000)

  for (const [size, seeds] of [
    [3, [1, 2, 3, 4]],
    [5, [11, 12]],
  ] as const)
    for (const seed of seeds)
      it(`with ${size} monitors lose no acknowledged write and agree in the end, seed ${seed}`, () => {
        const run = new FaultRun(size, seed, 3)
        for (let i = 0; i < ROUNDS; i++) run.round()
        run.settle()
        assert.ok(run.answers > 10, `only ${run.answers} requests were answered`)
      })

  for (const seed of [31, 32, 33])
    it(`lose no acknowledged write and agree in the end when reads wait for the disk, seed ${seed}`, () => {
      const run = new FaultRun(3, seed, 3, SMALL, { missChance: MISS_CHANCE })
      // Enough rounds with a quorum for the counts of answers below.
      for (let i = 0; i < 2 * ROUNDS; i++) run.round()
      run.settle()
      assert.ok(run.answers > 10, `only ${run.answers} requests were answered`)
    })

  for (const [size, seeds] of [
    [3, [41, 42, 43, 44]],
    [5, [51, 52]],
  ] as const)
    for (const seed of seeds)
      it(`with ${size} monitors and strict leases serve no stale reads when clock rates differ by a fifth, seed ${seed}`, () => {
        const run = new FaultRun(size, seed, 3, STRICT, { clockRates: [0.9, 1.1, 0.9, 1.1, 1] })
        assert.ok(run.quorum.mons.every(({ state }) => state.lease.rule === 'strict'))
        for (let i = 0; i < ROUNDS; i++) run.round()
        run.settle()
        assert.ok(run.answers > 10, `only ${run.answers} requests were answered`)
      })

  it('copy stores while versions are trimmed, and agree in the end', () => {
    const run = new FaultRun(3, 21, 6, SMALL)
    for (let i = 0; i < ROUNDS; i++) run.round()
    run.settle()
    assert.ok(run.quorum.log.some((line) => line.includes('store sync')))
  })
})
