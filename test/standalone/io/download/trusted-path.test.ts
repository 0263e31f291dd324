import assert from 'node:assert/strict'
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cachedPath, ignoredCopies, whyCacheDirectoryUntrusted } from '#io/download/cache-directory.ts'

const OTHER_USER = 54_321

describe('a file in a cache', () => {
  let [top, cache, file] = ['', '', '']

  beforeEach(() => {
    top = realpathSync(mkdtempSync(join(tmpdir(), 'cache-')))
    cache = join(top, 'monclave')
    file = join(cache, 'library')
    mkdirSync(cache, { mode: 0o755 })
    writeFileSync(file, '', { mode: 0o644 })
  })

  afterEach(() => rmSync(top, { recursive: true }))

  it('is used when only its user can change it', () => {
    assert.equal(cachedPath([cache], 'library'), file)
    assert.equal(whyCacheDirectoryUntrusted(join(cache, 'new')), undefined)
  })

  it('is ignored when others can write it or a directory above it', () => {
    for (const path of [file, cache, top]) {
      chmodSync(path, 0o777)
      assert.equal(cachedPath([cache], 'library'), undefined)
      assert.deepEqual(ignoredCopies([cache], 'library'), [
        `${file} is not used: other users can write to ${path}`,
      ])
      chmodSync(path, 0o755)
    }
  })

  it('is ignored when it is a link to a file that others can write', () => {
    symlinkSync(file, join(cache, 'link'))
    chmodSync(file, 0o666)
    assert.equal(cachedPath([cache], 'link'), undefined)
  })

  // Only root can give a file away.
  if (process.geteuid?.() === 0)
    it('is neither used nor saved in a directory of another user', () => {
      chownSync(cache, OTHER_USER, OTHER_USER)
      assert.equal(cachedPath([cache], 'library'), undefined)
      assert.equal(whyCacheDirectoryUntrusted(join(cache, 'new')), `${cache} belongs to user ${OTHER_USER}`)
    })
})
