import * as fc from 'fast-check'
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { combinedKey } from '#ceph/store/key.ts'
import { put, transactionOf, type Op, type Transaction } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { loadLibrary } from '#io/os/ffi.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { openRocksKv } from '#io/rocksdb/rocks-kv.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'
import { anyOps, bytes, kvContract } from './kv-contract.ts'
import { viewContract } from './view-contract.ts'

describe('rocks-kv', () => {
  const directories: string[] = []
  const directory = (): string => {
    const path = mkdtempSync(join(tmpdir(), 'rocks-kv-'))
    directories.push(path)
    return join(path, 'store.db')
  }
  const open = (path: string, create = true): Promise<Kv> => right(openKv(path, { create }))

  after(() => {
    for (const path of directories) rmSync(path, { recursive: true })
  })

  kvContract(() => open(directory()))
  viewContract(() => open(directory()))

  it('reads a store of RocksDB 9.11.2, whose table has format_version 6', async () => {
    const path = directory()
    mkdirSync(path)
    assert.equal(spawnSync('tar', ['xzf', 'test/fixture/rocksdb-9.tar.gz', '-C', path]).status, 0)
    const kv = await open(path, false)
    const store = StoreView.over(kv.disk)
    assert.deepEqual(
      ['table', 'log'].map((key) => store.get('p', key)?.toString()),
      ['1', '2'],
    )
    await right(kv.close)
  })

  it('has the committed entries after it is closed and opened again', async () => {
    const path = directory()
    const first = await open(path)
    await right(first.commit(transactionOf([put('p', 'k', bytes('1'))]), { sync: false }))
    await right(first.close)
    const second = await open(path, false)
    assert.deepEqual(entriesOf(second), [['p\0k', bytes('1')]])
    await right(second.close)
  })

  it('lists the keys of a prefix once, and updates the list with each commit', async () => {
    const kv = await open(directory())
    const prefixes = ['a', 'b', 'paxos']
    const commit = (ops: readonly Op[]): Promise<void> =>
      right(kv.commit(transactionOf(ops), { sync: false }))
    await fc.assert(
      fc.property(fc.array(anyOps, { maxLength: 12 }), fc.nat(12), async (transactions, listAt) => {
        const fresh = `${randomUUID()}-`
        const own = transactions.map((ops) => ops.map((op) => ({ ...op, prefix: fresh + op.prefix })))
        const listed = own.flatMap((ops, i) => [
          ...(i === listAt
            ? prefixes.map((p) => right(kv.load({ _tag: 'StoreMiss', key: fresh + p, of: 'names' }, 0)))
            : []),
          commit(ops),
        ])
        await Promise.all(listed)
        for (const prefix of prefixes.map((p) => fresh + p)) {
          const names = kv.disk.keys?.(prefix)
          assert.equal(names !== undefined, listAt < transactions.length)
          const keys = [...StoreView.over(kv.disk).range(prefix)].map(([key]) => combinedKey(prefix, key))
          if (names !== undefined) assert.deepEqual([...names], keys)
        }
      }),
      { numRuns: 100 },
    )
    await right(kv.close)
  })

  it('writes a commit after a compaction that had nothing to write', async () => {
    const kv = await open(directory())
    await right(kv.compact)
    await right(kv.commit(transactionOf([put('p', 'k', bytes('1'))]), { sync: true }))
    await right(kv.close)
  })

  it('writes commits that are queued when it closes', async () => {
    const path = directory()
    const first = await open(path)
    const commits = Array.from({ length: 50 }, (_, i) =>
      right(first.commit(transactionOf([put('p', String(i), bytes('x'))]), { sync: false })),
    )
    await right(first.close)
    await Promise.all(commits)
    const second = await open(path, false)
    assert.equal(entriesOf(second).length, 50)
    await right(second.close)
  })

  it('reports a missing store when it may not create one', async () => {
    const path = directory()
    const result = await openKv(path, { create: false })()
    assert.ok(E.isLeft(result) && result.left._tag === 'StoreMissing')
  })

  it('reports a store that is already open', async () => {
    const path = directory()
    const first = await open(path)
    const result = await openKv(path, { create: false })()
    assert.ok(E.isLeft(result) && result.left._tag === 'StoreLocked', JSON.stringify(result))
    await right(first.close)
  })

  it('does not report a lock that it cannot create as held by another process', async () => {
    const path = directory()
    await right((await open(path)).close)
    rmSync(join(path, 'LOCK'))
    mkdirSync(join(path, 'LOCK'))
    const result = await openKv(path, { create: false })()
    assert.ok(E.isLeft(result) && result.left._tag === 'StoreFailed', JSON.stringify(result))
  })

  it('does not report a file system without locks as a store in use', async () => {
    const library = await rocksdbLibrary()
    assert.ok(E.isRight(library))
    const { open } = library.right
    const strdup = loadLibrary(null).func('strdup', 'void *', ['str']) as (text: string) => bigint
    const failing = (errno: string): typeof open =>
      new Proxy(open, {
        get:
          () =>
          (_options: bigint, path: string, error: [bigint | null], done: (...result: null[]) => void) => {
            error[0] = strdup(`IO error: While lock file: ${path}/LOCK: ${errno}`)
            done(null, null)
          },
      })
    const errorAt = async (errno: string): Promise<string | undefined> => {
      const opened = await openRocksKv({ ...library.right, open: failing(errno) }, directory(), {
        create: true,
      })()
      return E.isLeft(opened) ? opened.left._tag : undefined
    }
    assert.equal(await errorAt('No locks available'), 'StoreFailed')
    assert.equal(await errorAt('Resource temporarily unavailable'), 'StoreLocked')
  })

  it('logs commits in order, and fsyncs each group that has a durable one, by the counters of RocksDB', async () => {
    const loaded = await rocksdbLibrary()
    assert.ok(E.isRight(loaded))
    const library = loaded.right
    let db = 0n
    const write = new Proxy(library.write, {
      get:
        (target) =>
        (...args: Parameters<typeof target.async>) => {
          db = args[0]
          target.async(...args)
        },
    })
    const kv = await right(openRocksKv({ ...library, write }, directory(), { create: true }))
    const durable = new Set<Transaction>()
    const written: Transaction[] = []
    const expected = { writes: 0, syncs: 0 }
    assert.ok(kv.watchWrites !== undefined)
    kv.watchWrites((group) => {
      written.push(...group)
      expected.writes++
      if (group.some((transaction) => durable.has(transaction))) expected.syncs++
    })
    // Each sequence of five durable and other commits. Those that queue up behind a write become a group.
    for (let bits = 0; bits < 32; bits++) {
      const issued = [0, 1, 2, 3, 4].map((at) => transactionOf([put('p', `${bits}/${at}`, bytes('v'))]))
      for (const [at, transaction] of issued.entries()) if ((bits >> at) % 2 === 1) durable.add(transaction)
      await Promise.all(issued.map((one) => right(kv.commit(one, { sync: durable.has(one) }))))
      assert.deepEqual(written.splice(0), issued)
      const counts = /Cumulative WAL: (\d+) writes, (\d+) syncs/.exec(
        library.property(db, 'rocksdb.dbstats') ?? '',
      )
      assert.deepEqual(
        { writes: Number(counts?.[1]), syncs: Number(counts?.[2]) },
        expected,
        `sequence ${bits}`,
      )
    }
    await right(kv.close)
  })

  it('opens a store that an earlier version of the engine has written', async () => {
    const path = directory()
    cpSync('test/fixture/store/rocksdb-6.17', path, { recursive: true })
    const kv = await open(path, false)
    const entries = entriesOf(kv)
    await right(kv.close)
    assert.deepEqual(
      entries.map(([key, value]) => [key, value.toString()]),
      [
        ['auth\0k\udcff', ''],
        ['monitor\0magic', 'm'],
        ['paxos\x002', 'two'],
        ['paxos\x003', 'three'],
        ['paxos\x004', 'four'],
      ],
    )
  })
})
