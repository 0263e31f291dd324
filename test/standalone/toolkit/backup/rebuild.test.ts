/** `monclave rebuild` on exports of simulated OSDs, with each harm that a rebuild can do silently. test/privileged/backup/ has real OSDs. */
import assert from 'node:assert/strict'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateKey, printCryptoKey } from '#ceph/auth/crypto-key.ts'
import { capsText } from '#ceph/auth/entity-auth.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { printPgKey } from '#ceph/codec/type/pg-key.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { Options } from '#ceph/config/options.ts'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { purgedRangeOf } from '#service/osdmap/pool/snap-key.ts'
import { updateFromPaxos } from '#service/osdmap/refresh.ts'
import { INITIAL_OSDMAP_STATE } from '#service/osdmap/state.ts'
import { readStoreContents } from '#toolkit/backup/contents.ts'
import { exportBytes, type OsdContents, secondRankPgs } from '#toolkit/backup/osd/contents.ts'
import { createCommandContext, examineCluster } from '#toolkit/backup/preflight.ts'
import { rebuild, type RebuildOptions } from '#toolkit/backup/rebuild/rebuild.ts'
import { seedMonMap } from '#toolkit/backup/rebuild/seed.ts'
import { inScope } from '#toolkit/backup/scope.ts'
import { hasMonclaveLed } from '#toolkit/backup/timeline.ts'
import { emptyIncremental } from '#ceph/map/osd-map/incremental.ts'
import { incrementalBytes } from '#ceph/map/osd-map/incremental-codec.ts'
import { monInfo } from '#ceph/map/mon-map/edit.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const keyText = (seed: number, type: number = CRYPTO_TYPE.aes): string =>
  printCryptoKey(generateKey(Buffer.alloc(32, seed), 'a key', UTIME_ZERO, type))

