import assert from 'node:assert/strict'
import { fsMapBytes, INITIAL_FS_MAP } from '#ceph/map/fs-map/fs-map.ts'
import { initialMgrMap, mgrMapBytes } from '#ceph/map/mgr-map/mgr-map.ts'
import { osdMapBytes, osdMapCrc, decodeOsdMap } from '#ceph/map/osd-map/codec.ts'
import { decodeIncremental, fullCrcOf } from '#ceph/map/osd-map/incremental-codec.ts'
import { INITIAL_OSD_MAP_OPTIONS, initialOsdMap } from '#ceph/map/osd-map/initial.ts'
import { put, putU64, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { mgrstatService } from '#service/mgrstat/service.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { pendingOps } from '#tools/harness/service/completed.ts'
import { testContext } from '#tools/harness/service/context.ts'
import { initialIncremental } from './initial-incremental.ts'

describe('first maps of a cluster have the bytes of a real monitor', () => {
  it('MgrMap', () => {
    assert.deepEqual(mgrMapBytes(initialMgrMap()), fixture('map/mgr-1.bin'))
  })

  it('FSMap', () => {
    assert.deepEqual(fsMapBytes(INITIAL_FS_MAP), fixture('map/mdsmap-1.bin'))
  })

  it('mgrstat', () => {
    const real = fixture('map/mgrstat-1.bin')
    const context = testContext({ mgrstat: mgrstatService.initial })
    const store = StoreView.empty.apply(
      transactionOf([putU64('mgrstat', 'last_committed', 1n), put('mgrstat', '1', real)]),
    )
    const { modified } = mgrstatService.updateFromPaxos(
      { ...context, store },
      mgrstatService.initial,
      'everything',
    ).serviceMap
    const first = mgrstatService.createInitial(context)
    const written = pendingOps(mgrstatService, context, {
      ...first,
      serviceMap: { ...first.serviceMap, modified },
    }).find((op) => op.prefix === 'mgrstat' && op.key === '1')
    assert.ok(written?.type === 'put')
    assert.deepEqual(written.value, real)
  })

  // That cluster was made with osd_crush_chooseleaf_type = 0.
  const realFull = fixture('map/osdmap-full_1.bin')
  const { fsid, created } = decoded(decodeOsdMap, realFull)
  const map = initialOsdMap(fsid, created, { ...INITIAL_OSD_MAP_OPTIONS, failureDomain: 0 })

  it('OSDMap', () => {
    assert.equal(realFull.length, 646)
    assert.deepEqual(osdMapBytes(map), realFull)
  })

  it('OSDMap incremental', () => {
    const real = fixture('map/osdmap-1.bin')
    assert.equal(real.length, 882)
    const { bytes, fullBytes } = initialIncremental(map, decoded(decodeIncremental, real).modified)
    assert.deepEqual(bytes, real)
    assert.equal(fullCrcOf(bytes), osdMapCrc(fullBytes))
  })
})
