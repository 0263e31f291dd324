import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { cachedPath, cacheDirectories } from '#io/download/cache-directory.ts'
import { rocksdbFrom, rocksdbLibrary } from '#io/download/rocksdb.ts'
import { FILES, cacheNameOf, platformName } from '#io/download/rocksdb-file.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

const withElf = linuxOnly('src/io/rocksdb/library-check.ts checks the length of ELF files only')

withElf.describe('a RocksDB library in the cache that was truncated', () => {
  const directory = mkdtempSync(join(tmpdir(), 'whole-library-'))
  const before = process.env['XDG_CACHE_HOME']

  after(() => {
    if (before === undefined) delete process.env['XDG_CACHE_HOME']
    else process.env['XDG_CACHE_HOME'] = before
    rmSync(directory, { recursive: true })
  })

  it('is not loaded, but fetched again', async function () {
    if ((process.env['MONCLAVE_ROCKSDB'] ?? '') !== '') this.skip()
    await rocksdbLibrary()
    const name = cacheNameOf(expectDefined(FILES[platformName()], 'a file for this platform'))
    const whole = expectDefined(cachedPath(cacheDirectories('rocksdb'), name), 'the library in the cache')
    const bytes = readFileSync(whole)
    mkdirSync(join(directory, 'monclave'))
    writeFileSync(join(directory, 'monclave', name), bytes.subarray(0, bytes.length / 2))
    process.env['XDG_CACHE_HOME'] = directory
    let fetches = 0
    const library = await rocksdbFrom(() => {
      fetches += 1
      return Promise.resolve(E.right(whole))
    })()
    assert.ok(E.isRight(library))
    assert.equal(fetches, 1)
  })
})