describe('a rebuild from the OSDs', () => {
  let quorum: SimulatedQuorum
  let directory: string
  let said: string[]
  const at = (name: string): string => join(directory, name)
  const services = () => quorum.mon(0).state.services
  const ok = (prefix: string, fields: object = {}): void => {
    const { code, text } = quorum.ask(0, { prefix, ...fields })
    assert.equal(code, 0, text)
  }
  const createPools = (...pools: readonly string[]): void =>
    pools.forEach((pool) => ok('osd pool create', { pool, pg_num: 2 }))

  const startCluster = (): void => {
    quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    for (const osd of [0, 1]) {
      ok('osd create')
      quorum.client(0, peerOf(osd)).send({ ...bootOf(osd), version: BigInt(services().osdmap.map.epoch) })
      quorum.wait(2000)
    }
  }

  /** An OSD that has the present osdmaps from `first` on. */
  const osdNow = (osd: number, changes: Partial<OsdContents> = {}, first = 1): OsdContents => {
    const { map } = services().osdmap
    const entries = [...quorum.mon(0).state.store.range('osdmap')]
    return {
      ...{
        osd,
        uuid: osdOf(map, osd).uuid,
        fsid: map.fsid,
        isEncrypted: false,
        hasAllOsdmaps: true,
        pgs: [],
      },
      keyring: `[osd.${osd}]\nkey = ${keyText(osd)}\n`,
      osdmaps: new Map(entries.filter(([key]) => Number(key.replace('full_', '')) >= first)),
      secondRanks: new Map([...secondRankPgs(map).values()].map((pg) => [printPgKey(pg), false])),
      ...changes,
    }
  }
  const file = (name: string, content: string | Buffer): string => {
    fs.writeFileSync(at(name), content)
    return at(name)
  }
  const run = (osds: readonly OsdContents[], more: Partial<RebuildOptions> = {}): Promise<string> => {
    const osd = osds.map((one, host) => file(`${host}.osds`, exportBytes([one])))
    return rebuild({ id: 'a', conf: at('ceph.conf'), osd, yes: true, ...more }, (text) => said.push(text))
  }
  const rebuilt = async (
    osds = [osdNow(0), osdNow(1)],
    more: Partial<RebuildOptions> = {},
  ): Promise<StoreView> => {
    await run(osds, more)
    return inScope(async ({ open }) => {
      const entries = StoreView.over((await open(at('mon/store.db'))).disk).after(undefined)
      return StoreView.empty.apply(transactionOf([...entries].map((entry) => put(...entry))))
    })
  }
  const refuses = async (
    why: RegExp,
    osds: readonly OsdContents[],
    more: Partial<RebuildOptions> = {},
  ): Promise<void> => {
    await assert.rejects(run(osds, more), why)
    assert.equal(fs.existsSync(at('mon')), false)
  }

  beforeEach(() => {
    said = []
    directory = fs.mkdtempSync(join(tmpdir(), 'rebuild-'))
    // No monitor listens on this port.
    file('ceph.conf', `[global]\nmon_host = v2:127.0.0.1:1\nmon_data = ${at('mon')}\n`)
    startCluster()
  })
  afterEach(() => fs.rmSync(directory, { recursive: true }))

  it('says first what is lost, and writes nothing without --yes', async () => {
    assert.match(
      await run([osdNow(0, { isEncrypted: true }), osdNow(1)], { yes: false }),
      /^Nothing has been changed/,
    )
    assert.match(
      said.join('\n'),
      /^lost +all settings.*\nlost +the keys of encrypted OSDs \(osd\.0\): DO NOT close/,
    )
    assert.deepEqual(fs.readdirSync(directory).sort(), ['0.osds', '1.osds', 'ceph.conf'])
  })

  it('never replaces a store, and names a damaged export', async () => {
    const cut = file('cut.osds', exportBytes([osdNow(0)]).subarray(0, -1))
    await refuses(/cut.osds is damaged/, [], { osd: [cut] })
    assert.equal(hasMonclaveLed(await rebuilt()), false)
    await assert.rejects(run([osdNow(0), osdNow(1)]), /has a store, which a rebuild never replaces/)
  })

  it('uses no global id again, also not those of an earlier rebuild', async () => {
    const first = readStoreContents(await rebuilt()).maxGlobalId
    fs.rmSync(at('mon'), { recursive: true })
    const second = readStoreContents(await rebuilt()).maxGlobalId
    assert.ok(services().auth.maxGlobalId + 10n ** 12n < first && first < second, `${first}, ${second}`)
  })

  it('refuses an OSD that is up and was not read, or only with the disk that it had before', async () => {
    await refuses(/osd\.1: up in osdmap \d+, but not read/, [osdNow(0)])
    await refuses(/osd\.1: up in osdmap/, [osdNow(0), osdNow(1, { uuid: 'another' })])
    await refuses(/--lost-osd 7: the newest osdmap has no such OSD/, [osdNow(0)], { lostOsd: ['7'] })
    await rebuilt([osdNow(0)], { lostOsd: ['osd.1'] })
  })

  it('shares with restore and recover that a replaced disk does not count for its OSD', async () => {
    const { store } = quorum.mon(0).state
    const osd = [file('both.osds', exportBytes([osdNow(0), osdNow(1, { uuid: 'another' })]))]
    const examine = (program: 'ceph-mon' | 'monclave') =>
      inScope((scope) => {
        const request = { id: 'a', conf: at('ceph.conf'), osd, for: program, acceptLoss: false, yes: false }
        const contents = readStoreContents(store)
        // Without addresses, no running OSD is asked.
        const origin = {
          name: 'a backup',
          store,
          contents: { ...contents, osdmap: { ...contents.osdmap, osds: [] } },
        }
        return examineCluster(
          createCommandContext(request, scope, () => undefined),
          origin,
        )
      })
    await assert.rejects(examine('ceph-mon'), /osd\.1: up in osdmap/)
    assert.deepEqual((await examine('monclave')).awaited, [1])
  })

  it('takes the newest osdmap of any OSD, and refuses two histories', async () => {
    const behind = osdNow(0)
    createPools('newer')
    const ahead = osdNow(1)
    startCluster()
    createPools('other')
    await refuses(/osd\.0 of .* and osd\.1 of .* have different osdmaps of epoch/, [osdNow(0), ahead])
    assert.deepEqual(
      [...readStoreContents(await rebuilt([behind, ahead])).osdmap.poolNames.values()],
      ['newer'],
    )
  })

  it('begins at the oldest osdmap after a trim, but refuses a gap that an OSD would skip', async () => {
    const longDown = osdNow(1)
    ok('osd down', { ids: ['1'] })
    createPools('a', 'b', 'c')
    const first = services().osdmap.map.epoch - 1
    const lost = { pgs: ['1.0', '1.1', '2.0', '2.1', '3.0', '3.1'] }
    await refuses(/osd\.1: would serve old data/, [
      osdNow(0, { ...lost, hasAllOsdmaps: false }, first),
      longDown,
    ])
    const store = await rebuilt([osdNow(0, lost, first), longDown])
    assert.equal(store.u64('osdmap', 'first_committed'), BigInt(first))
    assert.ok(store.has('osdmap', `full_${first}`))
  })

  it('records the snapshots that were purged, for OSDs that have missed that', async () => {
    createPools('images')
    ok('osd set', { key: 'noout' })
    const { fsid, epoch, modified } = services().osdmap.map
    const purge = {
      ...emptyIncremental(fsid, epoch, modified),
      newPurgedSnaps: new Map([[1n, [[4n, 2n] as const]]]),
    }
    const osdmaps = new Map(osdNow(0).osdmaps).set(String(epoch), incrementalBytes(purge, 0))
    const store = await rebuilt([osdNow(0, { osdmaps })], { lostOsd: ['1'] })
    assert.deepEqual(purgedRangeOf(store, 1n, 5n), { begin: 4n, end: 6n, epoch })
  })

  it('lets the OSDs create the new PGs that none of them has, and no others', async () => {
    createPools('new')
    ok('osd down', { ids: ['1'] })
    await refuses(/the PGs 1\.1 were being created, and may exist on osd\.1/, [osdNow(0, { pgs: ['1.0'] })])
    const store = await rebuilt([osdNow(0, { pgs: ['1.0'] }), osdNow(1)])
    assert.deepEqual(
      [...updateFromPaxos({ store }, INITIAL_OSDMAP_STATE).creatingPgs.pgs.keys()].map(printPgKey),
      ['1.1'],
    )
  })

  it('gives daemons the caps of their type, and clients only their own', async () => {
    const keyring = [
      file('a', `\ufeff[mgr.x]\r\nkey = ${keyText(5)}\r\n[client.rgw]\r\nkey = ${keyText(6)}\r\n`),
      file('b', `[client.app]\nkey = ${keyText(7)}\ncaps mon = "allow r"\n`),
    ]
    const changed = file('c', `[mgr.x]\nkey = ${keyText(8)}\n`)
    await refuses(/\/a and .*\/c have different keys of mgr\.x/, [osdNow(0), osdNow(1)], {
      keyring: [...keyring, changed],
    })
    const { secrets } = readStoreContents(await rebuilt(undefined, { keyring })).keys
    const caps = Object.fromEntries(
      [...secrets.values()].map(({ name, auth }) => [
        printEntityName(name),
        [...auth.caps.values()].map(capsText).sort(),
      ]),
    )
    assert.deepEqual(
      [caps['osd.1'], caps['mgr.x'], caps['client.app'], caps['client.rgw']],
      [
        ['allow *', 'allow profile osd', 'allow profile osd'],
        ['allow *', 'allow *', 'allow profile mgr'],
        ['allow r'],
        [],
      ],
    )
    assert.match(said.join('\n'), /no caps +client\.rgw: [^]*client\.admin gets a new key/)
  })

  it('admits the keys of both types, and requires no newer monitor for the older type', async () => {
    assert.equal(readStoreContents(await rebuilt()).monmap.ciphers, undefined)
    fs.rmSync(at('mon'), { recursive: true })
    const keyring = [file('a', `[mgr.x]\nkey = ${keyText(5, CRYPTO_TYPE.aes256k)}\n`)]
    const { ciphers } = readStoreContents(await rebuilt(undefined, { keyring })).monmap
    assert.deepEqual(ciphers?.allowed, new Set([CRYPTO_TYPE.aes, CRYPTO_TYPE.aes256k]))
  })

  it('refuses stretch mode', () => {
    const { map } = services().osdmap
    const stretched = { ...map, stretchMode: { ...map.stretchMode, enabled: true } }
    const options = Options.of({ cluster: 'ceph', type: 'mon', id: 'a', host: '', pid: 0, home: '' })
    assert.throws(
      () => seedMonMap(stretched, monInfo('a', []), new Map(), options, () => undefined),
      /in stretch mode/,
    )
  })

  describe('with file systems', () => {
    const fsMapOf = (store: StoreView) => readStoreContents(store).fsMap ?? assert.fail('no fsmap')

    beforeEach(() => {
      createPools('meta', 'extra', 'data')
      ok('fs new', { fs_name: 'home', metadata: 'meta', data: 'data' })
    })

    it('lets each rank replay its journal, at an epoch that no MDS has had', async () => {
      const { epoch, filesystems } = fsMapOf(
        await rebuilt(undefined, { ranks: ['home=2'], fscid: ['home=7'] }),
      )
      const {
        in: ranks,
        failed,
        metadataPool,
        dataPools,
        epoch: ownEpoch,
      } = filesystems.get(7)?.mdsMap ?? assert.fail('no fscid 7')
      assert.deepEqual([[...ranks], [...failed], metadataPool, dataPools], [[0, 1], [0, 1], 1n, [3n]])
      assert.ok(ownEpoch === epoch && epoch > 1_000_000)
    })

    it('takes one rank only if the OSDs show that there was no second', async () => {
      const hadTwo = new Map([...osdNow(0).secondRanks.keys()].map((pg) => [pg, true]))
      await refuses(/home has had several ranks. Add --ranks/, [
        osdNow(0),
        osdNow(1, { secondRanks: hadTwo }),
      ])
      await refuses(
        /home may have had several ranks/,
        [0, 1].map((osd) => osdNow(osd, { secondRanks: new Map() })),
      )
      await refuses(/--ranks hom=2: write NAME=COUNT.*\(home\)/, [osdNow(0), osdNow(1)], { ranks: ['hom=2'] })
      assert.equal(fsMapOf(await rebuilt()).filesystems.get(1)?.mdsMap.in.size, 1)
    })

    it('does not guess the first of two data pools', async () => {
      ok('fs add_data_pool', { fs_name: 'home', pool: 'extra' })
      await refuses(/first data pool \(extra, data\). Add --pools/, [osdNow(0), osdNow(1)])
      await refuses(/--pools home=data,meta: write/, [osdNow(0), osdNow(1)], { pools: ['home=data,meta'] })
      const { filesystems } = fsMapOf(await rebuilt(undefined, { pools: ['home=meta,data'] }))
      assert.deepEqual(filesystems.get(1)?.mdsMap.dataPools, [3n, 2n])
    })
  })
})
