import assert from 'node:assert/strict'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { addrKey } from '#ceph/codec/type/addr-key.ts'
import { withType } from '#ceph/codec/type/entity-addr.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { decodeMdsMap, type MdsMap } from '#ceph/map/fs-map/mds-map.ts'
import type { Message } from '#ceph/message/message.ts'
import type { ServiceEffect } from '#service/contract.ts'
import type { Load } from '#service/message/grace.ts'
import { Daemon } from './daemon.ts'
import { FsCluster } from './fs-cluster.ts'

const { ACTIVE, BOOT, CLIENTREPLAY, CREATING, DAMAGED, RECONNECT, REJOIN, REPLAY } = MDS_STATE
const { STANDBY, STANDBY_REPLAY, STARTING, STOPPED, STOPPING } = MDS_STATE
const GRACE_MS = 15_000

const repliesOf = (effects: readonly ServiceEffect[]): readonly Message[] =>
  effects.flatMap((effect) => (effect._tag === 'Reply' ? [effect.message] : []))

const refusalsOf = (effects: readonly ServiceEffect[]): readonly string[] =>
  effects.flatMap((effect) => (effect._tag === 'Refused' ? [effect.refusal.why] : []))

const mapIn = (message: Message | undefined): MdsMap => {
  assert.ok(message?._tag === 'MMDSMap')
  const map = decodeFrom(decodeMdsMap, message.mdsmapBytes)
  assert.ok(map._tag === 'Right')
  return map.right
}

const mdsMapOf = (cluster: FsCluster, fscid = 1): MdsMap => {
  const fs = cluster.map.filesystems.get(fscid)
  assert.ok(fs)
  return fs.mdsMap
}

const isFenced = (cluster: FsCluster, { session }: Daemon): boolean =>
  session.addrs.every((addr) =>
    cluster.context.services.osdmap.map.blocklist.has(addrKey(withType(addr, 'any'))),
  )

/** A file system with one active and one standby daemon. */
const served = (): { readonly cluster: FsCluster; readonly a: Daemon; readonly b: Daemon } => {
  const cluster = new FsCluster()
  const a = Daemon.booted(cluster, 'a', 4101)
  const b = Daemon.booted(cluster, 'b', 4102)
  cluster.newFilesystem('fs')
  const [active, standby] = a.state === CREATING ? [a, b] : [b, a]
  active.become(ACTIVE)
  cluster.settle()
  assert.deepEqual([active.state, standby.state], [ACTIVE, STANDBY])
  return { cluster, a: active, b: standby }
}

