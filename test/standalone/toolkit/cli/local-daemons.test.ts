import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { plannedIds, type DaemonCounts } from '#toolkit/launch/daemon/local-daemons.ts'

describe('the planned daemons of a cluster', () => {
  const NONE: DaemonCounts = { mgr: undefined, osd: undefined, mds: undefined }
  const planned = (names: readonly string[], counts: Partial<DaemonCounts> = {}): string => {
    const ids = plannedIds(names, { ...NONE, ...counts })
    return E.isLeft(ids)
      ? ids.left
      : [...ids.right.mgr, '|', ...ids.right.osd, '|', ...ids.right.mds].join(' ')
  }

  it('are none when none exist and none are requested', () => {
    assert.equal(planned(['ceph.conf', 'mon.a', 'osd.0.log']), '| |')
  })

  it('are those in its directory, and new ones up to the requested number', () => {
    assert.equal(planned(['osd.0', 'osd.2', 'mgr.x', 'mds.a']), 'x | 0 2 | a')
    assert.equal(planned(['osd.0', 'osd.2', 'mgr.x'], { osd: 4, mgr: 2 }), 'x y | 0 2 1 3 |')
  })

  it('include the daemons that they depend on, unless 0 of those are requested', () => {
    assert.equal(planned([], { osd: 2 }), 'x | 0 1 |')
    assert.equal(planned([], { mds: 1 }), 'x | 0 | a')
    assert.equal(planned([], { osd: 1, mgr: 0 }), '| 0 |')
    assert.equal(planned(['osd.0'], { osd: 2 }), '| 0 1 |')
    assert.equal(planned([], { mds: 1, osd: 0 }), 'metadata servers need at least one OSD')
  })

  it('cannot be fewer than already exist, nor more than the maximum', () => {
    assert.match(planned(['osd.0', 'osd.1'], { osd: 1 }), /^already has 2 OSDs; start it without --osds /)
    assert.equal(planned([], { mgr: 4 }), 'the number of managers must be from 0 to 3, not 4')
    assert.equal(planned([], { osd: NaN }), 'the number of OSDs must be from 0 to 100, not NaN')
  })
})
