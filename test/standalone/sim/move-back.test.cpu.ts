/** Monitors on one machine also listen on former ports, which must not keep one of them from returning to its own. */
import assert from 'node:assert/strict'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { FAULTS } from '#tools/sim/fault.ts'
import { FaultRun } from '#tools/sim/fault-run.ts'

describe('a monitor that has moved to another port', () => {
  it('can move back while the other monitors of its machine run', async () => {
    const hosts = Array.from({ length: 14 }, (_, place) => place)
    const simulation = { size: 3, seed: 1, hosts, haveMoved: true }
    const run = await new FaultRun({ simulation, faults: ['none'], requests: 0 }).begin()
    await run.pass(5000)
    const mon = run.cluster.mon(1)
    const first = mon.addrs
    const isAtFirst = (): boolean =>
      sameAddrvec(run.cluster.mon(0).state.monmap.mons.get(mon.name)?.publicAddrs ?? [], first)
    // A restart releases the former port, and the other monitors try to bind it at each of their ticks.
    for (const expected of [false, true]) {
      await FAULTS.relocate(run, mon)
      await run.pass(20_000)
      mon.stop()
      await run.pass(10_000)
      run.start(mon)
      await run.pass(20_000)
      assert.equal(isAtFirst(), expected, run.cluster.describe())
    }
    await run.settle()
  })
})
