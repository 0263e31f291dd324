import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { compact, erase, eraseRange } from '#ceph/store/transaction.ts'
import { Compactions, DEAD_BYTES_FREE } from '#io/rocksdb/compactions.ts'

const MIB = 1 << 20
const TRIM_END = compact('p', '0', '1')

/** A database with 100 MiB of live data, in which each erased key or range takes one more MiB. */
const storeOf = () => {
  const db = { tableBytes: 100 * MIB, compactions: 0, measurements: 0 }
  const answer =
    <A>(run: () => A) =>
    () =>
      Promise.resolve(E.right(run()))
  const compactions = new Compactions({
    liveTableBytes: () => answer(() => db.tableBytes),
    tableBytesIn: (ranges) =>
      answer(() => {
        db.measurements += 1
        db.tableBytes += ranges.length * MIB
        return ranges.length * MIB
      }),
    compact: () =>
      answer(() => {
        db.compactions += 1
        db.tableBytes = 100 * MIB
      }),
  })
  return { db, compactions }
}

const erasures = (count: number) => Array.from({ length: count }, (_, key) => erase('p', `${key}`))
const ENOUGH = 100 + DEAD_BYTES_FREE / MIB

describe('the compaction of a store', () => {
  it('happens at the trim after which the dead bytes exceed the live ones by the free amount, each time', async () => {
    const { db, compactions } = storeOf()
    for (const round of [0, 1]) {
      await compactions.written([...erasures(ENOUGH - 1), TRIM_END])
      assert.equal(db.compactions, round)
      await compactions.written([...erasures(1), TRIM_END])
      assert.equal(db.compactions, round + 1)
    }
  })

  it('counts keys that were erased without a trim, but waits for a trim', async () => {
    const { db, compactions } = storeOf()
    for (const op of erasures(1000)) await compactions.written([op])
    assert.deepEqual([db.compactions, db.measurements], [0, 3])
    await compactions.written([TRIM_END])
    assert.equal(db.compactions, 1)
  })

  it('measures an erased range before anything is written into it', async () => {
    const { db, compactions } = storeOf()
    await compactions.written([eraseRange('p', '', 'z')])
    assert.equal(db.measurements, 1)
  })

  it("counts from zero after an operator's compaction", async () => {
    const { db, compactions } = storeOf()
    await compactions.written([...erasures(ENOUGH - 1), TRIM_END])
    await compactions.compact()
    await compactions.written([...erasures(ENOUGH - 1), TRIM_END])
    assert.equal(db.compactions, 1)
  })
})
