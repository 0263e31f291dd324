/** `fs authorize` for entities that exist, in a cluster of release 20; the replies are those of 20.2.4 unless a comment notes otherwise. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { INITIAL_FS_MAP } from '#ceph/map/fs-map/fs-map.ts'
import { EMPTY_MDS_MAP } from '#ceph/map/fs-map/mds-map.ts'
import { authService } from '#service/auth/service.ts'
import { INITIAL_MDSMAP_STATE } from '#service/mdsmap/state.ts'
import { Harness } from '#tools/harness/service/context.ts'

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

  const holding = (mds: string, osd = 'allow rw tag cephfs data=a') => {
    const harness = cluster()
    const caps = ['mon', 'allow r fsname=a', 'osd', osd, 'mds', mds]
    assert.equal(harness.command({ prefix: 'auth add', entity: 'client.x', caps }).code, 0)
    return harness
  }

  it('keeps a writable grant of any form, and its object writes', () => {
    for (const grant of [
      'allow rw fsname=a path=/a uid=7 gids=7,8',
      'allow rw uid=7 gids=7,8,9',
      'allow rwp fsname=a path=/a root_squash uid=7',
      'allow all fsname=a network 127.0.0.0/8',
      'allow *  fsname=a path="/a b, c; d"',
      "allow rws path='/a b'",
    ]) {
      const [mds, , osd] = capsIn(authorize(holding(grant), 'a', '/b', 'r').data.toString())
      assert.deepEqual([mds, osd], [`${grant}, allow r fsname=a path=/b`, 'allow rw tag cephfs data=a'])
    }
    const [mds] = capsIn(authorize(holding('allow'), 'a', '/b', 'r').data.toString())
    assert.equal(mds, 'allow rwps, allow r fsname=a path=/b')
  })

  it('changes the flags of a restricted grant, and lifts no restriction', () => {
    for (const limits of ['uid=7 gids=7,8', 'root_squash uid=7', 'network 10.0.0.0/8']) {
      const harness = holding(`allow rw fsname=a path="//a" ${limits};allow r fsname=b`)
      assert.equal(authorize(harness, 'a', '/a', 'rw').text, 'no update for caps of client.x')
      const [mds, , osd] = capsIn(authorize(harness, 'a', '/a', 'r').data.toString())
      assert.deepEqual(
        [mds, osd],
        [`allow r fsname=a path=/a ${limits}, allow r fsname=b`, 'allow r tag cephfs data=a'],
      )
    }
  })

  it('gives no object writes for a read-only path, and keeps a grant for a namespace', () => {
    const held = 'allow rw namespace=n tag cephfs data=a'
    const [, , osd] = capsIn(authorize(holding('allow rw', held), 'a', '/b', 'r').data.toString())
    assert.equal(osd, `${held}, allow r tag cephfs data=a`)
  })

  it('allows object writes for the flag `*`', () => {
    assert.equal(capsIn(authorize(cluster(), 'a', '/', '*').data.toString())[2], 'allow rw tag cephfs data=a')
  })
})

describe('wrong permission flags', () => {
  const WRONG_START = "Permission flags in MDS capability string must be '*' or 'all' or must start with 'r'"

  it('are refused by `fs authorize` with the reason', () => {
    const order = "Permission flags (except 'rw') must be specified in alphabetical order."
    const harness = cluster()
    for (const [flags, text] of [
      ['w', WRONG_START],
      ['wr', order],
      ['rwsp', order],
      ['rwpp', order],
      ['*r', "Permission '*' implies all, remove other caps."],
      ['all', "Unknown permission flag 'a'."],
    ] as const) {
      const reply = authorize(harness, 'a', '/', flags)
      assert.deepEqual([reply.code, reply.text], [-22, text], flags)
    }
    assert.equal(authorize(harness, 'a', '/', 'rwps').code, 0)
  })

  it('in an MDS capability are refused in the words of the release', () => {
    const refusal = (release: number, mds: string): string =>
      Harness.created(authService, { release }).command({
        prefix: 'auth add',
        entity: 'client.x',
        caps: ['mds', mds],
      }).text
    assert.equal(refusal(RELEASE.tentacle, 'allow r, allow wr'), WRONG_START)
    assert.match(refusal(RELEASE.tentacle, 'allow rx'), /^mds capability parse failed, stopped at 'x'/)
    assert.match(
      refusal(RELEASE.reef, 'allow w'),
      /^Permission flags in MDS caps must start with 'r' or 'rw'/,
    )
    assert.match(refusal(RELEASE.pacific, 'allow w'), /^mds capability parse failed/)
  })
})
