/**
 * Tests `monclave restore` in situations that deviate slightly from the documented procedure, with the backup and the vault of an earlier
 * release.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { readManifest, sha256Of } from '#daemon/backup/manifest.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { MONCLAVE, monclave } from '#test/ceph/support/disaster-tools.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { OLD_FSID, OLD_PORT, unpackOld } from '#test/standalone/toolkit/backup/fixture.ts'
import { readStoreContents } from '#toolkit/backup/contents.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { inScope } from '#toolkit/backup/scope.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { right } from '#tools/harness/store/right.ts'
import { haveNamespaces } from '../namespaces.ts'

const PORT = firstPort(import.meta.filename)
const OTHER = '11111111-2222-4333-8444-555555555555'

const filesOf = (path: string): readonly string[] =>
  fs.readdirSync(path, { recursive: true, encoding: 'utf8' }).sort()

/** The system calls of a command, as `sync PATH` and `rename FROM TO`; writes as strace prints them. */
const syncsOf = (log: string, command: readonly string[]): readonly string[] => {
  execFileSync('strace', [
    '-fy',
    '--seccomp-bpf',
    '-o',
    log,
    '-e',
    'trace=/^(f(data)?sync|rename.*|writev?)$',
    ...command,
  ])
  return fs
    .readFileSync(log, 'utf8')
    .replace(/^\d+ +f\w*sync\(\d+<(.*?)>.*/gm, 'sync $1')
    .replace(/^\d+ +rename.*?"(.*?)".*?"(.*?)".*/gm, 'rename $1 $2')
    .split('\n')
}

const assertDurable = (calls: readonly string[], path: string): void => {
  const renamed = calls.findIndex((call) => call.startsWith('rename') && call.endsWith(` ${path}`))
  const from = calls[renamed]?.split(' ')[1] ?? assert.fail(`nothing was renamed to ${path}`)
  const names = ['', ...(fs.statSync(path).isDirectory() ? filesOf(path) : [])]
  assert.deepEqual(
    names.filter((name) => !calls.slice(0, renamed).includes(`sync ${join(from, name)}`)),
    [],
  )
  assert.ok(calls.includes(`sync ${dirname(path)}`, renamed))
}

describe('monclave restore', () => {
  let root: string
  let backup: string
  const at = (path: string): string => join(root, path)
  const configure = (fsid = OLD_FSID): void =>
    fs.writeFileSync(
      at('ceph.conf'),
      `[global]\nfsid = ${fsid}\nmon host = v2:127.0.0.1:${OLD_PORT} v2:127.0.0.1:${PORT}\nmon data = ${at('mon/a')}\n`,
    )
  const command = (): readonly string[] => ['restore', '--id', 'a', '-c', at('ceph.conf'), '--yes']
  const restore = (code: number, ...args: readonly string[]): string => monclave(code, ...command(), ...args)
  const vault = (): readonly string[] => [at('vault'), '--key', at('vault.key')]
  const restored = () =>
    inScope(async ({ open }) => {
      const store = StoreView.over((await open(at('mon/a/store.db'))).disk)
      const values = new Map([...store.range(KV_PREFIX)].map(([key, value]) => [key, value.toString()]))
      return { ...readStoreContents(store), values, osdmaps: [...store.keys('osdmap', 'full_')].join() }
    })
  /** Commits to the write-ahead log of a store. */
  const append = (store: string): Promise<void> =>
    inScope(async ({ open }) => {
      const kv = await open(store, { readOnly: false })
      for (const key of ['1', '2', '3'])
        await right(kv.commit(transactionOf([put(KV_PREFIX, key, Buffer.alloc(100))]), { sync: true }))
    })

  beforeEach(() => {
    ;({ root, backup } = unpackOld())
    configure()
  })
  afterEach(() => fs.rmSync(root, { recursive: true }))

  it('restores the backup of an earlier release completely', async () => {
    restore(0, at('backups'))
    const { osdmap, keys, values } = await restored()
    assert.deepEqual(
      [[...osdmap.poolNames.values()], keys.secrets.size, values.get('kept')],
      [['early'], 8, 'yes'],
    )
  })

  it('restores the vault of an earlier release with all its osdmaps, with any key of the key file, and creates the parent directory', async () => {
    monclave(0, 'vault', 'key', at('keys'))
    fs.appendFileSync(at('keys'), fs.readFileSync(at('vault.key')))
    assert.match(restore(0, at('vault'), '--key', at('keys')), /the vault lacks the osdmaps before 3/)
    const { osdmap, keys, osdmaps } = await restored()
    assert.deepEqual([[...osdmap.poolNames.values()], keys.secrets.size], [['early', 'late'], 9])
    assert.equal(osdmaps, 'full_3,full_4,full_5,full_latest')
    assert.deepEqual(fs.readdirSync(at('mon')), ['a'])
  })

  it('leaves a backup behind a symbolic link unchanged, and keeps a data directory that is a symbolic link', () => {
    for (const name of ['mon', 'disk']) fs.mkdirSync(at(name))
    fs.symlinkSync(backup, at('latest'))
    fs.symlinkSync('../disk/a', at('mon/a'))
    const before = filesOf(backup)
    restore(0, at('latest'))
    assert.deepEqual(filesOf(backup), before)
    assert.equal(fs.realpathSync(at('mon/a/store.db')), at('disk/a/store.db'))
  })

  it("replaces only the store and keyring in a mount point, which keeps cephadm's files and its own backups", async function () {
    if (!haveNamespaces()) this.skip()
    fs.mkdirSync(at('mon/a'), { recursive: true })
    const script = `mount -t tmpfs none mon/a
      cp -r backups mon/a; mkdir mon/a/store.db; echo old | tee mon/a/{keyring,unit.run,store.db/damaged}
      "$@" mon/a/backups; cp -r mon/a result`
    execFileSync('unshare', ['--mount', 'bash', '-ec', script, 'bash', MONCLAVE, ...command()], { cwd: root })
    fs.renameSync(at('result'), at('mon/a'))
    const [kept = '', ...others] = fs.readdirSync(at('mon/a')).filter((name) => /before|restoring/.test(name))
    assert.deepEqual(
      [filesOf(at(`mon/a/${kept}`)), others],
      [['keyring', 'store.db', 'store.db/damaged'], []],
    )
    assert.equal(fs.readFileSync(at('mon/a/unit.run'), 'utf8'), 'old\n')
    assert.deepEqual(fs.readFileSync(at('mon/a/keyring')), fs.readFileSync(join(backup, 'keyring')))
    assert.deepEqual(filesOf(at('mon/a/backups')), filesOf(at('backups')))
    assert.equal((await restored()).values.get('kept'), 'yes')
  })

  it('refuses a backup of another cluster, by name or in a shared directory', () => {
    configure(OTHER)
    assert.match(restore(1, backup), /belongs to cluster 146a.*the configuration has fsid 1111/)
    assert.match(restore(1, at('backups')), /has no backup of mon\.a of cluster 1111/)
  })

  it('finds the newest backup in the data directory, where the image has them written', async () => {
    assert.match(
      restore(1),
      /no backups in \/var\/backups\/ceph\/mon\/ceph-a or \S+\/mon\/a\/backups: name a backup/,
    )
    fs.cpSync(at('backups'), at('mon/a/backups'), { recursive: true })
    restore(0)
    assert.equal((await restored()).values.get('kept'), 'yes')
  })

  describe('for a monitor that is newer than the backup', () => {
    const address = `v2:127.0.0.1:${PORT}`
    const restoreF = (code: number, ...args: readonly string[]): string =>
      restore(code, at('backups'), '--id', 'f', ...args)
    const assertRestored = async (): Promise<void> => {
      const { monmap, values } = await restored()
      const lost = values.get('monclave/lost-monitors') ?? ''
      assert.deepEqual(
        [...monmap.mons.values()].map(({ name, publicAddrs }) => `${name} ${printAddrvec(publicAddrs)}`),
        [`f ${address}/0`],
      )
      assert.deepEqual(
        [values.get('kept'), lost.includes(`:${OLD_PORT}/`), lost.includes(`:${PORT}/`)],
        ['yes', true, false],
      )
    }

    it('takes its address from --public-addr, and names that flag', async () => {
      assert.match(restoreF(1), /has no mon\.f; its monitors are a\. .*--public-addr/)
      assert.match(restoreF(1, '--public-addr', 'nowhere'), /--public-addr nowhere is not an address/)
      restoreF(0, '--public-addr', address)
      await assertRestored()
    })

    it("takes its address from the empty store that Rook's pod has created", async () => {
      fs.mkdirSync(at('mon'))
      const args = [
        '-c',
        at('ceph.conf'),
        '-i',
        'f',
        '--keyring',
        join(backup, 'keyring'),
        '--public-addr',
        address,
      ]
      execFileSync('bin/ceph-mon', [...args, '--mkfs', '--log-file='])
      assert.match(restoreF(0), /^address +mon\.f is newer than the backup/m)
      await assertRestored()
    })
  })

  it('gives a monitor another address, and watches its old one', async () => {
    fs.writeFileSync(at('ceph.conf'), `[global]\nmon data = ${at('mon/a')}\n`)
    restore(0, backup, '--public-addr', `127.0.0.1:${PORT}`)
    const { monmap, values } = await restored()
    assert.equal(printAddrvec(monmap.mons.get('a')?.publicAddrs ?? []), `v2:127.0.0.1:${PORT}/0`)
    assert.ok(values.get('monclave/lost-monitors')?.includes(`:${OLD_PORT}/`))
  })

  it('refuses while the existing store is open', async () => {
    fs.cpSync(backup, at('mon/a'), { recursive: true })
    await inScope(async ({ open }) => {
      await open(at('mon/a/store.db'), { readOnly: false })
      assert.match(restore(1, backup), /a monitor runs in/)
    })
  })

  it('refuses while a monitor runs that only mon_host lists, and watches for that monitor afterwards', async () => {
    const server = createServer((socket) => socket.destroy()).listen(PORT, '127.0.0.1')
    await once(server, 'listening')
    try {
      assert.ok(restore(1, backup).includes(`does not know can be reached at 127.0.0.1 port ${PORT}`))
    } finally {
      server.close()
    }
    restore(0, backup)
    assert.ok((await restored()).values.get('monclave/lost-monitors')?.includes(`:${PORT}/`))
  })

  it('reuses no global id or fsmap epoch, and warns that the existing store is newer', async () => {
    restore(0, backup)
    const first = await restored()
    const said = restore(0, backup, '--accept-loss')
    const second = await restored()
    assert.ok(second.maxGlobalId >= first.maxGlobalId + 1_000_000n)
    assert.ok((second.fsMap?.epoch ?? 0) >= (first.fsMap?.epoch ?? Infinity) + 10_000)
    assert.match(said, /^WARNING .* of a newer timeline than the backup.*monclave recover/m)
  })

  for (const [what, name, text, reason] of [
    ['a manifest that is cut', 'backup.json', '{"mon', /backup\.json cannot be read/],
    ['an empty manifest', 'backup.json', '{}', /backup\.json does not describe a backup/],
    [
      'a keyring whose key is cut',
      'keyring',
      '[mon.]\nkey = AQBmRzpnAAAAABAAiQ0VmBNP0mrn'.padStart(77, '\n'),
      /keyring is missing or damaged/,
    ],
    ['a keyring of zeros', 'keyring', '\0'.repeat(77), /keyring is missing or damaged/],
  ] as const)
    it(`refuses ${what} in one sentence`, () => {
      fs.writeFileSync(join(backup, name), text)
      const said = restore(1, at('backups'))
      assert.match(said, reason)
      assert.equal(said.trim().split('\n').length, 1)
    })

  it('names the remedy for tables of a newer RocksDB', () => {
    const table = join(backup, filesOf(backup).find((name) => name.endsWith('.sst')) ?? '')
    const bytes = fs.readFileSync(table)
    // The footer ends with the format version and a magic number of 8 bytes.
    bytes.writeUInt32LE(99, bytes.length - 12)
    fs.writeFileSync(table, bytes)
    assert.match(restore(1, backup), /format_version:? 99.*MONCLAVE_ROCKSDB=FILE/)
  })

  it('refuses a copied data directory whose log is damaged, and dates it by its contents', async () => {
    const store = join(backup, 'store.db')
    fs.rmSync(join(backup, 'backup.json'))
    await append(store)
    const log = join(store, filesOf(store).findLast((name) => name.endsWith('.log')) ?? '')
    const bytes = fs.readFileSync(log)
    for (const damaged of [bytes.subarray(0, 200), Buffer.from(bytes).fill(1, 200, 201)]) {
      fs.writeFileSync(log, damaged)
      assert.match(restore(1, backup), /write-ahead log is damaged.*--accept-loss/)
    }
    assert.match(restore(0, backup, '--accept-loss'), /created 2026-12-28T18:05:2/)
  })

  it('accepts a write-ahead log that ends within a commit if the manifest proves that it was copied that way', async () => {
    await append(join(backup, 'store.db'))
    const log = filesOf(backup).findLast((name) => name.endsWith('.log')) ?? ''
    fs.truncateSync(join(backup, log), 200)
    const proof = { files: { [log]: 200 }, sha256: { [log]: await sha256Of(join(backup, log)) } }
    fs.writeFileSync(
      join(backup, 'backup.json'),
      JSON.stringify({ ...getOrThrow(await readManifest(backup)), ...proof }),
    )
    restore(0, backup)
    fs.writeFileSync(join(backup, log), Buffer.alloc(200))
    assert.match(restore(1, backup), /its checksum differs/)
  })

  it('fsyncs every file before it renames the directory, and the parent before it reports success', function () {
    if (spawnSync('strace', ['-V']).status !== 0) this.skip()
    const calls = syncsOf(at('calls'), [MONCLAVE, ...command(), backup])
    assertDurable(calls, at('mon/a'))
    assert.ok(
      calls.lastIndexOf(`sync ${at('mon')}`) < calls.findIndex((call) => call.includes('is restored')),
    )
  })

  it('has sources that are durable too: backups and vault objects are fsynced in the same way', function () {
    if (spawnSync('strace', ['-V']).status !== 0) this.skip()
    const writer = join(import.meta.dirname, '../../standalone/toolkit/backup/write-once.ts')
    const calls = syncsOf(at('calls'), [process.execPath, writer, backup, at('new')])
    for (const name of ['backups/a-1970-01-01T00-00-00.000Z', 'vault/object'])
      assertDurable(calls, at(`new/${name}`))
    for (const parent of [root, at('new')]) assert.ok(calls.includes(`sync ${parent}`), parent)
  })

  it('makes the owner of the parent directory the owner of the data directory, even if root has fetched the backup', () => {
    fs.mkdirSync(at('mon'))
    if (process.getuid?.() === 0) fs.chownSync(at('mon'), 1234, 1234)
    restore(0, backup)
    assert.equal(fs.statSync(at('mon/a/store.db/CURRENT')).uid, fs.statSync(at('mon')).uid)
  })

  it('leaves nothing decrypted when it is interrupted', async () => {
    for (const name of ['mon', 'tmp']) fs.mkdirSync(at(name))
    fs.writeFileSync(at('ceph-objectstore-tool'), `#!/bin/sh\nkill -INT $PPID\nsleep 5\n`, { mode: 0o755 })
    const env = { ...process.env, TMPDIR: at('tmp'), PATH: `${root}:${process.env['PATH'] ?? ''}` }
    const child = spawn(MONCLAVE, [...command(), ...vault(), '--osd', root], { env, stdio: 'ignore' })
    await until(
      'the end',
      () => child.signalCode === 'SIGINT',
      () => `exit code ${child.exitCode}`,
    )
    assert.deepEqual(
      [...filesOf(at('mon')), ...filesOf(at('tmp')).filter((name) => name.startsWith('osdmap'))],
      [],
    )
  })
})
