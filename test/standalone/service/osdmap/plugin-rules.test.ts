/** The texts are those of ceph-mon 18.2 and 20.2.4. */
import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const RULES = {
  reef: [
    ['plugin=lrc k=5 m=5 l=10', ''],
    ['plugin=clay k=3 m=1', ''],
    ['plugin=clay k=4 m=2 d=4', ''],
    ['plugin=clay k=2 m=1 d=3', 'value of d 3 must be within [ 2,2]'],
    ['plugin=isa technique=cauchy m=33', ''],
  ],
  tentacle: [
    ['plugin=lrc k=4 m=4 l=8', ''],
    [
      'plugin=lrc k=5 m=5 l=10',
      'Vandermonde: m=5 should be less than 5 to guarantee an MDS codec: revert to m=4',
    ],
    ['plugin=clay k=3 m=1', 'value of d 3 must be within [4,3]'],
    ['plugin=clay k=4 m=2 d=4', 'value of d 4 must be within [5,5]'],
    ['plugin=clay k=4 m=2 d=5', ''],
    ['plugin=isa technique=cauchy m=32', ''],
    ['plugin=isa technique=cauchy m=33', 'isa: m=33 should be less/equal than 32 : revert to m=32'],
    ['plugin=isa k=33 m=33', 'isa: m=33 should be less/equal than 32 : revert to m=32'],
    ['plugin=jerasure technique=blaum_roth m=2', ''],
    // Ceph crashes.
    ['plugin=jerasure technique=blaum_roth m=3', 'blaum_roth: m=3 must be at most 2'],
  ],
} as const

describe('the rules of erasure code plugins', () => {
  for (const [release, rules] of Object.entries(RULES))
    it(`are those of ${release}`, () => {
      const quorum = new SimulatedQuorum({ size: 1, seed: 20, options: { monclave_release: release } })
      quorum.startAll()
      quorum.wait(10_000)
      for (const [i, [profile, refusal]] of rules.entries()) {
        const set = { prefix: 'osd erasure-code-profile set', name: `p${i}`, profile: profile.split(' ') }
        const { code, text } = quorum.ask(0, set)
        assert.deepEqual([code, text], [refusal === '' ? 0 : -22, refusal], profile)
      }
    })
})
