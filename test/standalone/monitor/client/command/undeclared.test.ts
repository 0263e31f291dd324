/** Arguments that Ceph's programs send although the command's signature, in the cluster's release, does not declare them. */
import assert from 'node:assert/strict'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { printPgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('in a cluster of release 18, a command', () => {
  let quorum: SimulatedQuorum
  const ok = (prefix: string, fields: object = {}): string => {
    const { code, text, data } = quorum.ask(0, { prefix, ...fields })
    assert.equal(code, 0, text)
    return data
  }
  const map = () => quorum.mon(0).state.services.osdmap.map

  before(() => {
    const options = { monclave_release: 'reef', osd_pool_default_size: '2', osd_crush_chooseleaf_type: '0' }
    quorum = new SimulatedQuorum({ size: 1, seed: 1, options, monmap: { minMonRelease: RELEASE.reef } })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    for (const id of [0, 1]) {
      ok('osd create')
      ok('osd crush add', { id, weight: 1, args: ['root=default'] })
      quorum
        .client(0, { ...peerOf(id), features: FEATURES_20 })
        .send({ ...bootOf(id), osdFeatures: FEATURES_20 })
      quorum.until(() => osdIsUp(map(), id))
    }
  })

  it('clears the upmap primaries of one pool', () => {
    const pgs = () => [...map().pgUpmapPrimaries.keys()].map(printPgKey)
    ok('osd set-require-min-compat-client', { version: 'reef', yes_i_really_mean_it: true })
    for (const [i, pool] of ['merging', 'other'].entries()) {
      ok('osd pool create', { pool, pg_num: 1 })
      const pgid = `${i + 1}.0`
      const { up } = JSON.parse(ok('pg map', { pgid, format: 'json' })) as { up: number[] }
      ok('osd pg-upmap-primary', { pgid, id: up[1] })
    }
    assert.equal(quorum.ask(0, { prefix: 'osd rm-pg-upmap-primary-all', pool: 'typo' }).code, -ERRNO.ENOENT)
    assert.deepEqual(pgs(), ['1.0', '2.0'])
    ok('osd rm-pg-upmap-primary-all', { pool: 'merging' })
    assert.deepEqual(pgs(), ['2.0'])
  })

  for (const [level, label] of [
    ['warn', 'WRN'],
    ['ERROR', 'ERR'],
    ['loud', 'INF'],
  ] as const)
    it(`logs a line of level ${level} as ${label}`, () => {
      ok('log', { level, logtext: [`a line of level ${level}`] })
      assert.ok(ok('log last').includes(`[${label}] a line of level ${level}`))
    })

  it('shows the shadow trees to a client of release 16', () => {
    ok('osd crush set-device-class', { class: 'ssd', ids: ['0'] })
    assert.match(ok('osd crush tree', { shadow: '--show-shadow' }), /default~ssd/)
  })
})
