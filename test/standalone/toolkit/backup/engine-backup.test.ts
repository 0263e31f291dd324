/** A directory that RocksDB's own BackupEngine has written, with the files that Ceph 21 adds. */
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { readManifest } from '#daemon/backup/manifest.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { cachedPath, cacheDirectories } from '#io/download/cache-directory.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { FILES, cacheNameOf, platformName } from '#io/download/rocksdb-file.ts'
import { loadLibrary } from '#io/os/ffi.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { extractBackup, isEngineBackup } from '#toolkit/backup/restore/engine-backup.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'

describe('a backup in the format of Ceph 21', () => {
  const directory = mkdtempSync(join(tmpdir(), 'engine-'))
  const backups = join(directory, 'backups')

  /** Makes a database in which `k` has each of the values in turn, and a backup with each. */
  const makeBackups = (values: readonly string[]): void => {
    const file = expectDefined(FILES[platformName()], 'a library for this platform')
    const library = loadLibrary(
      expectDefined(cachedPath(cacheDirectories('rocksdb'), cacheNameOf(file)), 'the library'),
    )
    const call = (name: string, result: string, ...args: readonly string[]) =>
      library.func(`rocksdb_${name}`, result, [...args]) as (...values: unknown[]) => bigint
    const options = call('options_create', 'void *')()
    call('options_set_create_if_missing', 'void', 'void *', 'uint8_t')(options, 1)
    const error = Buffer.alloc(8)
    const db = call('open', 'void *', 'void *', 'str', 'void *')(options, join(directory, 'db'), error)
    const engine = call('backup_engine_open', 'void *', 'void *', 'str', 'void *')(options, backups, error)
    const write = call('put', 'void', 'void *', 'void *', 'str', 'size_t', 'str', 'size_t', 'void *')
    const save = call('backup_engine_create_new_backup', 'void', 'void *', 'void *', 'void *')
    for (const value of values) {
      write(db, call('writeoptions_create', 'void *')(), 'p_k', 3, value, value.length, error)
      save(engine, db, error)
    }
    call('backup_engine_close', 'void', 'void *')(engine)
    call('close', 'void', 'void *')(db)
    assert.deepEqual(error, Buffer.alloc(8))
  }

  before(async () => {
    await rocksdbLibrary()
    makeBackups(['first', 'second'])
  })
  after(() => rmSync(directory, { recursive: true }))

  const extract = (): ReturnType<ReturnType<typeof extractBackup>> =>
    extractBackup(backups, join(directory, 'data'))()

  it('is refused without the keyring of that backup', async () => {
    assert.deepEqual(await extract(), {
      _tag: 'Left',
      left: `${backups}: ${backups}/keyring.2 is missing: put the monitors' keyring there`,
    })
  })

  it('becomes a data directory with the newest version', async () => {
    writeFileSync(join(backups, 'keyring.2'), 'key')
    assert.ok(isEngineBackup(backups))
    const path = join(directory, 'data')
    assert.deepEqual(await extract(), { _tag: 'Right', right: path })
    assert.equal(readFileSync(join(path, 'keyring'), 'utf8'), 'key')
    assert.ok(Math.abs(Date.parse(getOrThrow(await readManifest(path)).made) - Date.now()) < 60_000)
    const kv = await right(openKv(join(path, 'store.db'), { create: false }))
    assert.deepEqual(
      entriesOf(kv).map(([, value]) => value.toString()),
      ['second'],
    )
    await right(kv.close)
  })

  it('is refused if the newest version is damaged, without falling back to the previous one', async () => {
    writeFileSync(join(backups, 'keyring.1'), 'key')
    writeFileSync(join(backups, 'meta', '2'), 'damaged')
    assert.match(JSON.stringify(await extract()), /backup 2 is damaged/)
  })
})
