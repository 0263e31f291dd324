/** The texts are those of ceph-mon 20.2.4. */
import assert from 'node:assert/strict'
import { ERRNO } from '#ceph/errno.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const [DOMAINS, IN_EACH] = ['crush-num-failure-domains', 'crush-osds-per-failure-domain']

describe('the counts of failure domains in a profile of release 20', () => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 20, options: { monclave_release: 'tentacle' } })
  const set = (...profile: readonly string[]) =>
    quorum.ask(0, { prefix: 'osd erasure-code-profile set', name: 'p', profile })

  before(() => {
    quorum.startAll()
    quorum.wait(10_000)
  })

  it('are refused when they are not 32-bit integers', () => {
    const refusals = [
      [[`${DOMAINS}=1.5`], `${DOMAINS}=1.5 to int because Expected option value to be integer, got '1.5'`],
      [
        [`${DOMAINS}=9999999999`],
        `${DOMAINS}=9999999999 to int because The option value '9999999999' seems to be invalid`,
      ],
      [
        [`${DOMAINS}=x`, `${IN_EACH}=y`],
        `${IN_EACH}=y to int because Expected option value to be integer, got 'y'`,
      ],
    ] as const
    for (const [profile, why] of refusals) {
      const { code, text } = set(...profile)
      assert.deepEqual([code, text], [-ERRNO.EINVAL, `could not convert ${why}, set to default 0`])
    }
  })

  it('are 0 when they are empty', () => {
    assert.equal(set(`${DOMAINS}=`).code, 0)
    assert.match(
      quorum.ask(0, { prefix: 'osd erasure-code-profile get', name: 'p' }).data,
      /^crush-num-failure-domains=0$/m,
    )
  })
})
