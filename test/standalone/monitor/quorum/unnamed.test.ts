/** Without a monmap, `--mkfs` knows the other monitors only by their addresses in `mon_host`. */
import assert from 'node:assert/strict'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('monitors that know each other only by address', () => {
  for (const size of [3, 5])
    for (const gapMs of [0, 100, 300, 2000, 12_000])
      it(`form a quorum of ${size} with their own names if they start ${gapMs} ms apart`, () => {
        const quorum = new SimulatedQuorum({ size, seed: 1 })
        const names = quorum.mons.map(({ name }) => name)
        let probes = 0
        quorum.onStep = (_mon, _before, event) => {
          if (event._tag === 'MessageReceived' && event.message._tag === 'MMonProbe') probes++
        }
        for (const [index, own] of names.entries()) {
          quorum.start(index, firstStore(names.map((name) => (name === own ? name : `noname-${name}`))))
          quorum.wait(gapMs)
        }
        const hasNames = (): boolean => quorum.mon(0).state.monmap.ranks.toSorted().join() === names.join()
        // Less than the timeout of a lease.
        quorum.until(() => quorum.isQuorum(...names.keys()) && hasNames(), 8000)
        assert.ok(probes < 1000, `${probes} probes and replies`)
      })
})
