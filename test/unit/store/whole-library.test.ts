import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { known } from '../../../src/base/assert.ts'
import { cached, cacheDirectories } from '../../../src/node/cache-directory.ts'
import { rocksdbFrom, rocksdbLibrary } from '../../../src/node/rocksdb.ts'
import { FILES, keptNameOf, platformName } from '../../../src/node/rocksdb-file.ts'
import { linuxOnly } from '../../../tools/harness/linux-only.ts'

const withElf = linuxOnly('src/store/whole-library.ts checks the length of ELF files only')

withElf.describe('a RocksDB library in the cache that was truncated', () => {
  const folder = mkdtempSync(join(tmpdir(), 'whole-library-'))
  const before = process.env['XDG_CACHE_HOME']

  after(() => {
    if (before === undefined) delete process.env['XDG_CACHE_HOME']
    else process.env['XDG_CACHE_HOME'] = before
    rmSync(folder, { recursive: true })
  })

  it('is not loaded, but fetched again', async function () {
    if ((process.env['MONCLAVE_ROCKSDB'] ?? '') !== '') this.skip()
    await rocksdbLibrary()
    const name = keptNameOf(known(FILES[platformName()], 'a file for this platform'))
    const whole = known(cached(cacheDirectories('rocksdb'), name), 'the library in the cache')
    const bytes = readFileSync(whole)
    mkdirSync(join(folder, 'monclave'))
    writeFileSync(join(folder, 'monclave', name), bytes.subarray(0, bytes.length / 2))
    process.env['XDG_CACHE_HOME'] = folder
    let fetches = 0
    const library = await rocksdbFrom(() => {
      fetches += 1
      return Promise.resolve(E.right(whole))
    })()
    assert.ok(E.isRight(library))
    assert.equal(fetches, 1)
  })
})
