import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('mon_mds_force_trim_to', () => {
  for (const [forced, kept] of [
    ['0', [2, 3, 4, 5]],
    ['4', [4, 5]],
    ['99', [2, 3, 4, 5]],
  ] as const)
    it(`${forced} keeps the FSMap epochs ${kept.join()}`, () => {
      const options = { mon_mds_force_trim_to: forced, paxos_service_trim_min: '1' }
      const quorum = new SimulatedQuorum({ size: 1, seed: 1, options })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0))
      for (const val of ['false', 'true', 'false', 'true'])
        quorum.ask(0, { prefix: 'fs flag set', flag_name: 'enable_multiple', val })
      quorum.wait(20_000)
      assert.deepEqual(
        [2, 3, 4, 5].filter((epoch) => quorum.ask(0, { prefix: 'fs dump', epoch }).code === 0),
        kept,
      )
    })
})
