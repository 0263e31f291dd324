/** What has changed for file systems since Ceph 16.2.7. Source: ceph 20.2.4 src/mon/MDSMonitor.cc, FSCommands.cc; src/mds/FSMap.cc. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { EMPTY_COMPAT_SET } from '#ceph/codec/type/compat-set.ts'
import { HEALTH } from '#ceph/codec/type/health.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { MDS_COMPAT_DEFAULT } from '#ceph/map/fs-map/compat.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import type { MdsMap } from '#ceph/map/fs-map/mds-map.ts'
import { storedHealth } from '#service/health/gather.ts'
import { riskyFailRefusal } from '#service/mdsmap/risky-fail.ts'
import { Daemon } from './daemon.ts'
import { FsCluster } from './fs-cluster.ts'

const { ACTIVE, BOOT, CREATING, REPLAY, STANDBY, STANDBY_REPLAY, STARTING, STOPPED } = MDS_STATE

describe('a file system of release 20', () => {
  let cluster: FsCluster
  let active: Daemon

  beforeEach(() => {
    cluster = new FsCluster()
    cluster.context = { ...cluster.context, release: RELEASE.tentacle }
    active = Daemon.booted(cluster, 'a', 4101)
    cluster.newFilesystem('f')
    active.become(ACTIVE)
  })

  const mdsMap = (fscid = 1): MdsMap =>
    expectDefined(cluster.map.filesystems.get(fscid), 'a file system').mdsMap
  const set = (name: string, val: string, fields = {}) =>
    cluster.command({ prefix: 'fs set', fs_name: 'f', var: name, val, ...fields })
  const report = (type: number) =>
    active.beacon({ health: [{ type, severity: HEALTH.WARN, message: 'm', metadata: new Map() }] })
  const createPools = (): void => {
    for (const pool of ['m', 'd']) cluster.ok({ prefix: 'osd pool create', pool, pg_num: 8 })
  }
  const createSecond = (fields = {}) =>
    cluster.command({ prefix: 'fs new', fs_name: 'g', metadata: 'm', data: 'd', ...fields })
  const joined = (name: string, gid: number, beacon: Parameters<Daemon['beacon']>[0] = {}): Daemon => {
    const daemon = new Daemon(cluster, name, gid)
    daemon.beacon(beacon)
    cluster.tick()
    return daemon
  }

  for (const release of [RELEASE.pacific, RELEASE.tentacle])
    it(`starts a rank again whose daemon has failed while starting it, also in release ${release}`, () => {
      cluster.context = { ...cluster.context, release }
      set('down', 'true')
      cluster.tick()
      active.become(STOPPED)
      set('down', 'false')
      assert.equal(joined('b', 4102).state, STARTING)
      cluster.ok({ prefix: 'mds fail', role_or_gid: 'b' })
      assert.equal(joined('c', 4103).state, STARTING)
    })

  it('is taken over by a daemon that does not report the feature of inline data', () => {
    for (const [i, compat] of [EMPTY_COMPAT_SET, MDS_COMPAT_DEFAULT].entries()) {
      cluster.ok({ prefix: 'mds fail', role_or_gid: '0' })
      const old = joined(`old${i}`, 4102 + i, { compat })
      assert.equal(old.state, REPLAY)
      old.beacon({ compat, state: MDS_STATE.RECONNECT })
      assert.equal(old.state, MDS_STATE.RECONNECT)
    }
  })

  it('keeps a daemon that repeats its boot beacon, and a standby-replay daemon that repeats its state', () => {
    set('allow_standby_replay', 'true')
    const follower = joined('b', 4102)
    active.beacon({ state: BOOT })
    follower.beacon({ fs: 'f' })
    assert.deepEqual([active.state, follower.state, follower.info?.joinFscid], [ACTIVE, STANDBY_REPLAY, 1])
  })

  it('keeps the metadata of its daemons when a new leader adds another', () => {
    cluster.keepsLeaderState = false
    joined('b', 4102)
    assert.deepEqual([...cluster.state.metadata.keys()], [4101n, 4102n])
  })

  it('raises the newer health checks, but none for the dummy metric', () => {
    const codesOf = (type: number): string => {
      report(type)
      return [...storedHealth(cluster.context.store, 'mdsmap').keys()].join()
    }
    assert.deepEqual([13, 15, 16, 17].map(codesOf), [
      'MDS_CLIENTS_LAGGY',
      'MDS_CLIENTS_BROKEN_ROOTSQUASH',
      'MDS_ESTIMATED_REPLAY_TIME',
      '',
    ])
  })

  it('needs confirmation to fail or to change max_mds while a daemon is behind on trimming', () => {
    report(1)
    const confirmed = { yes_i_really_mean_it: true }
    assert.deepEqual([set('max_mds', '2').code, set('max_mds', '2', confirmed).code], [-1, 0])
    assert.equal(cluster.command({ prefix: 'fs fail', fs_name: 'f' }).code, -1)
    assert.equal(cluster.command({ prefix: 'mds fail', role_or_gid: 'a' }).code, -1)
    cluster.ok({ prefix: 'mds fail', role_or_gid: 'a', ...confirmed })
    assert.equal(active.state, undefined)
  })

  it('lets another daemon fail without confirmation, unlike release 19', () => {
    report(1)
    const refusals = [RELEASE.squid, RELEASE.tentacle].map((release) =>
      riskyFailRefusal({ ...cluster.context, release }, [999n], false),
    )
    assert.deepEqual(
      refusals.map((refusal) => refusal !== undefined),
      [true, false],
    )
  })

  it('keeps max_mds when it is marked up although it is online', () => {
    set('max_mds', '3')
    assert.deepEqual([set('down', 'false').text, mdsMap().maxMds], ['f is already online', 3])
  })

  it('gets no new epoch when a refusal flag is set to its current value', () => {
    for (const name of ['refuse_client_session', 'refuse_standby_for_another_fs']) {
      const { epoch } = mdsMap()
      assert.match(set(name, 'false').text, /already/)
      assert.equal(mdsMap().epoch, epoch)
      assert.doesNotMatch(set(name, 'true').text, /already/)
      assert.match(cluster.ok({ prefix: 'fs lsflags', fs_name: 'f' }), new RegExp(name))
    }
  })

  it('takes no standby of another file system while it refuses them', () => {
    set('refuse_standby_for_another_fs', 'true')
    createPools()
    createSecond({ recover: true })
    cluster.ok({ prefix: 'mds fail', role_or_gid: 'a' })
    const standby = joined('b', 4102, { fs: 'g' })
    assert.equal(standby.state, STANDBY)
    set('refuse_standby_for_another_fs', 'false')
    cluster.tick()
    assert.equal(standby.state, REPLAY)
  })

  it('checks the rank mask of the balancer', () => {
    assert.deepEqual(
      ['', 'x', '0x', '00', 'f'.repeat(65)].map((mask) => set('bal_rank_mask', mask).text),
      [
        'bal_rank_mask may not be empty',
        'invalid hex value ',
        'at least one rank must be set',
        'at least one rank must be set',
        'a value exceeds max_mds 256',
      ],
    )
    for (const mask of ['all', '-1', '0', '0x0', 'f'.repeat(64)]) {
      set('bal_rank_mask', mask)
      assert.equal(mdsMap().extras?.balRankMask, mask)
    }
  })

  it('can require the newer client features, and only the one of a minimal release', () => {
    cluster.ok({ prefix: 'fs required_client_features', fs_name: 'f', subop: 'add', val: 'blockdiff' })
    assert.deepEqual([...mdsMap().requiredClientFeatures], [23])
    set('min_compat_client', 'mimic')
    assert.deepEqual([...mdsMap().requiredClientFeatures], [8])
  })

  it('is created for a recovery with a failed rank that no standby takes', () => {
    createPools()
    createSecond({ recover: true })
    assert.deepEqual([joined('b', 4102).state, [...mdsMap(2).failed]], [STANDBY, [0]])
  })

  it('is created with its variables, and with a daemon for each rank', () => {
    const standbys = [joined('b', 4102), joined('c', 4103)]
    createPools()
    assert.equal(createSecond({ set: ['set', 'max_mds', '0'] }).code, -22)
    assert.equal(cluster.map.filesystems.size, 1)
    createSecond({ set: ['set', 'max_mds', '2', 'allow_standby_replay', 'true'] })
    assert.deepEqual(
      standbys.map(({ state }) => state),
      [CREATING, CREATING],
    )
  })

  it('is not created on a pool with pool snapshots', () => {
    createPools()
    cluster.ok({ prefix: 'osd pool mksnap', pool: 'd', snap: 's' })
    assert.equal(createSecond().code, -95)
  })

  it('keeps the affinity of its daemons when another file system is removed', () => {
    active.beacon({ fs: 'f' })
    cluster.newFilesystem('g')
    cluster.ok({ prefix: 'fs rm', fs_name: 'g', yes_i_really_mean_it: true })
    assert.equal(active.info?.joinFscid, 1)
  })

  it('reports when a daemon was last seen, until mon_fsmap_prune_threshold', () => {
    const lastSeen = { prefix: 'mds last-seen', id: 'a' }
    assert.equal(cluster.ok(lastSeen), '0s\n')
    cluster.ok({ prefix: 'mds fail', role_or_gid: 'a' })
    cluster.wait(7000)
    assert.equal(cluster.ok(lastSeen), '7s\n')
    cluster.wait(cluster.context.options.ms('mon_fsmap_prune_threshold'))
    assert.equal(cluster.command(lastSeen).code, -2)
  })
})
