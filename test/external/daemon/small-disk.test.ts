/** A real monitor whose backups, traces, recordings and crash reports share a small file system with its store. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { writeCrash } from '#daemon/crash-dump.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { pollUntil } from '#toolkit/library/quorum.ts'

const MIB = 1 << 20
const DISK_MIB = 500
const WAIT_MS = 60_000

describe('a monitor with its own files on a small disk', function () {
  this.timeout(600_000)
  let directory: string
  let cluster: Cluster | undefined
  const at = (...names: readonly string[]): string => join(directory, 'disk', ...names)
  const list = (...names: readonly string[]): string[] => fs.readdirSync(at(...names)).sort()
  const socket = (): string => join(directory, 'cluster', 'ceph-mon.a.asok')

  beforeEach(function () {
    directory = fs.mkdtempSync(join(tmpdir(), 'small-disk-'))
    fs.mkdirSync(at())
    if (spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_MIB}m`, 'tmpfs', at()]).status === 0) return
    console.log('    a small disk cannot be made here, which needs root')
    this.skip()
  })

  afterEach(async () => {
    await cluster?.stop()
    cluster = undefined
    for (const path of [join(directory, 'volume'), at()]) spawnSync('umount', ['--lazy', path])
    fs.rmSync(directory, { recursive: true })
  })

  const start = async (options: Readonly<Record<string, string | number>> = {}): Promise<Cluster> =>
    (cluster = await startCluster({
      monitors: 1,
      folder: join(directory, 'cluster'),
      options: {
        mon_data: at('mon'),
        mon_backup_path: at('backups'),
        crash_dir: at('crash'),
        debug_mon: '1/1',
        mon_data_avail_crit: 5,
        monclave_data_avail_enough: 0,
        mon_tick_interval: 1,
        mon_config_key_max_entry_size: MIB,
        paxos_min: 2,
        paxos_trim_min: 2,
        paxos_service_trim_min: 2,
        ...options,
      },
    }))

  const ask = async (prefix: string): Promise<string> => {
    const reply = await queryAdminSocket(socket(), { prefix })()
    assert.ok(E.isRight(reply), `no reply to ${prefix}`)
    return reply.right.toString()
  }
  const until = async (what: string, isDone: () => boolean | Promise<boolean>): Promise<void> =>
    assert.ok(await pollUntil(async () => isDone(), WAIT_MS), what)
  const untilHealth = ({ client }: Cluster, pattern: RegExp): Promise<void> =>
    until(String(pattern), async () =>
      pattern.test((await client.commandBytes('health', { detail: 'detail' })).toString()),
    )
  const write = async ({ client }: Cluster, firstKey: number, mib: number): Promise<void> => {
    for (let i = 0; i < mib; i++)
      await client.commandBytes('config-key set', { key: `k${firstKey + i}` }, randomBytes(MIB))
  }
  const compact = async (): Promise<void> => {
    const finished = (): number =>
      fs.readFileSync(join(directory, 'cluster', 'mon.a.log'), 'utf8').split('finished manual compaction')
        .length
    const before = finished()
    await ask('compact')
    await until('the compaction ends', () => finished() > before)
  }
  const backUp = async (): Promise<string> => {
    const reply = await ask('backup')
    return basename(/"path": "(.*)"/.exec(reply)?.[1] ?? assert.fail(`no backup: ${reply}`))
  }
  /** Writes a file of another program. RocksDB allocates or frees a further 35 MiB for its log at any time. */
  const fillUntil = (freeMib: number): void => {
    const { bavail, bsize } = fs.statfsSync(at())
    execFileSync('fallocate', ['-l', String(bavail * bsize - freeMib * MIB), at('other')])
  }
  const crashReport = (entityName: string, timeMs: number, mib: number): Promise<string> =>
    writeCrash(at('crash'), {
      error: 'e',
      entityName,
      cephVersion: '16',
      timeMs,
      uuid: 'u',
      log: 'x'.repeat(mib * MIB),
    })

  it('survives a day of hourly compactions and backups with a store of 30 %', async () => {
    const running = await start()
    const tableMib = (): number =>
      list('mon', 'store.db')
        .filter((name) => name.endsWith('.sst'))
        .reduce(
          (sum, name) =>
            sum + (fs.statSync(at('mon', 'store.db', name), { throwIfNoEntry: false })?.size ?? 0),
          0,
        ) / MIB
    for (let mib = 0; tableMib() < 0.3 * DISK_MIB; mib += 10) {
      await write(running, mib, 10)
      await compact()
    }
    for (let hour = 0; hour < 24; hour++) {
      await write(running, 3 * hour, 3)
      await compact()
      const made = await backUp()
      assert.equal(list('backups').at(-1), made)
    }
    await untilHealth(running, /MON_FILES_REMOVED.*\n.*mon\.a has removed \d+ backups/)
    await running.kill('a')
    await running.start('a')
    assert.equal((await running.client.commandBytes('config-key get', { key: 'k71' })).length, MIB)
  })

  it('removes the old files that must go before it decides whether a backup has room', async () => {
    const reports = [await crashReport('mon.a', 1, 100), await crashReport('mon.a', 2, 0)]
    const running = await start({ mon_backup_min_avail: 10 })
    // The monitor learns of the shortage and of the command at the same time.
    running.pause('a')
    fillUntil(0.08 * DISK_MIB)
    const [made] = await Promise.all([backUp(), running.resume('a')])
    assert.deepEqual([list('backups'), reports.map((path) => fs.existsSync(path))], [[made], [false, true]])
  })

  it('removes its old files of each kind, keeps the newest and those of others, and warns until there is room', async () => {
    const reports = [
      await crashReport('mon.a', 1, 1),
      await crashReport('osd.0', 2, 1),
      await crashReport('mon.a', 3, 0),
    ]
    const running = await start({ monclave_tracing: 'true', monclave_recorder: at('recording') })
    const backups = [await backUp(), await backUp()]
    await running.kill('a')
    await running.start('a')
    await until('two files', () => list('recording').length === 2 && list('mon', 'trace').length === 2)
    fs.writeFileSync(at('recording', 'b.00000001.recording'), '')
    // The first write makes RocksDB allocate its log, which must not happen while the disk is being filled.
    await running.client.commandBytes('config-key set', { key: 'first', val: '1' })
    fillUntil(20)
    await untilHealth(running, /has removed 1 backup, 1 trace file, 1 recording file, 1 crash report to/)
    assert.deepEqual(
      [list('backups'), list('mon', 'trace'), list('recording'), reports.map((path) => fs.existsSync(path))],
      [
        backups.slice(1),
        ['a.00000002.trace.ndjson'],
        ['a.00000002.recording', 'b.00000001.recording'],
        [false, true, true],
      ],
    )
    fs.rmSync(at('other'))
    await untilHealth(running, /^(?![^]*MON_FILES_REMOVED)/)
  })

  it('starts although its files have filled the disk, unless its store cannot be read', async () => {
    const running = await start()
    const backup = await backUp()
    await running.kill('a')
    const report = await crashReport('mon.a', 1, 60)
    fillUntil(0)
    const current = at('mon', 'store.db', 'CURRENT')
    fs.renameSync(current, at('CURRENT'))
    await assert.rejects(running.start('a'))
    assert.ok(fs.existsSync(report))
    fs.renameSync(at('CURRENT'), current)
    await running.start('a')
    await untilHealth(running, /has removed 1 crash report to/)
    assert.deepEqual(list('backups'), [backup])
  })

  it('stops writing to monclave_trace', async () => {
    const trace = at('a.trace.ndjson')
    const running = await start({ monclave_trace: trace })
    fillUntil(20)
    await untilHealth(running, /has stopped writing to monclave_trace/)
    const { size } = fs.statSync(trace)
    await running.command('config-key set', { key: 'k', val: 'v' })
    assert.equal(fs.statSync(trace).size, size)
  })

  it('makes no copy of its store in another mount of its disk if that would take the room for a compaction', async () => {
    const volume = join(directory, 'volume')
    for (const path of [volume, at('backups')]) fs.mkdirSync(path)
    execFileSync('mount', ['--bind', at('backups'), volume])
    const running = await start({ mon_backup_path: volume, mon_backup_min_avail: 0 })
    await write(running, 0, 20)
    await compact()
    fillUntil(75)
    assert.match(await ask('backup'), /a copy of the store on its own disk needs/)
    fs.rmSync(at('other'))
    const made = await backUp()
    assert.deepEqual(list('backups'), [made])
  })
})
