/** Backups of a data directory whose store is in use; test/ceph/toolkit/backup/restore.test.ts starts Ceph's monitor from one. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { EMPTY_MON_MAP } from '#ceph/map/mon-map/mon-map.ts'
import { combinedKey } from '#ceph/store/key.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { backUp } from '#daemon/backup/back-up.ts'
import { backupName, backupsOf, backupsToKeep } from '#daemon/backup/keep.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import type { BackupRequest, BackupOutcome } from '#monitor/operator/backup/state.ts'
import { bytes } from '#test/standalone/io/rocksdb/kv-contract.ts'
import { FSID, testOptions } from '#tools/harness/service/context.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'

const NOON = Date.UTC(2026, 11, 21, 12)
const MINUTE = 60_000
const HOUR = 60 * MINUTE

describe('the backups to keep', () => {
  const everyHalfHour = Array.from({ length: 200 }, (_, i) => backupName('a', NOON - i * 30 * MINUTE))
  const kept = (last: number, hourly: number, daily: number): readonly string[] =>
    backupsToKeep(backupsOf('a', everyHalfHour), { last, hourly, daily }).map(({ name }) => name.slice(2, 18))

  it('are the newest ones, then one for each hour, then one for each day', () => {
    assert.deepEqual(kept(2, 3, 2), [
      '2026-12-21T12-00',
      '2026-12-21T11-30',
      '2026-12-21T11-00',
      '2026-12-21T10-30',
      '2026-12-21T09-30',
      '2026-12-21T09-00',
      '2026-12-20T23-30',
    ])
  })

  it('always include the newest', () => {
    assert.deepEqual(kept(0, 0, 0), ['2026-12-21T12-00'])
  })

  it('are only those of this monitor', () => {
    const names = ['a-b', 'b', 'a-b-c'].map((monitor) => backupName(monitor, NOON))
    assert.deepEqual(
      backupsOf('a-b', [...names, 'a-b-notes', `${names[0]}.unfinished`]).map(({ name }) => name),
      [names[0]],
    )
  })
})

describe('a backup', () => {
  let directory: string
  let kv: Kv
  const target = (): string => join(directory, 'backups')

  const run = (changes: Partial<BackupRequest> = {}, now = NOON): Promise<BackupOutcome> => {
    const options = testOptions({ mon_data: join(directory, 'data') })
    const order = {
      directory: target(),
      make: { unlessSinceMs: Infinity },
      availMin: 0,
      keep: undefined,
      ...changes,
    }
    return backUp({ options, kv, monmap: { ...EMPTY_MON_MAP, fsid: FSID }, keyring: new Map() }, order, now)
  }
  const write = (key: string): Promise<void> =>
    right(kv.commit(transactionOf([put('p', key, bytes('x'))]), { sync: false }))

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'backup-'))
    mkdirSync(join(directory, 'data'))
    for (const name of ['keyring', 'kv_backend']) writeFileSync(join(directory, 'data', name), name)
    kv = await right(openKv(join(directory, 'data', 'store.db'), { create: true }))
  })
  afterEach(async () => {
    await kv.close()
    rmSync(directory, { recursive: true })
  })

  it('has a manifest of RocksDB that is rewritten at 16 MiB', async () => {
    const store = join((await run()).made?.path ?? '', 'store.db')
    const options = readdirSync(store).find((name) => name.startsWith('OPTIONS-')) ?? ''
    assert.match(readFileSync(join(store, options), 'utf8'), /max_manifest_file_size=16777216\n/)
  })

  it('of another cluster in the same directory is not removed', async () => {
    const [foreign, own] = [NOON - 2 * HOUR, NOON - HOUR]
    for (const time of [foreign, own]) await run({}, time)
    const manifest = join(target(), backupName('a', foreign), 'backup.json')
    writeFileSync(manifest, readFileSync(manifest, 'utf8').replace(FSID, EMPTY_MON_MAP.fsid))
    await run({ keep: { last: 1, hourly: 0, daily: 0 } })
    assert.deepEqual(readdirSync(target()).sort(), [backupName('a', foreign), backupName('a', NOON)])
  })

  it('is the only thing that is removed: no directory without its manifest, and none in which a monitor has run', async () => {
    const { made } = await run({}, NOON - HOUR)
    await right((await right(openKv(join(made?.path ?? '', 'store.db'), { create: false }))).close)
    for (const name of ['a-2025-12-01', 'a-2025-12-02.unfinished', backupName('a', 0)])
      mkdirSync(join(target(), name))
    const before = readdirSync(target()).sort()
    await run({ keep: { last: 1, hourly: 0, daily: 0 } })
    assert.deepEqual(readdirSync(target()).sort(), [...before, backupName('a', NOON)])
  })

  it('counts as the newest even after the clock was set back', async () => {
    await run({}, NOON + HOUR)
    await run({ keep: { last: 1, hourly: 0, daily: 0 } })
    assert.deepEqual(readdirSync(target()), [backupName('a', NOON)])
  })

  it('is created despite a recent one if the MDS ranks have changed since', async () => {
    for (const [i, ranks] of ['home=1', 'home=1', 'home=2'].entries())
      await run({ make: { unlessSinceMs: 0 }, ranks }, NOON + i)
    assert.deepEqual(readdirSync(target()).sort(), [backupName('a', NOON), backupName('a', NOON + 2)])
  })

  it('whose checkpoint lacks the MANIFEST fails, and displaces no other', async () => {
    await run({}, NOON - HOUR)
    const { checkpoint } = kv
    kv = {
      ...kv,
      checkpoint: (path) => () =>
        checkpoint(path)().finally(() =>
          rmSync(join(path, readFileSync(join(path, 'CURRENT'), 'utf8').trim())),
        ),
    }
    const { failure } = await run({ keep: { last: 1, hourly: 0, daily: 0 } })
    assert.match(failure ?? '', /MANIFEST/)
    assert.deepEqual(readdirSync(target()), [backupName('a', NOON - HOUR)])
  })

  it('is a complete data directory with every finished commit, and commits continue', async () => {
    await write('1')
    const running = run()
    const later = write('2')
    const { made, failure } = await running
    await later
    assert.equal(failure, undefined)
    assert.equal(made?.path, join(target(), 'a-2026-12-21T12-00-00.000Z'))
    assert.deepEqual(readdirSync(made.path).sort(), ['backup.json', 'keyring', 'kv_backend', 'store.db'])
    const copy = await right(openKv(join(made.path, 'store.db'), { create: false }))
    assert.equal(entriesOf(copy)[0]?.[0], combinedKey('p', '1'))
    await right(copy.close)
    assert.deepEqual(
      [target(), made.path].map((path) => statSync(path).mode & 0o777),
      [0o700, 0o700],
    )
    assert.match(readFileSync(join(made.path, 'backup.json'), 'utf8'), /"store.db\/CURRENT": 16/)
  })

  it('is skipped when a recent one exists, whose time is then reported', async () => {
    await run()
    const outcome = await run({ make: { unlessSinceMs: NOON - HOUR } }, NOON + MINUTE)
    assert.deepEqual([outcome.made, outcome.newestMs], [undefined, NOON])
    assert.equal(readdirSync(target()).length, 1)
  })

  it('removes the leftovers of an interrupted backup, and old backups according to the retention rules', async () => {
    mkdirSync(join(target(), 'a-2026-12-20T12-00-00.000Z.unfinished', 'store.db'), { recursive: true })
    mkdirSync(join(target(), 'b-2026-12-20T12-00-00.000Z.unfinished'))
    for (const i of [0, 1]) await run({}, NOON + i)
    const outcome = await run({ keep: { last: 1, hourly: 0, daily: 0 } }, NOON + 2)
    assert.deepEqual([outcome.kept, outcome.removed], [1, 2])
    assert.deepEqual(readdirSync(target()).sort(), [
      'a-2026-12-21T12-00-00.002Z',
      'b-2026-12-20T12-00-00.000Z.unfinished',
    ])
  })

  it('that fails leaves no files behind, and reports why', async () => {
    const full = await run({ availMin: 100 })
    assert.match(
      full.failure ?? '',
      /backups: only \d+ % of the disk is free, and mon_backup_min_avail is 100/,
    )
    writeFileSync(join(directory, 'file'), '')
    const { failure } = await run({ directory: join(directory, 'file', 'x') })
    assert.match(failure ?? '', /file\/x: \(20\) Not a directory/)
    await kv.close()
    const closed = await run()
    assert.match(closed.failure ?? '', /is closed$/)
    assert.deepEqual(readdirSync(target()), [])
    assert.ok(!existsSync(join(directory, 'file', 'x')))
    assert.ok(E.isLeft(await kv.checkpoint(join(directory, 'x'))()))
  })
})
