import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('the location of --set-crush-location', () => {
  for (const names of [['a'], ['a', 'b', 'c']])
    it(`reaches the monmap from ${names.length} monitors that form the first quorum, and a command can change it`, () => {
      const locations = new Map(names.map((name) => [name, new Map([['zone', name]])]))
      const quorum = new SimulatedQuorum({ size: names.length, seed: 1, locations })
      const zones = () => names.map((name) => quorum.mon(0).state.monmap.mons.get(name)?.crushLoc.get('zone'))
      quorum.startAll()
      quorum.until(() => zones().join() === names.join() && quorum.isQuorum(...names.keys()))
      assert.equal(quorum.ask(0, { prefix: 'mon set_location', name: 'a', args: ['zone=x'] }).code, 0)
      quorum.wait(10_000)
      assert.deepEqual(zones(), ['x', ...names.slice(1)])
    })
})
