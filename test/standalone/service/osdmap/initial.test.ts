import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { runWithinBudget } from '#base/work.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { msOfUtime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { decodeOsdMap, osdMapBytes, osdMapCrc } from '#ceph/map/osd-map/codec.ts'
import { OSD_STATE, OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import { decodeIncremental, incrementalBytes } from '#ceph/map/osd-map/incremental-codec.ts'
import { emptyOsdMap, NO_OSD } from '#ceph/map/osd-map/osd-map.ts'
import { encodeStoredU64 } from '#ceph/store/key.ts'
import { eraseRange, put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { encodePending } from '#service/osdmap/encode.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { Harness, testOptions, testContext } from '#tools/harness/service/context.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'

/**
 * The osdmap's part of the third value that a real quorum of three committed (test/fixture/map/README.md). A monitor's clock
 * counts milliseconds in a double, which is too coarse for the recorded nanoseconds: both sides are rounded alike.
 */
const recorded = () => {
  const map = decoded(decodeOsdMap, fixture('map/osdmap-full_1.bin'))
  const inc = decoded(decodeIncremental, fixture('map/osdmap-1.bin'))
  const createdMs = msOfUtime(map.created)
  const modifiedMs = msOfUtime(inc.modified)
  const full = osdMapBytes({ ...map, created: utimeOfMs(createdMs), modified: utimeOfMs(createdMs) })
  const incremental = { ...inc, modified: utimeOfMs(modifiedMs), fullmap: full }
  return {
    fsid: map.fsid,
    createdMs,
    modifiedMs,
    full,
    bytes: incrementalBytes(incremental, osdMapCrc(full)),
  }
}

describe('the first osdmap', () => {
  it('is proposed with the same operations, order and bytes as on a real monitor', () => {
    const { fsid, createdMs, modifiedMs, full, bytes } = recorded()
    const context = testContext(
      { osdmap: osdmapService.initial },
      {
        fsid,
        now: createdMs,
        // The option with which that cluster was created.
        options: testOptions({ osd_crush_chooseleaf_type: '0' }),
      },
    )
    const harness = new Harness(osdmapService, context)
    const pending = osdmapService.createInitial(context)
    harness.wait(modifiedMs - createdMs)
    harness.propose(pending)
    assert.deepEqual(harness.ops, [
      put('osd_pg_creating', 'creating', fixture('map/osd_pg_creating-creating.bin')),
      eraseRange('osd_snap', 'removed_snap_', 'removed_snap`'),
      eraseRange('osd_snap', 'removed_epoch_', 'removed_epoch`'),
      put('osdmap', 'full_1', full),
      put('osdmap', '1', bytes),
      put('osdmap', 'last_committed', encodeStoredU64(1n)),
      put('osdmap', 'first_committed', encodeStoredU64(1n)),
      put('health', 'osdmap', fixture('map/health-osdmap.bin')),
    ])
  })

  it('has epoch 1 once it is committed', () => {
    const { state } = Harness.created(osdmapService)
    assert.equal(state.map.epoch, 1)
    assert.deepEqual([state.firstCommitted, state.lastCommitted], [1n, 1n])
    assert.equal(state.map.pools.size, 0)
  })

  it('has the OSDs and flags of the map given to mkfs, but the fsid of this cluster', () => {
    const given = {
      ...emptyOsdMap(defaultCrushMap(0)),
      flags: OSDMAP_FLAG.NOOUT,
      osds: [{ ...NO_OSD, state: OSD_STATE.EXISTS }],
    }
    const store = StoreView.empty.apply(transactionOf([put('mkfs', 'osdmap', osdMapBytes(given))]))
    const harness = new Harness(osdmapService, testContext({ osdmap: osdmapService.initial }, { store }))
    harness.propose(osdmapService.createInitial(harness.context))
    const { map } = harness.state
    assert.deepEqual([map.epoch, map.fsid, map.osds], [1, harness.context.fsid, given.osds])
    assert.equal(map.flags & OSDMAP_FLAG.NOOUT, OSDMAP_FLAG.NOOUT)
    assert.equal(map.requireOsdRelease, RELEASE.pacific)
  })

  it('is built from a large given map in chunks, which decode the OSDs only twice', () => {
    const osds = 3000
    const store = StoreView.empty.apply(
      transactionOf([put('mkfs', 'osdmap', osdMapBytes(largeMap(osds, 8)))]),
    )
    const harness = new Harness(osdmapService, testContext({ osdmap: osdmapService.initial }, { store }))
    // Each OSD has one envelope, and the rest of the map a few.
    const envelopes = mock.method(Reader.prototype, 'versioned')
    const decodes: number[] = []
    const counted = <A>(run: () => A): A => {
      envelopes.mock.resetCalls()
      const result = run()
      decodes.push(Math.round(envelopes.mock.callCount() / osds))
      return result
    }
    try {
      const pending = counted(() => osdmapService.createInitial(harness.context))
      const work = encodePending(harness.context, pending)
      while (counted(() => runWithinBudget(work, store, 0)) === undefined);
    } finally {
      envelopes.mock.restore()
    }
    assert.deepEqual([decodes[0], decodes.filter((count) => count > 0)], [0, [1, 1]])
  })
})
