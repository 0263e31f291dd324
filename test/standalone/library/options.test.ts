import assert from 'node:assert/strict'
import { normalizeOptions } from '../../../src/library/cluster-options.ts'

describe('the options of startCluster', () => {
  it('may have the names of the command line', () => {
    assert.deepEqual(normalizeOptions({ dir: 'kept', port: 4000, pool: 'a', pools: ['b'], set: ['x=1=2'] }), {
      options: { folder: 'kept', portBase: 4000, pools: ['b', 'a'], options: { x: '1=2' } },
      warnings: [],
    })
  })

  it('keep the library’s name if both are given, with a warning', () => {
    const { options, warnings } = normalizeOptions({ dir: 'one', folder: 'other' })
    assert.deepEqual(options, { folder: 'other' })
    assert.match(warnings.join(), /option dir is ignored/)
  })

  for (const [given, unknown, nearest] of [
    [{ osd: 1 }, 'osd', 'osds'],
    [{ mds: 1 }, 'mds', 'metadataServers'],
    [{ rgwTls: true }, 'rgwTls', 'rgw.tls'],
    [{ buckets: ['a'] }, 'buckets', 'rgw.buckets'],
    [{ rgw: { bucket: 'a' } }, 'rgw.bucket', 'rgw.buckets'],
    [{ rgw: { users: [{ secret_key: 'a' }] } }, 'rgw.users.secret_key', 'rgw.users.secretKey'],
  ] as const) {
    const options: object = given
    it(`get a warning about ${unknown}, which names ${nearest}`, () => {
      assert.deepEqual(normalizeOptions(options).warnings, [
        `warning: startCluster ignores the unknown option ${unknown}; the nearest is ${nearest}`,
      ])
    })
  }
})
