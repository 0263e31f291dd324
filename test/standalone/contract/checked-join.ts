/** Checks the joined incremental of an osdmap epoch after each of its steps. */
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { withSizesOfRelease } from '#ceph/map/crush/rule-edit.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import { countInOsds, countOsds, countUpOsds, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { joining } from '#service/osdmap/join/join.ts'
import { projectedMap } from '#service/osdmap/projected.ts'
import { differences, differenceText } from '#tools/harness/service/random/differences.ts'

/** Two fields describe only the last incremental, which for the working map is the last step. */
const contentOf = (map: OsdMap) => ({
  bytes: osdMapBytes({
    ...map,
    epoch: 0,
    newRemovedSnaps: new Map(),
    newPurgedSnaps: new Map(),
  }),
  counts: [countOsds(map), countUpOsds(map), countInOsds(map)],
})

/** The index of pool names that Ceph's programs keep. Source: ceph src/osd/OSDMap.cc OSDMap::apply_incremental. */
const nameIndexAfter = (
  { poolNames }: OsdMap,
  { newPoolNames, oldPools }: Incremental,
): ReadonlyMap<string, bigint> => {
  const names = new Map(poolNames)
  const index = new Map([...poolNames].map(([id, name]) => [name, id]))
  for (const [id, name] of [...newPoolNames].sort(([a], [b]) => Number(a - b))) {
    index.delete(names.get(id) ?? '')
    names.set(id, name)
    index.set(name, id)
  }
  for (const id of oldPools) index.delete(names.get(id) ?? '')
  return index
}

/**
 * During `run`, the joined incremental must give the working map byte for byte, in which Ceph finds each pool by its name. Returns how many
 * steps have shared an epoch.
 */
export const withCheckedJoins = (run: () => void): number => {
  const { join } = joining
  const wrong: string[] = []
  let shared = 0
  const checkedJoin: typeof join = (context, working, step, author) => {
    const joined = join(context, working, step, author)
    const committed = context.services.osdmap.map
    if (joined === undefined || working.state.map === committed) return joined
    shared++
    const { inc, crush } = joined.pending
    const atOnce = projectedMap(
      committed,
      crush === undefined
        ? inc
        : { ...inc, crush: crushMapBytes(withSizesOfRelease(crush, context.release)) },
    )
    try {
      assert.ok(
        isDeepStrictEqual(contentOf(atOnce), contentOf(joined.state.map)),
        differences(atOnce, joined.state.map).map(differenceText).join(),
      )
      assert.deepEqual(
        nameIndexAfter(committed, inc),
        new Map([...atOnce.poolNames].map(([id, name]) => [name, id])),
      )
    } catch (error) {
      // The monitor would catch it, as the internal error of a request.
      wrong.push(`epoch ${inc.epoch}: ${String(error).slice(0, 600)}`)
    }
    return joined
  }
  Object.assign(joining, { join: checkedJoin })
  try {
    run()
  } finally {
    Object.assign(joining, { join })
  }
  assert.deepEqual(wrong.slice(0, 3), [])
  return shared
}
