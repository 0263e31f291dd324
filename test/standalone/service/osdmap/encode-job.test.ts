/** The tests count how often CRUSH maps a PG: the most expensive part of an epoch in a large cluster. */
import assert from 'node:assert/strict'
import { Memo } from '#base/memo.ts'
import { runWithinBudget } from '#base/work.ts'
import { type PgKey, pgKey } from '#ceph/codec/type/pg-key.ts'
import { OSD_STATE, OSD_WEIGHT_IN } from '#ceph/map/osd-map/constant.ts'
import type { UpmapItems } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { encodePending } from '#service/osdmap/encode.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { NO_CREATING_PGS } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import type { OsdmapPending } from '#service/osdmap/state.ts'
import { crushRuns } from '#tools/harness/crush-runs.ts'
import type { Harness } from '#tools/harness/service/context.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'

const OSDS = 64
const GROUPS = 512
const CHUNK = 100

/** A cluster in which each group has an upmap to the neighbour of its first OSD, and every fourth a temporary mapping. */
const withExceptions = (): Harness<'osdmap'> => {
  const harness = freshOsdmap()
  const { fsid, epoch } = harness.state.map
  const map = { ...harness.state.map, ...largeMap(OSDS, GROUPS), fsid, epoch }
  const pgUpmapItems = new Map<PgKey, UpmapItems>()
  const pgTemp = new Map<PgKey, readonly number[]>()
  for (let seed = 0; seed < GROUPS; seed++) {
    const pg = pgKey({ pool: 1n, seed })
    const [first = -1, ...others] = placementOf(map, pg).up
    pgUpmapItems.set(pg, [[first, first ^ 1]])
    if (seed % 4 === 0) pgTemp.set(pg, [...others, first])
  }
  const creatingPgs = { ...NO_CREATING_PGS, lastScanEpoch: epoch, createdPools: new Set([1n]) }
  const osdmap = { ...harness.state, map: { ...map, pgUpmapItems, pgTemp }, creatingPgs }
  harness.context = { ...harness.context, services: { ...harness.context.services, osdmap } }
  return harness
}

const pendingOf = ({ context }: Harness<'osdmap'>, change: Partial<OsdmapPending['inc']>): OsdmapPending =>
  withInc(osdmapService.createPending(context), change)

describe('an epoch of a cluster with many upmaps and temporary mappings', () => {
  it('recomputes the placement of no PG when an OSD goes down', () => {
    const harness = withExceptions()
    const pending = pendingOf(harness, { newState: new Map([[3, OSD_STATE.UP]]) })
    assert.equal(
      crushRuns(harness.state.map.crush, () => harness.propose(pending)),
      0,
    )
    assert.equal(harness.state.map.pgUpmapItems.size, GROUPS)
  })

  it('recomputes only the placements with an OSD whose weight changes', () => {
    const harness = withExceptions()
    const pending = pendingOf(harness, { newWeight: new Map([[3, OSD_WEIGHT_IN / 2]]) })
    const runs = crushRuns(harness.state.map.crush, () => harness.propose(pending))
    assert.ok(runs > 0 && runs < GROUPS / 8, `${runs} runs`)
  })

  it('is prepared in chunks when the weight of an OSD changes and no placement is cached', () => {
    const harness = withExceptions()
    Memo.clear()
    const pending = pendingOf(harness, { newWeight: new Map([[3, OSD_WEIGHT_IN / 2]]) })
    const work = encodePending(harness.context, pending)
    const runs: number[] = []
    const ends: unknown[] = []
    while (ends.at(-1) === undefined)
      runs.push(
        crushRuns(harness.state.map.crush, () =>
          ends.push(runWithinBudget(work, harness.context.store, CHUNK - 1)),
        ),
      )
    assert.ok(Math.max(...runs) <= CHUNK && runs.reduce((a, b) => a + b) >= GROUPS, runs.join())
  })
})
