import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { normalizeOptions } from '#toolkit/library/cluster-options.ts'

describe('the options of startCluster', () => {
  it('may have the names of the command line', () => {
    assert.deepEqual(
      normalizeOptions({ dir: 'kept', port: 4000, pool: 'a', pools: ['b'], set: ['x=1=2'] }),
      E.right({ folder: 'kept', portBase: 4000, pools: ['b', 'a'], options: { x: '1=2' } }),
    )
  })

  it('count as absent if they are undefined or null', () => {
    const options: object = { folder: undefined, rgw: null, monitors: 1 }
    assert.deepEqual(normalizeOptions(options), E.right({ monitors: 1 }))
  })

  for (const [given, expected] of [
    [{ osd: 1 }, 'has no option osd; the nearest is osds'],
    [{ mds: 1 }, 'has no option mds; the nearest is metadataServers'],
    [{ directory: undefined }, 'has no option directory; the nearest is folder'],
    [{ rgwTls: true }, 'has no option rgwTls; the nearest is rgw.tls'],
    [{ buckets: ['a'] }, 'has no option buckets; the nearest is rgw.buckets'],
    [{ rgw: { bucket: 'a' } }, 'has no option rgw.bucket; the nearest is rgw.buckets'],
    [
      { rgw: { users: [{ secret_key: 'a' }] } },
      'has no option rgw.users.secret_key; the nearest is rgw.users.secretKey',
    ],
    [{ rgw: { tls: 'false' } }, "needs the type boolean for rgw.tls, not 'false'"],
    [{ rgw: { users: ['alice'] } }, "needs an object in rgw.users, not 'alice'"],
    [{ pools: 'rbd' }, "needs the type array for pools, not 'rbd'"],
    [{ folder: '' }, "has got an empty folder; for the current directory, give '.'"],
    [{ dir: 'one', folder: 'other' }, 'has got different values for dir and folder; give only one'],
    [{ set: 'a=1', options: { a: 2 } }, 'has got different values for set.a and options.a; give only one'],
  ] as readonly (readonly [object, string])[])
    it(`are refused as ${JSON.stringify(given)}`, () => {
      assert.deepEqual(normalizeOptions(given), E.left(`startCluster ${expected}`))
    })
})
