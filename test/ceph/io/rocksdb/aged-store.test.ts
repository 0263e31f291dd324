/**
 * Two running monitors age their stores through an outage, with all sizes divided by MONCLAVE_STORE_SCALE; with 1, the stores reach 2 GB.
 * After each step, the tools of each release of Ceph read a copy. MONCLAVE_SEED repeats the commands and faults of a run.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { crc32c } from '#ceph/codec/crc32c.ts'
import { splitKey } from '#ceph/store/key.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { type Client, connect, unwrapTask } from '#toolkit/library/client.ts'
import { pollUntil } from '#toolkit/library/quorum.ts'
import { Random } from '#tools/harness/random.ts'
import { type CephPrograms, type CephRelease, cephReleases } from '#tools/harness/real/ceph-release.ts'
import { makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { right } from '#tools/harness/store/right.ts'
import { skipAfterFailure } from '#test/ceph/support/first-failure.ts'
import { MonProcesses } from '#test/ceph/support/mon-process.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const SCALE = Number(process.env['MONCLAVE_STORE_SCALE'] ?? 64)
const SEED = Number(process.env['MONCLAVE_SEED'] ?? 1)
const scaled = (bytes: number): number => Math.floor(bytes / SCALE)
const WAIT_MS = 300_000
const EPOCHS_PER_STEP = 60
const KEYS = 200
const SETTINGS = [
  ...['paxos propose interval = 0.001', 'paxos min wait = 0.001', 'monclave limit epochs = false'],
  ...['mon tick interval = 1', 'paxos min = 10', 'paxos trim min = 10', 'paxos service trim min = 5'],
  ...['mon min osdmap epochs = 10', 'mon max log epochs = 50', 'mon osdmap full prune min = 50'],
  ...['mon osdmap full prune txsize = 300', 'mon config key max entry size = 1048576', 'mon lease = 60'],
  ...['mon cluster log to file = false', 'mon backup interval = 0'],
]

const scaledMonitor: CephPrograms = (_program, args) => [
  process.execPath,
  [join(import.meta.dirname, 'scaled-monitor.ts'), `${SCALE}`, ...args],
]

const filesOf = (store: string, pattern: RegExp): readonly string[] =>
  fs.readdirSync(store).flatMap((name) => (pattern.test(name) ? [join(store, name)] : []))

/** Reads a store without changing it. Each entry is a line of `ceph-kvstore-tool list-crc`. Source: ceph src/tools/kvstore_tool.cc traverse. */
const readCopy = async (store: string) => {
  const kv = await right(openKv(store, { create: false, readOnly: true }))
  const entries: string[] = []
  let contentBytes = 0
  for (const { key, value } of kv.disk.entries('')) {
    const bytes = value()
    entries.push([...splitKey(key), crc32c(crc32c(0, Buffer.from(splitKey(key).join(''))), bytes)].join('\t'))
    contentBytes += key.length + bytes.length
  }
  await right(kv.close)
  const fileBytes = filesOf(store, /\.(?:sst|log)$/).reduce((sum, file) => sum + fs.statSync(file).size, 0)
  return { entries, contentBytes, fileBytes }
}

/** The number of levels with files, apart from level 0. */
const levelsOf = async (store: string): Promise<number> => {
  const library = await unwrapTask(rocksdbLibrary)
  const options = library.optionsCreate()
  const db = library.openReadOnly(options, store, 0, [null]) ?? assert.fail(`${store} does not open`)
  const files = [1, 2, 3, 4, 5, 6].map((level) => library.property(db, `rocksdb.num-files-at-level${level}`))
  library.close(db)
  library.optionsDestroy(options)
  return files.filter((count) => count !== '0').length
}

const readWithCeph = ({ programs }: CephRelease, store: string): readonly string[] =>
  execFileSync(...programs('ceph-kvstore-tool', ['rocksdb', store, 'list-crc']), { maxBuffer: Infinity })
    .toString()
    .trimEnd()
    .split('\n')
    .map(decodeURIComponent)

