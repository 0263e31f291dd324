import assert from 'node:assert/strict'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isReachableByOthers, makeDirectoryPrivate } from '#io/os/private-directory.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

const modeOf = (path: string): number => statSync(path).mode & 0o7777

describe('a directory with keys in it', () => {
  let directory: string
  const at = (...names: readonly string[]): string => join(directory, ...names)

  const make = (path: string, mode: number): void => {
    writeFileSync(path, 'key')
    chmodSync(path, mode)
  }

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'private-'))
    for (const name of ['data', 'data/store.db', 'elsewhere']) {
      mkdirSync(at(name))
      chmodSync(at(name), 0o755)
    }
    make(at('data', 'keyring'), 0o600)
    make(at('data', 'store.db', '000004.log'), 0o644)
    make(at('data', 'store.db', 'CURRENT'), 0o640)
    make(at('elsewhere', 'file'), 0o644)
    symlinkSync(at('elsewhere'), at('data', 'link'))
    symlinkSync(at('elsewhere', 'file'), at('data', 'store.db', 'link'))
  })
  afterEach(() => {
    rmSync(directory, { recursive: true })
  })

  it('is out of reach below any parent that admits only its owner and the group of this process', () => {
    const reachable = (mode: number): boolean => {
      chmodSync(directory, mode)
      return isReachableByOthers(at('data', 'store.db'))
    }
    const isTemporaryOpen = isReachableByOthers(directory)
    assert.deepEqual([0o700, 0o750, 0o754, 0o711].map(reachable), [false, false, false, isTemporaryOpen])
  })

  it('is made private with all its files, and its former mode is reported', () => {
    assert.deepEqual(makeDirectoryPrivate(at('data')), { mode: 0o755, openCount: 3, problem: undefined })
    for (const [name, mode] of [
      ['data', 0o700],
      ['data/keyring', 0o600],
      ['data/store.db', 0o700],
      ['data/store.db/000004.log', 0o600],
      ['data/store.db/CURRENT', 0o600],
    ] as const)
      assert.equal(modeOf(at(name)), mode, name)
  })

  it('is not changed when it is already private', () => {
    makeDirectoryPrivate(at('data'))
    assert.deepEqual(makeDirectoryPrivate(at('data')), { mode: 0o700, openCount: 0, problem: undefined })
  })

  it('may be given as a symbolic link, but links inside it are not followed', () => {
    symlinkSync(at('data'), at('named'))
    assert.equal(makeDirectoryPrivate(at('named')).mode, 0o755)
    assert.equal(modeOf(at('data')), 0o700)
    assert.deepEqual([modeOf(at('elsewhere')), modeOf(at('elsewhere', 'file'))], [0o755, 0o644])
  })

  it('that does not exist is reported without throwing', () => {
    assert.match(
      makeDirectoryPrivate(at('nowhere')).problem ?? '',
      /nowhere: \(2\) No such file or directory/,
    )
  })

  linuxOnly('/proc').it('whose mode cannot be changed is reported without throwing', function () {
    // Not even root changes the modes of the kernel's own files.
    const kernels = '/proc/self/attr'
    if (!existsSync(kernels)) this.skip()
    assert.match(
      makeDirectoryPrivate(kernels).problem ?? '',
      /^\/proc\/\d+\/attr: \(1\) Operation not permitted$/,
    )
  })
})
