import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import type { Session } from '#service/contract.ts'
import { FILESYSTEMS_MAX } from '#service/mdsmap/command/fs-new.ts'
import { testSession } from '#tools/harness/service/context.ts'
import { Daemon } from './daemon.ts'
import { FsCluster } from './fs-cluster.ts'

/** A client whose key has this capability for the monitors. */
const sessionWith = (caps: string): Session => {
  const { identity } = testSession()
  const parsed = parseMonCap(caps)
  assert.ok(parsed._tag === 'Right')
  return testSession({ identity: { ...identity, caps: parsed.right } })
}

describe('file systems', () => {
  it('must have names of at most 128 allowed characters', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('a')
    for (const name of ['a b', 'a\n', 'é', 'x'.repeat(129)]) {
      const { code, text } = cluster.command({
        prefix: 'fs new',
        fs_name: name,
        metadata: 'a.meta',
        data: 'a.data',
        allow_dangerous_metadata_overlay: true,
      })
      assert.equal(code, -22)
      assert.match(text, /up to 128 of the characters/)
    }
  })

  it('cannot use a pool of another file system since release 18, unless forced', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('a')
    cluster.context = { ...cluster.context, release: RELEASE.reef }
    const add = { prefix: 'fs add_data_pool', fs_name: 'a', pool: 'a.meta' }
    const { code, text } = cluster.command(add)
    assert.deepEqual(
      [code, text],
      [
        -22,
        "RADOS pool 'a.meta' is already used by filesystem 'a' as a 'metadata' pool for application 'cephfs'",
      ],
    )
  })

  it('are limited in number', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('f0')
    const another = (name: string): number =>
      cluster.command({
        prefix: 'fs new',
        fs_name: name,
        metadata: 'f0.meta',
        data: 'f0.data',
        allow_dangerous_metadata_overlay: true,
      }).code
    cluster.change((map) => {
      const first = expectDefined(map.filesystems.get(1), 'file system 1')
      const ids = Array.from({ length: FILESYSTEMS_MAX - 1 }, (_, i) => i + 1)
      return {
        ...map,
        nextFilesystemId: BigInt(FILESYSTEMS_MAX),
        filesystems: new Map(
          ids.map((fscid) => [fscid, { ...first, fscid, mdsMap: { ...first.mdsMap, fsName: `f${fscid}` } }]),
        ),
      }
    })
    assert.deepEqual([another('last'), another('more')], [0, -22])
  })

  it('consume a new id even when they reuse an old one, as in Ceph', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('a')
    cluster.command({ prefix: 'fs rm', fs_name: 'a', yes_i_really_mean_it: true })
    const again = {
      prefix: 'fs new',
      fs_name: 'a',
      metadata: 'a.meta',
      data: 'a.data',
      fscid: 1,
      force: true,
    }
    assert.match(cluster.command(again).text, /new fs with/)
    cluster.newFilesystem('b')
    assert.deepEqual([...cluster.map.filesystems.keys()], [1, 3])
  })

  it('are visible only to keys that may read them', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('a')
    cluster.newFilesystem('b')
    const session = sessionWith('allow r fsname=b')
    assert.match(cluster.command({ prefix: 'fs ls' }, '', session).data.toString(), /^name: b,[^\n]*\n$/)
    assert.equal(cluster.command({ prefix: 'fs get', fs_name: 'a' }, '', session).code, -2)
    assert.equal(cluster.command({ prefix: 'fs dump', epoch: 3 }, '', session).data.includes("'a'"), false)
    const [user] = cluster.subscribe('fsmap.user', 0n, session)?.messages ?? []
    assert.ok(user?._tag === 'MFSMapUser')
    assert.deepEqual([user.legacyClientFscid, user.filesystems], [-1, [{ fscid: 2, name: 'b' }]])
    assert.equal(cluster.subscribe('mdsmap.1', 0n, session), undefined)
    assert.equal(cluster.subscribe('mdsmap', 0n, session), undefined)
    assert.notEqual(cluster.subscribe('mdsmap.2', 0n, session), undefined)
  })

  it('are changed only by keys that may write them', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('a')
    const change = { prefix: 'fs set', fs_name: 'a', var: 'max_mds', val: '2' }
    const reader = cluster.command(change, '', sessionWith('allow r fsname=a'))
    assert.deepEqual([reader.code, reader.text], [-1, "Permission denied: 'a'"])
    const other = cluster.command(change, '', sessionWith('allow rw fsname=b'))
    assert.deepEqual([other.code, other.text], [-2, "Filesystem not found: 'a'"])
    assert.equal(cluster.command(change, '', sessionWith('allow rw fsname=a')).code, 0)
  })

  it('allow several ranks beside old snapshots only when an MDS asks for it, not an operator', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('a')
    const change = { prefix: 'fs set', fs_name: 'a', var: 'allow_multimds_snaps', val: 'true' }
    assert.equal(cluster.command(change).code, -1)
    const { identity } = sessionWith('allow profile mds')
    const mds = testSession({ identity: { ...identity, entityName: { type: ENTITY_TYPE.mds, id: 'x' } } })
    assert.equal(cluster.command(change, '', mds).text, 'enabled multimds with snapshot')
  })

  it('refuse a new incompatible feature while a daemon follows one of their ranks', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('a')
    cluster.ok({ prefix: 'fs set', fs_name: 'a', var: 'allow_standby_replay', val: 'true' })
    const [follower, active] = ['x', 'y'].map((name, i) => Daemon.booted(cluster, name, 4101 + i))
    cluster.tick()
    active?.become(MDS_STATE.ACTIVE)
    cluster.tick()
    assert.equal(follower?.state, MDS_STATE.STANDBY_REPLAY)
    cluster.ok({ prefix: 'mds freeze', role_or_gid: 'x', val: 'true' })
    cluster.ok({ prefix: 'mds fail', role_or_gid: 'y' })
    const add = { prefix: 'fs compat', fs_name: 'a', subop: 'add_incompat', feature: 40, feature_str: 'x' }
    assert.equal(cluster.command(add).code, -16)
    cluster.ok({ prefix: 'fs fail', fs_name: 'a' })
    assert.equal(cluster.command(add).code, 0)
  })

  it('notify subscribers of one file system only of changes to that file system', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('a')
    cluster.newFilesystem('b')
    const next = cluster.subscribe('mdsmap.1')?.next ?? 0n
    cluster.ok({ prefix: 'fs set', fs_name: 'b', var: 'max_mds', val: '2' })
    assert.equal(cluster.subscribe('mdsmap.1', next), undefined)
    cluster.ok({ prefix: 'fs set', fs_name: 'a', var: 'max_mds', val: '2' })
    assert.notEqual(cluster.subscribe('mdsmap.1', next), undefined)
  })
})
