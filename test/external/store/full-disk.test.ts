import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describeStoreError, type StoreError } from '#ceph/store/store-error.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'

const DISK_MB = 8
const DISK_MB_LATER = 64
const VALUE = Buffer.alloc(100_000, 'x')
const IN_FLIGHT = 4
const KEYS = ['a', 'b', 'c']

const mount = (...args: readonly string[]): string => {
  const { status, stderr, error } = spawnSync('mount', args, { encoding: 'utf8' })
  return status === 0 ? '' : (error?.message ?? stderr)
}

describe('rocks-kv on a full disk', () => {
  const disk = mkdtempSync(join(tmpdir(), 'full-disk-'))
  const path = join(disk, 'store.db')
  let kv: Kv

  before(function () {
    const refused = mount('-t', 'tmpfs', '-o', `size=${DISK_MB}m`, 'tmpfs', disk)
    if (refused === '') return
    console.log(`    a small disk cannot be made here, which needs root: ${refused.trim()}`)
    this.skip()
  })

  after(() => {
    spawnSync('umount', [disk])
    rmSync(disk, { recursive: true })
  })

  const commit = (n: number): Promise<E.Either<StoreError, void>> => {
    const ops = KEYS.map((key) => put(key, String(n), VALUE))
    return kv.commit(transactionOf([...ops, put('p', 'last', Buffer.from(String(n)))]), { sync: true })()
  }

  it('reports the error, refuses later writes, and has all acknowledged writes when there is space again', async () => {
    kv = await right(openKv(path, { create: true }))
    const results: E.Either<StoreError, void>[] = []
    while (!results.some(E.isLeft)) {
      const numbers = Array.from({ length: IN_FLIGHT }, (_, i) => results.length + i)
      results.push(...(await Promise.all(numbers.map(commit))))
    }
    const acknowledged = results.findIndex(E.isLeft)
    const later = await commit(results.length)
    for (const result of [...results.slice(acknowledged), later]) {
      assert.ok(E.isLeft(result), 'written after a failed write')
      assert.match(describeStoreError(result.left), /^the store at '.*' failed: .*No space left on device/)
    }
    await right(kv.close)

    assert.equal(mount('-o', `remount,size=${DISK_MB_LATER}m`, disk), '')
    kv = await right(openKv(path, { create: false }))
    const entries = new Map(entriesOf(kv))
    await right(kv.close)
    const last = Number(entries.get('p\0last')?.toString())
    assert.ok(last >= acknowledged - 1, `acknowledged ${acknowledged - 1}, found ${last}`)
    const expected = KEYS.flatMap((key) => Array.from({ length: last + 1 }, (_, n) => `${key}\0${n}`))
    assert.deepEqual([...entries.keys()].sort(), [...expected, 'p\0last'].sort())
  })
})
