/** What a view must show, however much of it is already on the disk; run on each adapter of the store. */
import * as fc from 'fast-check'
import assert from 'node:assert/strict'
import { byBytes } from '#base/ordered.ts'
import { combinedKey, splitKey } from '#ceph/store/key.ts'
import { eraseRange, transactionOf, type Op } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { faultyDisk, untilRead } from '#tools/harness/store/faulty-disk.ts'
import { right } from '#tools/harness/store/right.ts'
import { anyOps } from './kv-contract.ts'

type Model = Map<string, Buffer>

const PREFIXES = ['a', 'b', 'paxos']
const KEYS = ['', '1', '10', '2', '9', 'é', '\udc80']

const applied = (model: Model, ops: readonly Op[]): void => {
  for (const op of ops) {
    const key = combinedKey(op.prefix, op.key)
    if (op.type === 'put') model.set(key, op.value)
    if (op.type === 'erase') model.delete(key)
    if (op.type !== 'eraseRange') continue
    const end = combinedKey(op.prefix, op.endKey)
    for (const one of [...model.keys()])
      if (byBytes(key, one) <= 0 && byBytes(one, end) < 0) model.delete(one)
  }
}

const sorted = (model: Model): readonly (readonly [prefix: string, key: string, value: Buffer])[] =>
  [...model]
    .sort(([a], [b]) => byBytes(a, b))
    .map(([combined, value]) => [...splitKey(combined), value] as const)

/** One read of the disk in this many misses; a range over all keys needs fewer reads. */
const READS_PER_MISS = 31

const shows = (view: StoreView, model: Model): void => {
  const all = sorted(model)
  assert.deepEqual(
    untilRead(() => [...view.after(undefined)]),
    all,
  )
  for (const prefix of PREFIXES) {
    const own = all.filter(([p]) => p === prefix)
    for (const key of KEYS) {
      const from = own.filter(([, k]) => byBytes(k, key) >= 0)
      assert.deepEqual(
        untilRead(() => view.get(prefix, key)),
        model.get(combinedKey(prefix, key)),
      )
      assert.equal(
        untilRead(() => view.has(prefix, key)),
        model.has(combinedKey(prefix, key)),
      )
      assert.deepEqual(
        untilRead(() => [...view.range(prefix, key)]),
        from.map(([, k, value]) => [k, value]),
      )
      assert.deepEqual(
        untilRead(() => [...view.range(prefix, key, '2')]).map(([k]) => k),
        from.map(([, k]) => k).filter((k) => byBytes(k, '2') < 0),
      )
      assert.deepEqual(
        untilRead(() => [...view.keys(prefix, key)]),
        own.map(([, k]) => k).filter((k) => k.startsWith(key)),
      )
    }
    const rest = all.filter(([p, k]) => byBytes(combinedKey(p, k), combinedKey(prefix, '2')) > 0)
    assert.deepEqual(
      untilRead(() => [...view.after([prefix, '2'])]),
      rest,
    )
  }
}

/**
 * Apply orders a transaction. Write writes the oldest ordered one to the disk. Flushed tells the view that it is written.
 */
const anyStep = fc.oneof(
  anyOps.map((ops) => ({ _tag: 'Apply', ops }) as const),
  fc.constant({ _tag: 'Write' } as const),
  fc.constant({ _tag: 'Flushed' } as const),
)

export const viewContract = (open: () => Promise<Kv>): void => {
  it('has a view with the same contents as a map, however much is already on the disk', async () => {
    const kv = await open()
    const commit = (ops: readonly Op[]): Promise<void> =>
      right(kv.commit(transactionOf(ops), { sync: false }))
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 20 }), async (steps) => {
        await commit(PREFIXES.map((prefix) => eraseRange(prefix, '', '\uffff')))
        const model: Model = new Map()
        const ordered: (readonly Op[])[] = []
        let written = 0
        let reads = 0
        let view = StoreView.over(
          faultyDisk(kv.disk, (miss) => (++reads % READS_PER_MISS === 0 ? miss : undefined)),
        )
        for (const step of steps) {
          if (step._tag === 'Apply') {
            applied(model, step.ops)
            view = view.apply(transactionOf(step.ops))
            ordered.push(step.ops)
          } else if (step._tag === 'Write') {
            const next = ordered[written]
            if (next !== undefined) await commit(next)
            written = Math.min(written + 1, ordered.length)
          } else if (written > 0) {
            ordered.shift()
            written -= 1
            view = view.withOldestFlushed()
          }
          shows(view, model)
        }
      }),
      { numRuns: 50 },
    )
    await right(kv.close)
  })
}
