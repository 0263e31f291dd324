/** `fs authorize` for entities that exist, in a cluster of release 20; the replies are those of 20.2.4 unless a comment notes otherwise. */
import assert from 'node:assert/strict'
import { RELEASE } from '../../../../src/codec/type/release.ts'
import { INITIAL_FS_MAP } from '../../../../src/map/fs-map/fs-map.ts'
import { EMPTY_MDS_MAP } from '../../../../src/map/fs-map/mds-map.ts'
import { INITIAL_MDSMAP_STATE } from '../../../../src/service/mdsmap/state.ts'
import { authService } from '../../../../src/service/auth/service.ts'
import { Harness } from '../../../../tools/harness/service/context.ts'

const mirrorInfo = undefined as never
const filesystem = (fscid: number, fsName: string) =>
  [fscid, { fscid, mdsMap: { ...EMPTY_MDS_MAP, fsName }, mirrorInfo }] as const
const map = { ...INITIAL_FS_MAP, filesystems: new Map([filesystem(1, 'a'), filesystem(2, 'b')]) }

const cluster = () =>
  Harness.created(authService, { release: RELEASE.tentacle }, { mdsmap: { ...INITIAL_MDSMAP_STATE, map } })

const authorize = (harness: Harness<'auth'>, fs: string, ...caps: readonly string[]) =>
  harness.command({ prefix: 'fs authorize', filesystem: fs, entity: 'client.x', caps })

const capsIn = (text: string): readonly string[] =>
  [...text.matchAll(/caps \w+ = "(.*)"/g)].map(([, caps = '']) => caps.replaceAll('\\"', '"'))

describe('fs authorize, for an entity that has access already', () => {
  it('adds another file system', () => {
    const harness = cluster()
    authorize(harness, 'a', '/', 'rw')
    const { code, text, data } = authorize(harness, 'b', '/', 'rw')
    assert.deepEqual([code, text], [0, 'updated caps for client.x'])
    assert.deepEqual(capsIn(data.toString()), [
      'allow rw fsname=a, allow rw fsname=b',
      'allow r fsname=a, allow r fsname=b',
      'allow rw tag cephfs data=a, allow rw tag cephfs data=b',
    ])
    assert.equal(authorize(harness, 'b', '/', 'rw').text, 'no update for caps of client.x')
  })

  it('replaces the grant for the same path, and lets it write objects while any path may be written', () => {
    const harness = cluster()
    authorize(harness, 'a', '/', 'rw')
    // With Ceph, the entity could no longer write to the other paths.
    assert.deepEqual(capsIn(authorize(harness, 'a', '/dir', 'r').data.toString()), [
      'allow rw fsname=a, allow r fsname=a path=/dir',
      'allow r fsname=a',
      'allow rw tag cephfs data=a',
    ])
    assert.deepEqual(capsIn(authorize(harness, 'a', '/', 'r').data.toString()), [
      'allow r fsname=a, allow r fsname=a path=/dir',
      'allow r fsname=a',
      'allow r tag cephfs data=a',
    ])
    const [mds] = capsIn(authorize(harness, 'a', 'dir', 'rwp', 'root_squash').data.toString())
    assert.equal(mds, 'allow r fsname=a, allow rwp fsname=a path=dir root_squash')
  })

  it('preserves the grants that it does not understand', () => {
    const harness = cluster()
    // Ceph fails here, or turns `allow rw pool=p` into `allow rw`.
    const caps = ['mon', 'profile rbd', 'osd', 'allow rw pool=p, profile rbd pool=q', 'mgr', 'allow r']
    harness.command({ prefix: 'auth get-or-create', entity: 'client.x', caps })
    assert.deepEqual(capsIn(authorize(harness, 'a', '/', 'rw').data.toString()), [
      'allow rw fsname=a',
      'allow r',
      'profile rbd, allow r fsname=a',
      'allow rw pool=p, profile rbd pool=q, allow rw tag cephfs data=a',
    ])
  })

  it('adds nothing in a cluster of release 18', () => {
    const harness = cluster()
    harness.context = { ...harness.context, release: RELEASE.reef }
    authorize(harness, 'a', '/', 'rw')
    assert.equal(authorize(harness, 'b', '/', 'rw').code, -22)
  })
})
