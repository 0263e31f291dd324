/** The size of a real store under the monitor's pattern of writes: versions are added, and the oldest are trimmed. */
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { compact, erase, type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { openRocksKv } from '#io/rocksdb/rocks-kv.ts'
import { right } from '#tools/harness/store/right.ts'

const MB = 1e6

describe('the size of a store', function () {
  this.timeout(300_000)
  let directory: string
  let kv: Kv
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'store-size-'))
    const library = await rocksdbLibrary()
    assert.ok(library._tag === 'Right')
    kv = await right(openRocksKv(library.right, directory, { create: true }))
  })
  afterEach(async () => {
    await right(kv.close)
    rmSync(directory, { recursive: true })
  })

  const commit = (ops: readonly Op[]) => right(kv.commit(transactionOf(ops), { sync: true }))
  const versions = (from: number, count: number): string[] =>
    Array.from({ length: count }, (_, index) => `${from + index}`)
  const add = (from: number, count: number, value: Buffer) =>
    commit(versions(from, count).map((key) => put('osdmap', key, value)))

  /** Trims, and returns the store's size once a compaction that this causes has ended. */
  const trim = async (from: number, count: number): Promise<number> => {
    const erased = versions(from, count).map((key) => erase('osdmap', key))
    await commit([...erased, compact('osdmap', `${from - 1}`, `${from + count}`)])
    do await setTimeout(20)
    while (kv.measures.runningCompactions > 0)
    const logs = readdirSync(directory).filter((name) => name.endsWith('.log'))
    const logSizes = logs.map((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0)
    return (await right(kv.liveTableBytes)) + Math.max(...logSizes)
  }

  it('stays below twice its live data plus 100 MB while versions come and go', async () => {
    const [value, kept] = [Buffer.alloc(20_000), 750]
    await add(1, kept, value)
    for (let first = 1; first < 20_000; first += 250) {
      await add(first + kept, 250, value)
      const bytes = await trim(first, 250)
      assert.ok(bytes < 2 * kept * value.length + 100 * MB, `${bytes} bytes at version ${first}`)
    }
    assert.ok(
      kv.measures.startedCompactions <= 5,
      `${kv.measures.startedCompactions} compactions in 80 trims`,
    )
  })

  it('shrinks without further writes when the epochs of a degraded period are trimmed', async () => {
    const [value, epochs] = [Buffer.alloc(100_000), 4000]
    for (let first = 1; first < epochs; first += 100) await add(first, 100, value)
    let bytes = Infinity
    for (let first = 1; first < epochs - 500; first += 500) bytes = await trim(first, 500)
    assert.ok(kv.measures.startedCompactions >= 1)
    assert.ok(bytes < 2 * 500 * value.length + 100 * MB, `${bytes} bytes`)
  })
})
