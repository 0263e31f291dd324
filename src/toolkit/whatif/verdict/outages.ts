/** What is unavailable before the first step. The steps are not blamed for it, but an all-clear must not hide it. */
import { OSDMAP_FLAG, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from '../dumps.ts'
import type { PgTracker } from './pg-tracker.ts'

const blockedBy = ({ flags, pools, poolNames }: OsdMap): readonly string[] => [
  ...((flags & (OSDMAP_FLAG.PAUSERD | OSDMAP_FLAG.PAUSEWR)) === 0 ? [] : ['all clients are paused']),
  ...((flags & OSDMAP_FLAG.FULL) === 0 ? [] : ['the cluster is marked full']),
  ...[...pools].flatMap(([id, pool]) => [
    ...((pool.flags & POOL_FLAG.FULL) === 0n ? [] : [`pool ${poolNames.get(id) ?? ''} is full`]),
    ...((pool.flags & POOL_FLAG.EIO) === 0n ? [] : [`pool ${poolNames.get(id) ?? ''} fails all requests`]),
  ]),
]

/** The outages that the steps up to `map` do not end, as parts of a sentence. */
export const existingOutages = (
  { map: first, inactivePgs = 0 }: Snapshot,
  map: OsdMap,
  tracker: PgTracker,
): readonly string[] => {
  const { before, still } = tracker.countInactive()
  // A report does not name its inactive PGs, so those that the map does not explain may stay inactive.
  const count = still + Math.max(0, inactivePgs - before)
  const blocked = blockedBy(first)
  return [
    ...(count === 0 ? [] : [`${count} PGs are inactive, and would stay so`]),
    ...blockedBy(map).filter((outage) => blocked.includes(outage)),
  ]
}
