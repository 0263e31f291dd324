import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs'
import { devNull, tmpdir } from 'node:os'
import { join } from 'node:path'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { openRocksKv } from '#io/rocksdb/rocks-kv.ts'
import { right } from '#tools/harness/store/right.ts'

const prlimit = (...args: readonly string[]): string =>
  execFileSync('prlimit', [`--pid=${process.pid}`, ...args], { encoding: 'utf8' }).trim()

describe('a store whose process has no file descriptor left', () => {
  it('refuses flushes and compactions, and continues to write', async function () {
    if (process.platform !== 'linux') this.skip()
    const directory = mkdtempSync(join(tmpdir(), 'no-descriptor-'))
    const library = await rocksdbLibrary()
    assert.ok(library._tag === 'Right')
    const kv = await right(openRocksKv(library.right, directory, { create: true }))
    const write = () => right(kv.commit(transactionOf([put('p', 'k', Buffer.from('v'))]), { sync: true }))
    const limit = prlimit('--nofile', '--output=SOFT', '--noheadings')
    const held: number[] = []
    try {
      await write()
      prlimit('--nofile=512:')
      assert.throws(() => {
        for (;;) held.push(openSync(devNull, 'r'))
      }, /EMFILE/)
      const outcomes = [await kv.dropCaches(), await kv.compact()]
      await write()
      assert.deepEqual(
        outcomes.map(({ _tag }) => _tag),
        ['Left', 'Left'],
      )
    } finally {
      held.forEach(closeSync)
      prlimit(`--nofile=${limit}:`)
      await right(kv.close)
      rmSync(directory, { recursive: true })
    }
  })
})
