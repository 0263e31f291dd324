import assert from 'node:assert/strict'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { emptyIncremental } from '#ceph/map/osd-map/incremental.ts'
import { initialOsdMap } from '#ceph/map/osd-map/initial.ts'
import { liveBytes } from '#tools/harness/live-bytes.ts'
import { right } from './sequence.ts'

const FSID = '11111111-2222-3333-4444-555555555555'
const NOW = utimeOfMs(1_700_000_000_000)
const EPOCHS = 50

describe('the OSDs of old epochs', () => {
  it('are freed while the first and the newest osdmap are in use', async () => {
    const first = initialOsdMap(FSID, NOW)
    let map = first
    const arrays = Array.from({ length: EPOCHS }, (_, i) => {
      const inc = {
        ...emptyIncremental(FSID, map.epoch + 1, NOW),
        newMaxOsd: 10,
        newWeight: new Map([[0, i]]),
      }
      map = right(applyIncremental(map, inc))
      osdMapBytes(map)
      return new WeakRef(map.osds)
    })
    await liveBytes()
    const live = arrays.flatMap((array, i) => (array.deref() === undefined ? [] : [i]))
    assert.deepEqual(live, [EPOCHS - 1])
    assert.equal(map.epoch, first.epoch + EPOCHS)
  })
})
