import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { OSD_STATE, OSD_WEIGHT_IN } from '#ceph/map/osd-map/constant.ts'
import { NO_OSD } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '#service/contract.ts'
import { newOsdLeaderState, withBeacon, type OsdLeaderState } from '#service/osdmap/leader-state.ts'
import { createPending, withRetainedLeaderState } from '#service/osdmap/pending.ts'
import { newCreatingPg, NO_CREATING_PGS } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { INITIAL_OSDMAP_STATE, type OsdmapState } from '#service/osdmap/state.ts'
import { checkUntrimmedMaps } from '#service/osdmap/untrimmed.ts'
import { testContext } from '#tools/harness/service/context.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'

const NOW = Date.UTC(2026, 0, 2)
const LAST = 5000
const GROUPS = 4
const [UP, DOWN] = [0, 1]

const contextOf = (changes: Partial<OsdmapState> = {}, downAt = LAST): Context => {
  const inAndDown = {
    ...NO_OSD,
    state: OSD_STATE.EXISTS,
    weight: OSD_WEIGHT_IN,
    info: { ...NO_OSD.info, downAt },
  }
  const whole = largeMap(2, GROUPS)
  const map = { ...whole, epoch: LAST, osds: whole.osds.map((osd, id) => (id === DOWN ? inAndDown : osd)) }
  const osdmap = {
    ...INITIAL_OSDMAP_STATE,
    firstCommitted: 100n,
    lastCommitted: BigInt(LAST),
    map,
    ...changes,
  }
  return testContext({ osdmap })
}

const reported = (
  osd: number,
  epoch: number,
  cleanEpoch: number,
  leaderState = newOsdLeaderState(NOW),
): OsdLeaderState =>
  withBeacon(
    leaderState,
    osd,
    { atMs: NOW, intervalSec: 300, epoch },
    Array.from({ length: GROUPS }, (_, seed) => ({ pool: 1n, seed })),
    cleanEpoch,
  )

const details = (context: Context, leaderState: OsdLeaderState): readonly string[] =>
  checkUntrimmedMaps(context, leaderState).flatMap(([, { detail }]) => detail)

describe('the check for osdmaps that are not trimmed', () => {
  it('names the OSD that is down and in, and names the remedy', () => {
    const leaderState = reported(UP, LAST, LAST, reported(DOWN, 120, 110))
    const [[code, { summary }] = ['', { summary: '' }]] = checkUntrimmedMaps(contextOf(), leaderState)
    assert.equal(code, 'MON_OSDMAP_NOT_TRIMMED')
    assert.match(summary, /^4901 osdmaps are kept, from epoch 100 on: osd\.1 is down and in/)
    assert.deepEqual(details(contextOf(), leaderState), [
      'osd.1 is down and in, and may need the osdmaps after 120: start it, or mark it out',
    ])
  })

  it('names that OSD first when the PGs were last clean a little earlier, also on a new leader', () => {
    const lines = [
      'osd.1 is down and in, and may need the osdmaps after 155: start it, or mark it out',
      "pool 'pool1': its placement groups were last known to be all clean in epoch 150",
    ]
    assert.deepEqual(details(contextOf(), reported(UP, LAST, 150, reported(DOWN, 155, 150))), lines)
    assert.deepEqual(details(contextOf({}, 155), reported(UP, LAST, 150)), lines)
  })

  it('names the pool that is not clean', () => {
    assert.deepEqual(details(contextOf(), reported(UP, LAST, 150)), [
      "pool 'pool1': its placement groups were last known to be all clean in epoch 150",
    ])
  })

  it('counts the PGs about which a new leader has no report', () => {
    assert.deepEqual(details(contextOf(), newOsdLeaderState(NOW)), [
      "pool 'pool1': 4 of 4 placement groups have not been reported to this leader yet",
    ])
  })

  it('names the pool whose PGs are being created', () => {
    const pgs = new Map([[pgKey({ pool: 1n, seed: 0 }), newCreatingPg(1, { sec: 0, nsec: 0 })]])
    const creatingPgs = { ...NO_CREATING_PGS, pgs }
    assert.deepEqual(details(contextOf({ creatingPgs }), reported(UP, LAST, 150)), [
      "pool 'pool1': 1 placement groups are still being created",
    ])
  })

  it('is not raised while few osdmaps are kept, or when they are about to be trimmed', () => {
    const few = contextOf({ firstCommitted: BigInt(LAST - 1400) })
    assert.deepEqual(details(few, newOsdLeaderState(NOW)), [])
    assert.deepEqual(details(contextOf(), reported(UP, LAST, LAST)), [])
  })
})

describe('the state of a leader that is elected again', () => {
  it('measure their timeouts on the monotonic clock, also after the time of day was set', () => {
    const context = { ...contextOf(), now: NOW + 3_600_000, steadyMs: NOW }
    const { osdEpochs, cleanEpochs } = reported(UP, LAST, LAST)
    const { leaderState } = withRetainedLeaderState(context, createPending(context), {
      osdEpochs,
      cleanEpochs,
    })
    assert.deepEqual([leaderState.sinceMs, leaderState.downSinceMs.get(DOWN)], [NOW, NOW])
  })
})
