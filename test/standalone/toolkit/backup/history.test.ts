/** The osdmaps of a restored store, and how its monitor treats OSDs. Titles name the must-fail models of spec/MonRestore.tla. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { erase, put, putU64, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { pinnedEpochs } from '#service/osdmap/manifest.ts'
import { fullMapBytes } from '#service/osdmap/version.ts'
import { checkRewritable, readStoreContents } from '#toolkit/backup/contents.ts'
import { reconcileFsMap } from '#toolkit/backup/file-systems.ts'
import {
  epochOps,
  type History,
  buildOsdmapHistory,
  type OsdmapSource,
  osdmapSourceOf,
} from '#toolkit/backup/history.ts'
import { heldBackOsds } from '#toolkit/backup/osd/verified.ts'
import { type Findings, classifyOsds, joinHistories } from '#toolkit/backup/preflight.ts'
import { renewalOps } from '#toolkit/backup/renew.ts'
import { Replica } from '#toolkit/backup/vault/replica.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const EBUSY = -16
const TICKS_MS = 16_000

describe('after a restore', () => {
  let quorum: SimulatedQuorum
  /** Two OSDs are up in `backup`. In `end` osd.1 has been down for two epochs. */
  let backup: StoreView
  let end: StoreView
  const ok = (prefix: string, fields: object = {}): string => {
    const { code, text, data } = quorum.ask(0, { prefix, ...fields })
    assert.equal(code, 0, text)
    return data
  }
  const createPools = (...pools: readonly string[]): void =>
    pools.forEach((pool) => ok('osd pool create', { pool, pg_num: 1 }))
  const store = (): StoreView => quorum.mon(0).state.store
  const map = () => quorum.mon(0).state.services.osdmap.map
  const setFlag = (): number => quorum.ask(0, { prefix: 'osd set', key: 'noout' }).code
  const health = (): string => ok('health', { detail: 'detail' })
  const boot = (osd: number, epoch = map().epoch) => {
    const { type, num, identity, addrs } = peerOf(osd)
    const client = quorum.client(0, { type, num, identity, addrs })
    // Each start has other addresses.
    client.send({
      ...bootOf(osd),
      clusterAddrs: bootOf(osd + map().epoch).clusterAddrs,
      version: BigInt(epoch),
    })
    quorum.wait(TICKS_MS)
    return client
  }
  const restart = (from?: StoreView): void => {
    quorum.crash(0)
    quorum.start(0, from)
    quorum.until(() => quorum.isQuorum(0))
    quorum.wait(TICKS_MS)
  }
  const join = (osds: readonly OsdmapSource[], acceptLoss = false, own = backup): History =>
    joinHistories({ name: 'the backup', store: own }, osds, acceptLoss)
  const restore = (history: History, findings: Partial<Findings> = {}): void => {
    const order = {
      names: ['a'],
      lostOutsideMonmap: [],
      otherStores: [],
      isOfVault: false,
      nowMs: quorum.now,
    }
    const ops = renewalOps(backup, {
      ...order,
      history,
      awaited: [],
      absent: new Map(),
      held: heldBackOsds(history),
      fsMap: undefined,
      ...findings,
    })
    restart(backup.apply(transactionOf([...[...epochOps(history)].flat(), ...ops])))
  }
  const onlyNewest = (): OsdmapSource => {
    const all = osdmapSourceOf(end, 'osd.0')
    return {
      ...all,
      starts: [all.last],
      neededFrom: 0,
      incremental: () => undefined,
      full: (epoch) => (epoch === all.last ? all.full(epoch) : undefined),
    }
  }
  const epochsIn = (view: StoreView) => [...view.range('osdmap')].filter(([key]) => /\d$/.test(key))

  beforeEach(() => {
    quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    for (const osd of [0, 1]) {
      ok('osd create')
      boot(osd)
    }
    backup = store()
    ok('osd down', { ids: ['1'] })
    createPools('meta', 'data')
    end = store()
  })

  it('the store has every epoch, byte for byte, from the incrementals of an OSD', () => {
    restore(join([{ ...osdmapSourceOf(end, 'osd.0'), full: () => undefined }]))
    assert.deepEqual(epochsIn(store()), epochsIn(end))
    assert.doesNotMatch(health(), /MON_OSDMAP/)
  })

  it('a vault has every epoch that the monitors had, in two full maps and the incrementals', () => {
    const essence = new Replica()
    for (const entry of end.after(undefined)) essence.applyOps([put(...entry)])
    const trim = [
      erase('osdmap', '1'),
      erase('osdmap', 'full_1'),
      put('osdmap', 'full_2', expectDefined(end.get('osdmap', 'full_2'), 'map')),
    ]
    essence.applyOps([...trim, putU64('osdmap', 'first_committed', 2n)])
    assert.equal([...essence.store.keys('osdmap', 'full_')].length, 2)
    const history = buildOsdmapHistory([osdmapSourceOf(essence.store, 'the vault')])
    assert.ok(history.isWhole)
    restore(history)
    assert.deepEqual(epochsIn(store()), epochsIn(end.apply(transactionOf(trim))))
  })

  it('a long history is pruned, and the monitor rebuilds each of its maps', () => {
    for (let round = 0; round < 270; round++)
      for (const prefix of ['osd set', 'osd unset']) ok(prefix, { key: 'noout' })
    const [long, last] = [store(), map().epoch]
    const vault = {
      ...osdmapSourceOf(long, 'the vault'),
      starts: [1],
      full: (epoch: number) => (epoch === 1 ? long.get('osdmap', 'full_1') : undefined),
    }
    const checked = buildOsdmapHistory([vault])
    let reads = 0
    const incremental = (epoch: number) => ((reads += 1), vault.incremental(epoch))
    const history = buildOsdmapHistory([{ ...vault, incremental, checked }])
    assert.deepEqual([history.newest.epoch, reads], [last, 1])
    restore(history)
    assert.deepEqual(pinnedEpochs(store()), [1n, 11n, 21n, 31n, 41n])
    assert.equal([...store().keys('osdmap', 'full_')].length, [...long.keys('osdmap', 'full_')].length - 36)
    for (let epoch = 1; epoch <= last; epoch++)
      assert.deepEqual(fullMapBytes(store(), epoch), long.get('osdmap', `full_${epoch}`), `epoch ${epoch}`)
  })

  it('an OSD from before a gap gets no maps and stays down until it is released (GapIgnored)', () => {
    restore(join([onlyNewest()]))
    const client = boot(1)
    client.send({
      _tag: 'MMonSubscribe',
      what: new Map([['osdmap', { start: 2n, onetime: true }]]),
      hostname: '',
    })
    quorum.wait(1000)
    assert.deepEqual([osdIsUp(map(), 1), client.received.length], [false, 0])
    assert.match(health(), /MON_OSDMAP_GAP.*\n +osd\.1\n/)
    ok('config-key rm', { key: 'monclave/held/osd.1' })
    boot(1)
    assert.ok(osdIsUp(map(), 1))
  })

  it('a gap persists across a further restore, until an OSD with the older maps fills it', () => {
    restore(join([onlyNewest()]))
    assert.deepEqual(heldBackOsds(join([], false, store())), [1])
    const history = join([osdmapSourceOf(end, 'osd.0')], false, store())
    assert.deepEqual([history.first, heldBackOsds(history)], [1, []])
  })

  it('no osdmap is committed until every OSD has reported, across restarts (NoWait, OneConfirms)', () => {
    restore(join([]), { awaited: [0, 1] })
    const { epoch } = map()
    assert.equal(setFlag(), EBUSY)
    boot(1)
    restart()
    assert.deepEqual([setFlag(), map().epoch], [EBUSY, epoch])
    assert.match(health(), /MON_OSDMAP_UNCONFIRMED.*\n +osd\.0\n/)
    boot(0)
    assert.ok((map().osds[0]?.info.upFrom ?? 0) > epoch)
    assert.doesNotMatch(health(), /MON_OSDMAP/)
  })

  it('an OSD with a newer map does not confirm the restored osdmap', () => {
    restore(join([]), { awaited: [0] })
    boot(0, map().epoch + 1)
    restart()
    assert.equal(setFlag(), EBUSY)
  })

  for (const [prefix, fields] of Object.entries({
    'config-key rm': { key: 'monclave/unconfirmed' },
    'config set': { who: 'mon', name: 'monclave_accept_older_osdmap', value: '0,1' },
  }))
    it(`the operator can end the wait with ${prefix}`, () => {
      restore(join([]), { awaited: [0, 1] })
      ok(prefix, fields)
      quorum.wait(TICKS_MS)
      assert.equal(setFlag(), 0)
      assert.doesNotMatch(ok('config-key ls'), /unconfirmed/)
    })

  it('an OSD’s maps confirm only that OSD, and a cluster in service waits only for running OSDs (HalfSpeaksForAll)', () => {
    const read = [{ ...osdmapSourceOf(end, 'osd.0'), osd: 0 }]
    const guards = (history: History, listening?: ReadonlySet<number>) => {
      const { awaited, absent } = classifyOsds(backup, history, read, listening)
      return [awaited, [...absent]]
    }
    assert.deepEqual(guards(join(read)), [[1], []])
    assert.deepEqual(guards(join(read), new Set([0, 1])), [[1], []])
    assert.deepEqual(guards(join(read), new Set([0])), [[], [[1, map().epoch]]])
    assert.deepEqual(guards(join([]), new Set([1])), [[0, 1], []])
  })

  it('an override lets no OSD of the abandoned timeline boot, although the epochs are equal (OverrideForgets)', () => {
    const abandoned = map().epoch
    restore(join([]), { awaited: [0, 1] })
    const fork = map().epoch
    ok('config-key rm', { key: 'monclave/unconfirmed' })
    ok('osd down', { ids: ['0', '1'] })
    createPools('x', 'y')
    assert.equal(map().epoch, abandoned)
    const client = boot(0, abandoned)
    client.send({
      _tag: 'MMonSubscribe',
      what: new Map([['osdmap', { start: 2n, onetime: false }]]),
      hostname: '',
    })
    boot(1, fork)
    assert.deepEqual([osdIsUp(map(), 0), client.received.length, osdIsUp(map(), 1)], [false, 0, true])
    assert.match(health(), /MON_OSDMAP_FORKED.*\n +osd\.0\n/)
    assert.deepEqual([...classifyOsds(store(), join([], false, store()), [], undefined).absent], [[0, fork]])
    ok('config-key rm', { key: 'monclave/absent/osd.0' })
    boot(0, abandoned)
    assert.ok(osdIsUp(map(), 0))
  })

  it('an absent OSD is forgotten when it is purged', () => {
    restore(join([osdmapSourceOf(end, 'osd.0')]), { absent: new Map([[1, map().epoch]]) })
    assert.match(health(), /MON_OSDMAP_FORKED/)
    ok('osd rm', { ids: ['1'] })
    quorum.wait(TICKS_MS)
    assert.doesNotMatch(health(), /MON_OSDMAP/)
  })

  for (const [prefix, fields] of [
    ['osd rm', { ids: ['1'] }],
    ['osd purge-actual', { id: 1, yes_i_really_mean_it: true }],
    ['osd destroy-actual', { id: 1, yes_i_really_mean_it: true }],
  ] as const)
    it(`an OSD that reuses the id of an absent one right after ${prefix} is not mistaken for it`, () => {
      restore(join([osdmapSourceOf(end, 'osd.0')]), { absent: new Map([[1, map().epoch]]), held: [1] })
      assert.match(health(), /MON_OSDMAP_FORKED.*MON_OSDMAP_GAP/s)
      ok(prefix, fields)
      ok('osd new', { uuid: '00000000-0000-4000-8000-000000000001', id: 1 })
      quorum.wait(TICKS_MS)
      assert.doesNotMatch(health(), /MON_OSDMAP/)
    })

  it('equal epochs of two timelines are distinguished', () => {
    restore(join([]))
    createPools('x', 'y', 'z')
    const osd = osdmapSourceOf(end, 'osd.0')
    assert.equal(map().epoch, osd.last)
    assert.throws(() => join([osd], false, store()), /the backup and osd\.0 have different osdmaps/)
    assert.throws(
      () => join([osd, osdmapSourceOf(store(), 'osd.1')], true),
      /osd\.0 and osd\.1 have different osdmaps/,
    )
    assert.deepEqual([...join([osd], true, store()).newest.poolNames.values()], ['meta', 'data'])
  })

  it('global ids differ from those of an earlier restore that has left no store', () => {
    const [first = 0n, second = 0n] = [1, 2].map(() => {
      restore(join([]))
      return readStoreContents(store()).maxGlobalId
    })
    assert.ok(second >= first + BigInt(TICKS_MS))
  })

  it('no field of a newer release is lost, because a store that has one is refused', () => {
    const key = backup.u64('mgr', 'last_committed').toString()
    const longer = Buffer.concat([backup.get('mgr', key)!, Buffer.alloc(1)])
    longer.writeUInt32LE(longer.length - 6, 2)
    const newer = backup.apply(transactionOf([put('mgr', key, longer)]))
    const contents = readStoreContents(backup)
    const of21 = { ...contents, monmap: { ...contents.monmap, minMonRelease: 21 } }
    checkRewritable(backup, of21)
    assert.throws(() => checkRewritable(newer, of21), /the mgrmap of this cluster of release 21 has fields/)
  })

  it('the commands for a file system that the fsmap lacks can be copied to a shell', () => {
    ok('fs new', { fs_name: 'home', metadata: 'meta', data: 'data' })
    const poolNames = new Map([...map().poolNames].map(([id, name]) => [id, `my ${name}`]))
    assert.match(
      reconcileFsMap(
        expectDefined(readStoreContents(backup).fsMap, 'fsmap'),
        { ...map(), poolNames },
        [],
        [],
      ).notes.join(),
      /ceph fs new home 'my meta' 'my data' --force --recover/,
    )
  })

  it('the fsmap follows the pools and the ranks of running MDSs', () => {
    const fsMapOf = (view: StoreView) => expectDefined(readStoreContents(view).fsMap, 'fsmap')
    ok('fs new', { fs_name: 'home', metadata: 'meta', data: 'data' })
    assert.match(
      reconcileFsMap(fsMapOf(backup), map(), [], []).notes.join(),
      /ceph fs new home meta data --force --recover/,
    )
    const home = fsMapOf(store())
    assert.equal(reconcileFsMap(home, readStoreContents(backup).osdmap, [], []).map.filesystems.size, 0)
    const given = reconcileFsMap(home, map(), [], ['home=2'])
    for (const mended of [
      reconcileFsMap(home, map(), [{ gid: 7n, whoami: 1 }], []),
      given,
      reconcileFsMap(home, map(), [], [], [{ ...given.map, epoch: home.epoch + 1 }]),
    ])
      assert.deepEqual(
        [...mended.map.filesystems.values()].map(({ mdsMap }) => [mdsMap.maxMds, [...mdsMap.failed]]),
        [[2, [0, 1]]],
      )
    assert.throws(() => reconcileFsMap(home, map(), [], ['other=2']), /--ranks other=2: expected NAME=COUNT/)
  })
})
