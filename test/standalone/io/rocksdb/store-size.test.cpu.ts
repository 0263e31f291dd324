/** The size of a real store under the monitor's pattern of writes: versions are added, and the oldest are trimmed. */
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { compact, COMPACT_AT_ONCE, erase, type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { ERASE_SYNC_PREFIX_OPS } from '#monitor/commit/sync/state.ts'
import { pollUntil } from '#toolkit/library/quorum.ts'
import { right } from '#tools/harness/store/right.ts'

const MB = 1e6

describe('the size of a store', function () {
  this.timeout(300_000)
  let directory: string
  let kv: Kv
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'store-size-'))
    kv = await right(openKv(directory, { create: true }))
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

  const sizeOf = async (): Promise<number> => {
    const logs = readdirSync(directory).filter((name) => name.endsWith('.log'))
    const logSizes = logs.map((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0)
    return (await right(kv.liveTableBytes)) + Math.max(...logSizes)
  }

  /** Trims, and waits until the store has at most twice `contentBytes` plus 100 MB. */
  const trim = async (keys: readonly string[], contentBytes: number): Promise<void> => {
    await commit([...keys.map((key) => erase('osdmap', key)), compact('osdmap', '0', '1')])
    const isSmall = async (): Promise<boolean> => (await sizeOf()) < 2 * contentBytes + 100 * MB
    assert.ok(await pollUntil(isSmall, 120_000), `${await sizeOf()} bytes for ${contentBytes} of content`)
  }

  it('stays below twice its content plus 100 MB while versions come and go', async () => {
    const [value, kept] = [Buffer.alloc(20_000), 750]
    await add(1, kept, value)
    for (let first = 1; first < 20_000; first += 250) {
      await add(first + kept, 250, value)
      await trim(versions(first, 250), kept * value.length)
    }
    const { startedCompactions } = kv.measures
    assert.ok(startedCompactions <= 10, `${startedCompactions} compactions in 80 trims`)
  })

  describe('with 300 MB of osdmaps', () => {
    const [value, epochs] = [Buffer.alloc(100_000), 3000]
    beforeEach(async () => {
      for (let first = 1; first < epochs; first += 100) await add(first, 100, value)
      await right(kv.compact)
    })

    it('shrinks without further writes when they are trimmed', async () => {
      for (let first = 1; first < epochs - 500; first += 500)
        await trim(versions(first, 500), (epochs - first - 499) * value.length)
    })

    it('shrinks at the first trim after a restart when they have been pruned', async () => {
      await commit(versions(1, epochs).flatMap((key) => (key.endsWith('0') ? [] : [erase('osdmap', key)])))
      await right(kv.close)
      kv = await right(openKv(directory, { create: false }))
      await trim([], (epochs / 10) * value.length)
    })

    it('shrinks when they are overwritten by small values', async () => {
      await trim([], epochs * value.length)
      await add(1, epochs, Buffer.alloc(1))
      await trim([], 0)
    })

    it('is empty when the commit that clears it for a sync completes', async () => {
      await commit([...ERASE_SYNC_PREFIX_OPS, COMPACT_AT_ONCE])
      assert.ok((await sizeOf()) < MB)
    })
  })
})
