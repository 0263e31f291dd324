import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { emptyIncremental } from '#ceph/map/osd-map/incremental.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { purgedRangeOf, purgedSnapOps } from '#service/osdmap/pool/snap-key.ts'
import { testContext } from '#tools/harness/service/context.ts'

const POOL = 1n
const SNAPS = Array.from({ length: 12 }, (_, at) => BigInt(at + 1))

const purge = (store: StoreView, snaps: readonly bigint[], epoch: number): StoreView => {
  const context = testContext({}, { store })
  return store.apply(
    transactionOf(
      purgedSnapOps(
        context,
        emptyIncremental(context.fsid, epoch, UTIME_ZERO),
        new Map([[POOL, new Set(snaps)]]),
      ),
    ),
  )
}

describe('the records of purged snapshots', () => {
  it('contain exactly the purged snapshots, however these are distributed over epochs', async () => {
    await fc.assert(
      fc.property(fc.array(fc.subarray(SNAPS), { maxLength: 4 }), (epochs) => {
        const store = epochs.reduce(purge, StoreView.empty)
        assert.deepEqual(
          SNAPS.filter((snap) => purgedRangeOf(store, POOL, snap) !== undefined),
          SNAPS.filter((snap) => epochs.flat().includes(snap)),
        )
      }),
      { examples: [[[[5n], [4n, 6n]]]] },
    )
  })
})
