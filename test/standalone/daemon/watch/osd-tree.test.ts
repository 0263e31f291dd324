import assert from 'node:assert/strict'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { NO_OSD, type Osd } from '#ceph/map/osd-map/osd-map.ts'
import { buildOsdTree } from '#daemon/watch/osd-tree.ts'
import { placementMap } from '#test/standalone/ceph/map/osd-map/placement-map.ts'

describe('the tree of OSDs on the status page', () => {
  it('shows the state of each OSD, and the number of OSDs below each bucket', () => {
    const { rows, counts, hiddenCount } = buildOsdTree(placementMap())
    assert.deepEqual([counts, hiddenCount], [{ osds: 11, up: 10, in: 10 }, 0])
    const osd = (id: number): unknown => {
      const row = rows.find(({ name }) => name === `osd.${id}`)
      return row !== undefined && 'state' in row ? [row.state, row.isIn, row.reweight] : row
    }
    assert.deepEqual([0, 3, 4, 5, 7].map(osd), [
      ['up', true, 1],
      ['down', true, 1],
      ['up', true, 0.5],
      ['missing', false, 0],
      ['up', false, 0],
    ])
    for (const [at, row] of rows.entries()) {
      if (!('counts' in row)) continue
      const end = rows.findIndex(({ depth }, i) => i > at && depth <= row.depth)
      const below = rows.slice(at + 1, end < 0 ? undefined : end)
      assert.equal(row.counts.osds, below.filter((one) => 'state' in one).length, row.name)
      assert.equal(row.counts.up, below.filter((one) => 'state' in one && one.state === 'up').length)
    }
  })

  it('lists only the faulty ones of thousands of OSDs', () => {
    const healthy: Osd = { ...NO_OSD, state: OSD_STATE.EXISTS | OSD_STATE.UP, weight: 0x10000 }
    const osds = Array.from({ length: 5000 }, (_, id) =>
      id % 1000 === 999 ? { ...healthy, state: OSD_STATE.EXISTS } : healthy,
    )
    const { rows, counts, hiddenCount } = buildOsdTree({ ...placementMap(), osds })
    assert.deepEqual(counts, { osds: 5000, up: 4995, in: 5000 })
    assert.deepEqual(
      rows.filter((row) => 'state' in row).map(({ name }) => name),
      ['osd.999', 'osd.1999', 'osd.2999', 'osd.3999', 'osd.4999'],
    )
    assert.equal(hiddenCount, 4995)
  })
})
