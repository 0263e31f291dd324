import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { defaultCompatOf, withInlineData } from '#ceph/map/fs-map/compat.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { Daemon } from './daemon.ts'
import { FsCluster } from './fs-cluster.ts'

describe('a file system with standby-replay whose ranks are all down', () => {
  it('is taken over by a daemon with newer formats once standby-replay is disabled, as in Ceph 20.2.4', () => {
    const cluster = new FsCluster()
    cluster.newFilesystem('f')
    const [older, newer] = [new Daemon(cluster, 'a', 4001), new Daemon(cluster, 'b', 4002)]
    older.beacon()
    cluster.tick()
    older.beacon({ state: MDS_STATE.ACTIVE })
    cluster.ok({ prefix: 'fs set', fs_name: 'f', var: 'allow_standby_replay', val: 'true' })
    cluster.ok({ prefix: 'mds fail', role_or_gid: 'a' })
    newer.beacon({ compat: withInlineData(defaultCompatOf(RELEASE.squid)) })
    cluster.tick()
    assert.equal(newer.state, MDS_STATE.STANDBY)
    cluster.ok({ prefix: 'fs set', fs_name: 'f', var: 'allow_standby_replay', val: 'false' })
    cluster.tick()
    assert.equal(newer.state, MDS_STATE.REPLAY)
  })
})
