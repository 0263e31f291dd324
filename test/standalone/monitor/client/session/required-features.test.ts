/** The expected values are those in the SERVER_IDENT of ceph-mon 20.2.4, and in its log, after the same commands. */
import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { requiredFeaturesOf } from '#monitor/client/session/required-features.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const PG = pgKey({ pool: 1n, seed: 0 })
const REALLY = { yes_i_really_mean_it: true, yes_i_really_really_mean_it: true }
const MSR_PROFILE =
  'k=2 m=2 crush-failure-domain=host crush-num-failure-domains=2 crush-osds-per-failure-domain=2'.split(' ')

const STEPS: readonly (readonly [command: Record<string, unknown>, client: bigint, osd: bigint])[] = [
  [{ prefix: 'osd create' }, 0x0c01020002040000n, 0x2e01020002044000n],
  [{ prefix: 'osd pool create', pool: 'p', pg_num: 8 }, 0x0c01020042040000n, 0x2e01020042044000n],
  [{ prefix: 'osd pool create', pool: 'c', pg_num: 8 }, 0x0c01020042040000n, 0x2e01020042044000n],
  [{ prefix: 'osd tier add', pool: 'p', tierpool: 'c' }, 0x0c01020842040000n, 0x2e01020842044000n],
  [{ prefix: 'osd tier remove', pool: 'p', tierpool: 'c' }, 0x0c01020042040000n, 0x2e01020042044000n],
  [
    { prefix: 'osd set-require-min-compat-client', version: 'squid', ...REALLY },
    0x2c01020042040000n,
    0x2e01020042044000n,
  ],
  [
    { prefix: 'osd erasure-code-profile set', name: 'wide', profile: MSR_PROFILE },
    0x2c01020042040000n,
    0x2e01020042044000n,
  ],
  [
    { prefix: 'osd crush rule create-erasure', name: 'wide', profile: 'wide' },
    0x2e01024042040000n,
    0x2e01024042044000n,
  ],
  [{ prefix: 'osd crush rule rm', name: 'wide' }, 0x2c01020042040000n, 0x2e01020042044000n],
  [{ prefix: 'osd crush tunables', profile: 'firefly' }, 0x2801020042040000n, 0x2a01020042044000n],
  [
    { prefix: 'osd pool create', pool: 'e', pg_num: 8, pool_type: 'erasure' },
    0x2801021042040000n,
    0x2a01021042044000n,
  ],
]

describe('the features that a monitor requires', () => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 7, options: { monclave_release: 'tentacle' } })
  const { client, osd, mds, mon, mgr } = ENTITY_TYPE
  const hex = (features: bigint): string => features.toString(16)

  before(() => {
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    quorum.wait(5000)
  })

  it('follow the osdmap, for all peers but managers', () => {
    for (const [command, ofClients, ofOsds] of STEPS) {
      assert.equal(quorum.ask(0, command).code, 0, JSON.stringify(command))
      assert.deepEqual(
        [client, mds, mon, osd, mgr].map((type) => hex(requiredFeaturesOf(quorum.mon(0).state, type))),
        [ofClients, ofClients, ofClients, ofOsds, 0x0800000000000000n].map(hex),
        JSON.stringify(command),
      )
    }
  })

  it('include those of upmaps, of primary upmaps and of stretch mode', () => {
    const { state } = quorum.mon(0)
    const { map } = state.services.osdmap
    const added = (type: number, change: Partial<typeof map>): string => {
      const required = (fields: Partial<typeof map>): bigint => {
        const osdmap = {
          ...state.services.osdmap,
          map: { ...map, requireMinCompatClient: RELEASE.luminous, ...fields },
        }
        return requiredFeaturesOf({ ...state, services: { ...state.services, osdmap } }, type)
      }
      return hex(required(change) & ~required({}))
    }
    const stretchMode = { ...map.stretchMode, enabled: true }
    assert.equal(added(client, { pgUpmap: new Map([[PG, [0]]]) }), '200000000200000')
    assert.equal(added(client, { pgUpmapPrimaries: new Map([[PG, 0]]) }), '200000090000000')
    assert.deepEqual([added(client, { stretchMode }), added(osd, { stretchMode })], ['0', '110000000'])
  })
})