describe(`a store that ages under a running monitor (seed ${SEED})`, function () {
  this.timeout(3_600_000)
  skipAfterFailure(this)
  const random = new Random(SEED)
  /** The size of each config-key. */
  const keys = new Map<string, number>()
  let releases: readonly CephRelease[]
  let cluster: QuorumCluster
  let monitors: MonProcesses
  let steps = 0
  const at = (name: string): string => join(cluster.directory, name)

  const stderrOf = (name: string): string => fs.readFileSync(at(`mon.${name}.stderr`), 'utf8')

  const withClient = async <A>(work: (client: Client) => Promise<A>): Promise<A> => {
    const isDecided = async (): Promise<boolean> => monitors.deaths.length > 0 || monitors.isComplete()
    assert.ok(await pollUntil(isDecided, WAIT_MS), 'no quorum')
    assert.deepEqual(monitors.deaths, [], cluster.names.map(stderrOf).join(''))
    const client = await connect({ conf: cluster.conf, timeoutMs: WAIT_MS / 5 })
    return work(client).finally(() => client.close())
  }
  const setOption = (name: string, value: boolean): Promise<unknown> =>
    withClient((client) => client.commandBytes('config set', { who: 'mon', name, value: `${value}` }))

  /** Commits log lines, changes of config-keys, and `epochs` osdmaps. */
  const work = (epochs: number): Promise<void> =>
    withClient(async (client) => {
      for (let i = 0; i < EPOCHS_PER_STEP; i++) {
        const [key, bytes] = [`aged/${random.below(KEYS)}`, random.below(scaled(1_000_000))]
        const isSet = random.chance(epochs > 0 ? 0.8 : 0.2)
        await Promise.all([
          i < epochs && client.commandBytes(i % 2 === 0 ? 'osd set' : 'osd unset', { key: 'noscrub' }),
          client.commandBytes('log', { logtext: ['x'.repeat(random.below(scaled(100_000)))] }),
          isSet
            ? client.commandBytes('config-key set', { key }, Buffer.alloc(bytes + 1, i))
            : client.commandBytes('config-key rm', { key }),
        ])
        if (isSet) keys.set(key, bytes + 1)
        else keys.delete(key)
      }
    })

  const copyStore = async (name: string): Promise<string> => {
    fs.rmSync(at('copy'), { recursive: true, force: true })
    const store = join(cluster.dataDirectory(name), 'store.db')
    await monitors.whilePaused(name, () => fs.cpSync(store, at('copy'), { recursive: true }))
    return at('copy')
  }

  const compareWithCeph = async (name: string): Promise<void> => {
    const copy = await copyStore(name)
    const { entries } = await readCopy(copy)
    for (const release of releases) {
      const what = `Ceph ${release.version} on mon.${name} after step ${steps}`
      fs.cpSync(copy, at('opened'), { recursive: true })
      const differences = new Set(readWithCeph(release, at('opened'))).symmetricDifference(new Set(entries))
      assert.deepEqual([...differences].slice(0, 10), [], what)
      // The tool has turned the log into a table. A table names its block of range deletions only if it has one.
      const hasRange = (file: string): boolean => fs.readFileSync(file).includes('rocksdb.range_del')
      assert.deepEqual(filesOf(at('opened'), /\.sst$/).filter(hasRange), [], `range deletions: ${what}`)
      fs.rmSync(at('opened'), { recursive: true })
    }
  }

  /** After its work, each step kills one monitor or both. Every fourth makes mon.b sync its whole store. */
  const age = async (count: number, epochs: number): Promise<void> => {
    for (const last = steps + count; steps < last; steps++) {
      await work(epochs)
      await compareWithCeph(steps % 2 === 0 ? 'b' : 'a')
      const isSync = steps % 4 === 3
      const killed = isSync ? ['b'] : random.pick([['a'], ['b'], ['a', 'b']])
      await monitors.kill(killed)
      const options = isSync ? ['--force-sync', '--yes-i-really-mean-it'] : []
      for (const name of killed) monitors.start(name, undefined, options)
    }
  }

  /** Waits until each store has at most `contentBytes` of content, and files of at most twice its content plus 100 MB. */
  const untilWithinBound = async (contentBytes: number): Promise<void> => {
    for (const name of cluster.names)
      for (let round = 0; ; round++) {
        await work(0)
        const { entries: _, ...sizes } = await readCopy(await copyStore(name))
        const bound = 2 * sizes.contentBytes + scaled(100e6)
        if (sizes.contentBytes <= scaled(contentBytes) && sizes.fileBytes <= bound) break
        assert.ok(round < 100, `mon.${name}: ${JSON.stringify(sizes)}`)
      }
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    releases = cephReleases()
    cluster = makeQuorum(firstPort(import.meta.filename), ['ours', 'ours'], SETTINGS)
    monitors = new MonProcesses(cluster)
    const small = cluster.dataDirectory('b')
    fs.renameSync(small, at('made'))
    fs.mkdirSync(small)
    if (spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${scaled(8e9)}`, 'tmpfs', small]).status !== 0) {
      console.log('    a small disk cannot be made here, which needs root')
      this.skip()
    }
    fs.cpSync(at('made'), small, { recursive: true })
    for (const name of cluster.names) cluster.replace(name, scaledMonitor)
    for (const name of cluster.names) monitors.start(name)
    await setOption('mon_debug_block_osdmap_trim', true)
    await setOption('mon_osdmap_full_prune_enabled', false)
    // These profiles give each osdmap the size that it has with thousands of OSDs.
    const profile = ['k=2', 'm=1', `note=${'x'.repeat(scaled(500_000))}`]
    await withClient(async (client) => {
      for (const name of 'abcdefgh')
        await client.commandBytes('osd erasure-code-profile set', { name, profile })
    })
  })

  after(async () => {
    if (!haveCeph()) return
    await monitors.kill(cluster.names)
    spawnSync('umount', ['--lazy', cluster.dataDirectory('b')])
    cluster.stop()
  })

  it('grows to several levels while no osdmap is trimmed', async () => {
    await age(8, EPOCHS_PER_STEP)
    await untilWithinBound(Infinity)
    const copy = await copyStore('b')
    assert.ok((await readCopy(copy)).contentBytes > scaled(1.9e9))
    assert.ok((await levelsOf(copy)) >= 2)
  })

  it('is synced and pruned on a disk that is three quarters full, and shrinks', async () => {
    const small = cluster.dataDirectory('b')
    await monitors.whilePaused('b', () => {
      const { blocks, bavail, bsize } = fs.statfsSync(small)
      execFileSync('mount', ['-o', `remount,size=${Math.ceil(((blocks - bavail) * 4) / 3) * bsize}`, small])
    })
    await age(4, 0)
    await setOption('mon_osdmap_full_prune_enabled', true)
    await age(2, 0)
    await untilWithinBound(700e6)
  })

  it('shrinks again when the osdmaps are trimmed', async () => {
    await setOption('mon_debug_block_osdmap_trim', false)
    await age(2, EPOCHS_PER_STEP)
    await untilWithinBound(300e6)
  })

  it("serves Ceph's monitors", async () => {
    const dump = (client: Client): Promise<Buffer> => client.commandBytes('osd getmap', {})
    const osdmap = await withClient(dump)
    await monitors.kill(cluster.names)
    // Ceph's monitor reserves its logs at their full size.
    execFileSync('mount', ['-o', 'remount,size=8g', cluster.dataDirectory('b')])
    for (const name of cluster.names) monitors.start(name, 'real')
    await withClient(async (client) => {
      assert.deepEqual(await dump(client), osdmap)
      for (const [key, bytes] of keys)
        assert.equal((await client.commandBytes('config-key get', { key })).length, bytes)
      await client.commandBytes('config-key set', { key: 'written by', val: 'ceph-mon' })
    })
  })
})
