/**
 * Daemons that send any beacon at any time, and operators who do not wait: the map must always stay consistent. Ceph's
 * monitors abort when it is not.
 */
import assert from 'node:assert/strict'
import { isWriteableBy } from '#ceph/codec/type/compat-set.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { FSCID_NONE, MDS_RANK_NONE, MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { Random } from '#tools/harness/random.ts'
import { Daemon } from './daemon.ts'
import { FsCluster } from './fs-cluster.ts'

/** What FSMap::sanity of Ceph asserts of one file system. */
const checkFilesystem = (map: FsMap, { fscid, mdsMap }: Filesystem): void => {
  const { up, failed, damaged, mdsInfo } = mdsMap
  for (const [gid, info] of mdsInfo) {
    assert.notEqual(info.rank, MDS_RANK_NONE)
    assert.equal(map.mdsRoles.get(gid), fscid)
    assert.ok(!map.standbyDaemons.has(gid) && !map.standbyEpochs.has(gid))
    assert.ok(isWriteableBy(mdsMap.compat, info.compat))
    if (info.state === MDS_STATE.STANDBY_REPLAY) continue
    assert.equal(up.get(info.rank), gid)
    assert.ok(!failed.has(info.rank) && !damaged.has(info.rank))
  }
  for (const [rank, gid] of up) assert.ok(mdsMap.in.has(rank) && mdsInfo.has(gid))
}

const checkMap = (map: FsMap): void => {
  if (map.legacyClientFscid !== FSCID_NONE) assert.ok(map.filesystems.has(map.legacyClientFscid))
  for (const fs of map.filesystems.values()) checkFilesystem(map, fs)
  for (const [gid, info] of map.standbyDaemons) {
    assert.deepEqual([info.state, info.rank, info.gid], [MDS_STATE.STANDBY, MDS_RANK_NONE, gid])
    assert.ok(map.standbyEpochs.has(gid))
    assert.equal(map.mdsRoles.get(gid), FSCID_NONE)
  }
  assert.deepEqual([...map.standbyEpochs.keys()].sort(), [...map.standbyDaemons.keys()].sort())
  for (const [gid, fscid] of map.mdsRoles)
    assert.ok((map.filesystems.get(fscid)?.mdsMap.mdsInfo ?? map.standbyDaemons).has(gid))
}

const COMMANDS: readonly Readonly<Record<string, unknown>>[] = [
  ...['1', '2', '3'].map((val) => ({ prefix: 'fs set', fs_name: 'a', var: 'max_mds', val })),
  ...['true', 'false'].map((val) => ({ prefix: 'fs set', fs_name: 'b', var: 'down', val })),
  ...['true', 'false'].map((val) => ({ prefix: 'fs set', fs_name: 'a', var: 'allow_standby_replay', val })),
  ...['a', 'b'].map((fs) => ({ prefix: 'fs set', fs_name: fs, var: 'joinable', val: 'true' })),
  ...['a', 'b'].map((fs) => ({ prefix: 'fs fail', fs_name: fs })),
  ...['a', 'b'].map((fs) => ({ prefix: 'fs reset', fs_name: fs, yes_i_really_mean_it: true })),
  { prefix: 'fs rm', fs_name: 'b', yes_i_really_mean_it: true },
  { prefix: 'fs new', fs_name: 'b', metadata: 'b.meta', data: 'b.data', force: true },
  { prefix: 'fs new', fs_name: 'b', metadata: 'b.meta', data: 'b.data', recover: true },
  ...['a:0', 'a:1', 'b:0'].flatMap((role) => [
    { prefix: 'mds fail', role_or_gid: role },
    { prefix: 'mds repaired', role },
    { prefix: 'mds freeze', role_or_gid: role, val: 'true' },
    { prefix: 'mds freeze', role_or_gid: role, val: 'false' },
    { prefix: 'mds rmfailed', role, yes_i_really_mean_it: true },
  ]),
  ...[4101, 4102, 4103].flatMap((gid) => [
    { prefix: 'mds rm', gid },
    { prefix: 'mds set_state', gid, state: 13 },
  ]),
]
/** The next state of a daemon that behaves correctly. */
const NEXT: ReadonlyMap<number, number> = new Map<number, number>([
  [MDS_STATE.CREATING, MDS_STATE.ACTIVE],
  [MDS_STATE.STARTING, MDS_STATE.ACTIVE],
  [MDS_STATE.REPLAY, MDS_STATE.RECONNECT],
  [MDS_STATE.RECONNECT, MDS_STATE.REJOIN],
  [MDS_STATE.REJOIN, MDS_STATE.ACTIVE],
  [MDS_STATE.STOPPING, MDS_STATE.STOPPED],
])
const STATES = Object.values(MDS_STATE)
const DAEMONS = ['v', 'w', 'x', 'y', 'z']

describe('the fsmap', () => {
  for (const seed of [1, 2])
    it(`stays consistent whatever daemons and operators do: seed ${seed}`, () => {
      const random = new Random(seed)
      const cluster = new FsCluster()
      cluster.newFilesystem('a')
      cluster.newFilesystem('b')
      let gid = 4100
      const daemons = DAEMONS.map((name) => Daemon.booted(cluster, name, ++gid))
      for (let i = 0; i < 300; i++) {
        const at = random.below(daemons.length)
        const daemon = daemons[at]
        assert.ok(daemon)
        const turn = random.below(10)
        if (turn < 2) daemon.beacon({ fs: random.pick(['', 'a', 'b']) })
        else if (turn < 5) daemon.beacon({ state: NEXT.get(daemon.state ?? 0) ?? MDS_STATE.BOOT })
        else if (turn < 6) daemon.beacon({ state: random.pick(STATES) })
        else if (turn < 7) daemons[at] = Daemon.booted(cluster, daemon.name, ++gid)
        else if (turn < 8) cluster.command(random.pick(COMMANDS))
        else {
          cluster.wait(1000 * random.below(12))
          cluster.tick()
        }
        checkMap(cluster.map)
      }
    })
})
