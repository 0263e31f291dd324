/** Without a monmap, `--mkfs` knows the other monitors only by their addresses in `mon_host`. */
import assert from 'node:assert/strict'
import { firstStore } from '../../../../tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '../../../../tools/harness/simulated/simulated-quorum.ts'

describe('monitors that know each other only by address', () => {
  for (const size of [3, 5])
    for (const gapMs of [0, 300, 2000, 12_000])
      it(`form a quorum of ${size} with their own names if they start ${gapMs} ms apart`, () => {
        const quorum = new SimulatedQuorum({ size, seed: 1 })
        const names = quorum.mons.map(({ name }) => name)
        for (const [index, own] of names.entries()) {
          quorum.start(index, firstStore(names.map((name) => (name === own ? name : `noname-${name}`))))
          quorum.wait(gapMs)
        }
        quorum.until(() => quorum.isQuorum(...names.keys()), 30_000)
        assert.deepEqual(quorum.mon(0).state.monmap.ranks.toSorted(), names)
      })
})
