/** The limits of a prediction that apply to this cluster and this change: unknown inputs, and effects that are left out. */
import { releaseName } from '../codec/type/release.ts'
import { AUTOSCALE_MODES, OSDMAP_FLAG, osdMapFlagNames } from '../map/osd-map/constant.ts'
import { osdIds, osdIsIn, osdIsUp } from '../map/osd-map/osd-map.ts'
import { isStretchPool } from '../map/osd-map/pool.ts'
import { NEWEST_TESTED_RELEASE } from '../map/release.ts'
import { mapOf } from './copy.ts'
import type { Snapshot } from './dumps.ts'
import type { OsdChange } from './fullness.ts'
import { sumOf } from './health.ts'
import type { Change, PoolChange } from './movement.ts'

const RECOVERY_BLOCKING_FLAGS = OSDMAP_FLAG.NOBACKFILL | OSDMAP_FLAG.NORECOVER | OSDMAP_FLAG.NOREBALANCE

const caveatIf = (applies: boolean, text: string): readonly string[] => (applies ? [text] : [])

const snapshotCaveats = (
  { statistics, settings, fileSystems }: Snapshot,
  release: number,
): readonly string[] => [
  ...caveatIf(statistics === undefined, 'There are no statistics, so only PGs are counted.'),
  ...caveatIf(settings === undefined, "The monitors' options are unknown, so their defaults apply."),
  ...caveatIf(fileSystems === undefined, 'File systems are unknown, so their pools are not protected.'),
  ...caveatIf(release > NEWEST_TESTED_RELEASE, `Release ${releaseName(release)} has not been tried.`),
]

const poolCaveats = (change: Change, pools: readonly PoolChange[]): readonly string[] => {
  const [before, after] = [mapOf(change.before), mapOf(change.after)]
  const unknownCount = change.statistics === undefined ? 0 : sumOf(pools, ({ counts }) => counts.unknown)
  const recoveringCount = sumOf(pools, ({ counts }) => counts.recovering)
  const allPools = [...after.pools]
  const isResized = allPools.some(
    ([id, { pgNum, pgAutoscaleMode }]) =>
      AUTOSCALE_MODES[pgAutoscaleMode] === 'on' && pgNum !== before.pools.get(id)?.pgNum,
  )
  return [
    ...caveatIf(unknownCount > 0, `${unknownCount} PGs have no statistics, and count as empty.`),
    ...caveatIf(
      recoveringCount > 0,
      `${recoveringCount} PGs are recovering: some objects have fewer copies than assumed.`,
    ),
    ...caveatIf(
      allPools.some(([, pool]) => pool.pgNum !== pool.pgNumTarget || pool.pgpNum !== pool.pgpNumTarget),
      'A change of pg_num is under way; its remaining steps are left out.',
    ),
    ...caveatIf(isResized, 'The autoscaler is on, and may choose another pg_num.'),
    ...caveatIf(
      allPools.some(([, pool]) => isStretchPool(pool)),
      'Stretch pools also need copies in enough sites; only min_size is checked.',
    ),
  ]
}

const osdCaveats = (change: Change, osds: readonly OsdChange[]): readonly string[] => {
  const [before, after, { options }] = [mapOf(change.before), mapOf(change.after), change.after]
  const isDownAndIn = osdIds(after).some(
    (id) => osdIsUp(before, id) && !osdIsUp(after, id) && osdIsIn(after, id),
  )
  const estimatedCount = osds.filter(({ usage, gained }) => usage?.isEstimated === true && gained > 0).length
  // Source: ceph src/osd/OSD.cc OSD::maybe_wait_for_max_pg.
  const limit = Math.floor(options.int('mon_max_pg_per_osd') * options.float('osd_max_pg_per_osd_hard_ratio'))
  const overLimitCount = osds.filter(
    ({ pgsBefore, pgsAfter }) => pgsAfter > Math.max(limit, pgsBefore),
  ).length
  return [
    ...caveatIf(
      isDownAndIn,
      'OSDs that are down stay in. Add `then out NAME` to see what happens once they are marked out.',
    ),
    ...caveatIf(
      estimatedCount > 0,
      `${estimatedCount} OSDs report no size; it is estimated from their CRUSH weight.`,
    ),
    ...caveatIf(
      limit > 0 && overLimitCount > 0,
      `${overLimitCount} OSDs would exceed the hard limit of ${limit} PGs: further PGs would not become active.`,
    ),
  ]
}

/** The caveats, as sentences for the user. */
export const caveatsOf = (
  snapshot: Snapshot,
  change: Change,
  pools: readonly PoolChange[],
  osds: readonly OsdChange[],
): readonly string[] => {
  const blockingFlags = osdMapFlagNames(mapOf(change.after).flags & RECOVERY_BLOCKING_FLAGS)
  const moves = pools.some(({ moved }) => moved.pgs > 0)
  return [
    ...snapshotCaveats(snapshot, change.after.release),
    ...poolCaveats(change, pools),
    ...osdCaveats(change, osds),
    ...caveatIf(
      moves && blockingFlags.length > 0,
      `Some or all data waits while these flags are set: ${blockingFlags.join(', ')}.`,
    ),
    'Not predicted: how long it takes, new writes, and what the balancer and the autoscaler do next.',
  ]
}