describe('a metadata server', () => {
  it('is a standby after its first beacon, and the reply repeats the sequence number', () => {
    const cluster = new FsCluster()
    const a = new Daemon(cluster, 'a', 4101)
    const [reply] = repliesOf(a.beacon())
    assert.ok(reply?._tag === 'MMDSBeacon')
    assert.deepEqual([reply.seq, reply.state, reply.version], [1n, BOOT, BigInt(cluster.map.epoch)])
    assert.equal(a.state, STANDBY)
    const own = mapIn(cluster.subscribe('mdsmap', 0n, a.session)?.messages[0])
    assert.deepEqual([...own.mdsInfo.keys()], [a.gid])
    assert.deepEqual([...own.compat.incompat], [], "a standby's map requires no format")
    assert.match(cluster.ok({ prefix: 'mds metadata', who: 'a' }), /"hostname": "h1"/)
  })

  it('that is creating a rank is failed together with another rank, whose failure it would ignore', () => {
    const { cluster, b } = served()
    cluster.ok({ prefix: 'fs set', fs_name: 'fs', var: 'max_mds', val: '2' })
    cluster.tick()
    assert.equal(b.state, CREATING)
    const c = Daemon.booted(cluster, 'c', 4103)
    cluster.ok({ prefix: 'mds fail', role_or_gid: '0' })
    cluster.tick()
    assert.deepEqual([b.state, c.state, [...mdsMapOf(cluster).in]], [undefined, REPLAY, [0]])
    assert.ok(isFenced(cluster, b))
    const d = Daemon.booted(cluster, 'd', 4104)
    for (const state of [RECONNECT, REJOIN, ACTIVE]) c.become(state)
    cluster.tick()
    assert.equal(d.state, CREATING)
  })

  it('learns at once that its file system wants a standby', () => {
    const { cluster, a } = served()
    cluster.tick()
    const own = mapIn(cluster.subscribe('mdsmap', BigInt(cluster.map.epoch), a.session)?.messages[0])
    assert.equal(own.standbyCountWanted, 1)
  })

  it('gets the first rank of a new file system, and becomes active when it reports that state', () => {
    const { cluster, a } = served()
    assert.equal(cluster.ok({ prefix: 'mds stat' }), `fs:1 {0=${a.name}=up:active} 1 up:standby\n`)
  })

  it('is listed by `mds stat` in the order of the names of the file systems, not of their ids', () => {
    const { cluster } = served()
    cluster.newFilesystem('early')
    assert.match(cluster.ok({ prefix: 'mds stat' }), /^fs:1 early:1 \{early:0=\w=up:creating,fs:0=/)
  })

  for (const release of [RELEASE.squid, RELEASE.tentacle])
    it(`leads the quiesce database of release ${release} while it is active`, () => {
      const { cluster, a } = served()
      assert.equal(mdsMapOf(cluster).extras, undefined)
      cluster.context = { ...cluster.context, release }
      cluster.ok({ prefix: 'fs set', fs_name: 'fs', var: 'session_timeout', val: '61' })
      const { extras } = mdsMapOf(cluster)
      assert.equal(extras?.maxXattrSize, 65536n)
      assert.deepEqual(extras.quiesceDb, { leader: a.gid, members: new Set([a.gid]) })
      assert.match(
        cluster.ok({ prefix: 'fs get', fs_name: 'fs' }),
        new RegExp(`qdb_cluster\tleader: ${a.gid} `),
      )
      assert.deepEqual(cluster.map.btime, utimeOfMs(cluster.context.now))
    })

  it('does not change the map with a beacon that reports nothing new', () => {
    const { cluster, a } = served()
    const { epoch } = cluster.map
    assert.equal(repliesOf(a.beacon()).length, 1)
    assert.equal(cluster.map.epoch, epoch)
  })

  it('gets a reply but no state change while it has not seen the latest map', () => {
    const { cluster, a } = served()
    const [reply] = repliesOf(a.beacon({ version: 1n, state: STOPPED }))
    assert.ok(reply?._tag === 'MMDSBeacon')
    assert.equal(reply.version, BigInt(mdsMapOf(cluster).epoch))
    assert.equal(a.state, ACTIVE)
  })

  it('that is not in the map is sent an empty map', () => {
    const cluster = new FsCluster()
    const a = new Daemon(cluster, 'a', 4101)
    const map = mapIn(repliesOf(a.beacon({ state: ACTIVE }))[0])
    assert.deepEqual([map.epoch, map.mdsInfo.size], [0xffff_ffff, 0])
  })

  it('is replaced and blocklisted when it sends no beacon for too long', () => {
    const { cluster, a, b } = served()
    cluster.tick()
    for (let t = 0; t <= GRACE_MS; t += 5000) {
      cluster.wait(5000)
      b.beacon()
      cluster.tick()
    }
    assert.equal(a.info, undefined)
    assert.ok(isFenced(cluster, a))
    assert.equal(b.state, REPLAY)
    const { lastFailureOsdEpoch } = mdsMapOf(cluster)
    assert.equal(lastFailureOsdEpoch, cluster.context.services.osdmap.map.epoch)
    b.become(RECONNECT, REJOIN, CLIENTREPLAY, ACTIVE)
    assert.equal(b.state, ACTIVE)
  })

  it('is replaced only when the leader has caught up with its requests, which may include its beacon', () => {
    const { cluster, a, b } = served()
    const pass = (load: Load): void => {
      cluster.context = { ...cluster.context, load }
      cluster.wait(5000)
      b.beacon()
      cluster.tick()
    }
    for (let t = 0; t <= 8 * GRACE_MS; t += 5000) pass('behind')
    assert.equal(a.state, ACTIVE)
    pass('usual')
    assert.equal(a.info, undefined)
  })

  it('that shuts down has its last beacon acknowledged, for which it would wait a second', () => {
    const { a } = served()
    const replies = repliesOf(a.beacon({ state: MDS_STATE.DNE }))
    assert.deepEqual([replies.map(({ _tag }) => _tag), a.info], [['MMDSBeacon', 'MMDSMap'], undefined])
  })

  it('stays in the map, marked laggy, while no standby can replace it', () => {
    const { cluster, a, b } = served()
    b.beacon({ state: MDS_STATE.DNE })
    assert.equal(b.info, undefined)
    const c = Daemon.booted(cluster, 'c', 4103)
    cluster.ok({ prefix: 'mds freeze', role_or_gid: 'c', val: 'yes' })
    cluster.tick()
    for (let t = 0; t <= GRACE_MS; t += 5000) {
      cluster.wait(5000)
      c.beacon()
      cluster.tick()
    }
    assert.equal(a.state, ACTIVE)
    assert.match(cluster.ok({ prefix: 'mds stat' }), /up:active\(laggy or crashed\)/)
    a.beacon()
    assert.doesNotMatch(cluster.ok({ prefix: 'mds stat' }), /laggy/)
  })

  it('gets more time while any monitor is missing', () => {
    const { cluster, a, b } = served()
    cluster.context = { ...cluster.context, quorum: { ...cluster.context.quorum, ranks: [] } }
    cluster.tick()
    const silence = (seconds: number): void => {
      for (let t = 0; t < seconds; t += 5) {
        cluster.wait(5000)
        b.beacon()
        cluster.tick()
      }
    }
    silence(55)
    assert.equal(a.state, ACTIVE)
    silence(5)
    assert.equal(a.info, undefined)
  })

  it('is not replaced after a pause of the monitor', () => {
    const { cluster, a } = served()
    cluster.tick()
    cluster.wait(10 * GRACE_MS)
    cluster.tick()
    assert.equal(a.state, ACTIVE)
  })

  it('that restarts replaces its previous instance', () => {
    const { cluster, a, b } = served()
    const again = Daemon.booted(cluster, a.name, 4200)
    assert.deepEqual([a.info, again.state], [undefined, STANDBY])
    assert.ok(isFenced(cluster, a))
    cluster.tick()
    assert.deepEqual(new Set([again.state, b.state]), new Set([REPLAY, STANDBY]))
  })

  it('is replaced when an operator fails it', () => {
    const { cluster, a, b } = served()
    cluster.ok({ prefix: 'mds fail', role_or_gid: '0' })
    assert.equal(a.info, undefined)
    assert.match(cluster.ok({ prefix: 'mds stat' }), /^fs:0\/1 1 up:standby, 1 failed/)
    cluster.tick()
    assert.equal(b.state, REPLAY)
  })

  it('is removed from the map when it asks for a state that it may not choose', () => {
    for (const state of [REPLAY, STANDBY, STANDBY_REPLAY, CREATING, STOPPED]) {
      const { a } = served()
      assert.equal(mapIn(repliesOf(a.beacon({ state })).at(-1)).mdsInfo.size, 0)
      assert.equal(a.info, undefined, `active, asks for ${state}`)
    }
    for (const state of [ACTIVE, STOPPED, DAMAGED, CREATING]) {
      const { b } = served()
      b.beacon({ state })
      assert.equal(b.info, undefined, `standby, asks for ${state}`)
    }
  })

  it('with damaged metadata leaves a rank that no standby takes until the rank is repaired', () => {
    const { cluster, a, b } = served()
    a.beacon({ state: DAMAGED })
    cluster.tick()
    assert.deepEqual([a.info, b.state, [...mdsMapOf(cluster).damaged]], [undefined, STANDBY, [0]])
    const { code, text } = cluster.command({ prefix: 'mds repaired', role: 'fs:0' })
    assert.deepEqual([code, text], [0, 'repaired: restoring rank 1:0'])
    cluster.tick()
    assert.equal(b.state, REPLAY)
  })

  it('takes a second rank when max_mds rises, and stops when max_mds falls', () => {
    const { cluster, a, b } = served()
    cluster.ok({ prefix: 'fs set', fs_name: 'fs', var: 'max_mds', val: '2' })
    cluster.tick()
    assert.deepEqual([b.state, b.info?.rank], [CREATING, 1])
    b.become(ACTIVE)
    cluster.ok({ prefix: 'fs set', fs_name: 'fs', var: 'max_mds', val: '1' })
    for (const daemon of [b, a]) {
      cluster.tick()
      assert.equal(b.state, ACTIVE, 'not all ranks have acknowledged that it is active')
      daemon.beacon()
    }
    cluster.tick()
    assert.deepEqual([a.state, b.state], [ACTIVE, STOPPING])
    assert.equal(mapIn(repliesOf(b.beacon({ state: STOPPED }))[0]).mdsInfo.size, 0)
    assert.deepEqual([[...mdsMapOf(cluster).in], [...mdsMapOf(cluster).stopped]], [[0], [1]])
    cluster.ok({ prefix: 'fs set', fs_name: 'fs', var: 'max_mds', val: '2' })
    const again = Daemon.booted(cluster, b.name, 4200)
    cluster.tick()
    assert.equal(again.state, STARTING)
  })

  it('follows a rank when standby-replay is allowed, and takes it over when the active daemon fails', () => {
    const { cluster, a, b } = served()
    cluster.ok({ prefix: 'fs set', fs_name: 'fs', var: 'allow_standby_replay', val: 'true' })
    cluster.tick()
    assert.deepEqual([b.state, b.info?.rank], [STANDBY_REPLAY, 0])
    cluster.ok({ prefix: 'mds fail', role_or_gid: a.name })
    cluster.tick()
    assert.equal(b.state, REPLAY)
  })

  it('is blocklisted by `fs fail`, and the mdsmap records the osdmap epoch of that', () => {
    const { cluster, a } = served()
    cluster.ok({ prefix: 'fs set', fs_name: 'fs', var: 'allow_standby_replay', val: 'true' })
    cluster.tick()
    cluster.ok({ prefix: 'fs fail', fs_name: 'fs' })
    assert.ok(isFenced(cluster, a))
    assert.equal(mdsMapOf(cluster).lastFailureOsdEpoch, cluster.context.services.osdmap.map.epoch)
  })

  it('that prefers a file system replaces an active daemon without that preference', () => {
    const { cluster, a, b } = served()
    const c = new Daemon(cluster, 'c', 4103)
    c.beacon({ fs: 'fs' })
    cluster.tick()
    assert.deepEqual([a.info, b.state, c.state], [undefined, STANDBY, REPLAY])
  })

  it('reports health problems in its beacons, and clears them when they are over', () => {
    const { cluster, a } = served()
    const metric = { type: 10, severity: 1, message: '3 slow requests', metadata: new Map([['n', '3']]) }
    a.beacon({ health: [metric] })
    const health = (): string => cluster.context.store.get('health', 'mdsmap')?.toString('latin1') ?? ''
    assert.match(health(), /1 MDSs report slow requests.*mds\.\w\(mds\.0\): 3 slow requests n: 3/s)
    const cleared = a.beacon()
    assert.doesNotMatch(health(), /slow/)
    assert.ok(cleared.some((e) => e._tag === 'ClusterLog' && /health message cleared/.test(e.text)))
  })
})

describe('a beacon is refused and changes nothing', () => {
  const refused: readonly (readonly [string, Parameters<Daemon['beacon']>[0], RegExp])[] = [
    ['of another cluster', { fsid: '11111111-1111-1111-1111-111111111111' }, /is for the cluster 1111/],
    ['in the name of another', { name: 'x' }, /has the name of another MDS/],
    ['with the global id of another', { globalId: 4102n }, /has the global id of mds\.\w/],
    ['without a global id', { globalId: 0n }, /no global id/],
    ['with a state that does not exist', { state: 99 }, /99 is not an MDS state/],
  ]
  for (const [title, changes, why] of refused)
    it(title, () => {
      const { cluster, a, b } = served()
      const sender = changes?.globalId === 4102n && a.gid === 4102n ? b : a
      const { epoch } = cluster.map
      assert.match(refusalsOf(sender.beacon(changes)).join(), why)
      assert.equal(cluster.map.epoch, epoch)
    })
})

describe('an MDS whose message has an odd part', () => {
  it('gets the export targets that it asks for, also a rank that has stopped', () => {
    const { cluster, a } = served()
    const targets = new Set([-1, 0, 7, 1 << 20])
    cluster.message({ _tag: 'MMDSLoadTargets', version: 0n, globalId: a.gid, targets }, a.session)
    assert.deepEqual([...(a.info?.exportTargets ?? [])], [0, 7])
  })

  const metric = (type: number, message: string) => ({ type, severity: 1, message, metadata: new Map() })
  for (const [title, odd] of [
    ['a metric of no type', [metric(0, '')]],
    ['a metric of a megabyte', [metric(2, 'x'.repeat(1 << 20))]],
    [
      'metrics for 20,000 clients',
      Array.from({ length: 20_000 }, (_, i) => metric(2, `client ${i} is late`)),
    ],
  ] as const)
    it(`has its beacon acknowledged, and its other health metrics stored, beside ${title}`, () => {
      const { cluster, a } = served()
      const replies = repliesOf(a.beacon({ health: [...odd, metric(10, '3 slow requests')] }))
      assert.equal(replies[0]?._tag, 'MMDSBeacon')
      const stored = cluster.context.store.get('health', 'mdsmap')
      assert.ok(stored?.includes('3 slow requests') === true && stored.length < 1 << 19)
    })

  it('boots with endless metadata, or an endless mds_join_fs', () => {
    const c = new Daemon(served().cluster, 'c', 4103)
    const effects = c.beacon({ sysInfo: new Map([['x', 'x'.repeat(1 << 17)]]), fs: 'f'.repeat(1000) })
    assert.deepEqual(
      [c.state, refusalsOf(effects)],
      [STANDBY, ['1 of its 1 entries of metadata are left out']],
    )
  })
})
