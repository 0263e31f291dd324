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

const when = (holds: boolean, text: string): readonly string[] => (holds ? [text] : [])

const snapshotCaveats = (
  { statistics, settings, fileSystems }: Snapshot,
  release: number,
): readonly string[] => [
  ...when(statistics === undefined, 'There are no statistics, so only PGs are counted.'),
  ...when(settings === undefined, "The monitors' options are unknown, so their defaults apply."),
  ...when(fileSystems === undefined, 'File systems are unknown, so their pools are not protected.'),
  ...when(release > NEWEST_TESTED_RELEASE, `Release ${releaseName(release)} has not been tried.`),
]

const poolCaveats = (change: Change, pools: readonly PoolChange[]): readonly string[] => {
  const [before, after] = [mapOf(change.before), mapOf(change.after)]
  const unknown = change.statistics === undefined ? 0 : sumOf(pools, ({ counts }) => counts.unknown)
  const recovering = sumOf(pools, ({ counts }) => counts.recovering)
  const all = [...after.pools]
  const isResized = all.some(
    ([id, { pgNum, pgAutoscaleMode }]) =>
      AUTOSCALE_MODES[pgAutoscaleMode] === 'on' && pgNum !== before.pools.get(id)?.pgNum,
  )
  return [
    ...when(unknown > 0, `${unknown} PGs have no statistics, and count as empty.`),
    ...when(recovering > 0, `${recovering} PGs are recovering: some objects have fewer copies than assumed.`),
    ...when(
      all.some(([, pool]) => pool.pgNum !== pool.pgNumTarget || pool.pgpNum !== pool.pgpNumTarget),
      'A change of pg_num is under way; its remaining steps are left out.',
    ),
    ...when(isResized, 'The autoscaler is on, and may choose another pg_num.'),
    ...when(
      all.some(([, pool]) => isStretchPool(pool)),
      'Stretch pools also need copies in enough sites; only min_size is checked.',
    ),
  ]
}

const osdCaveats = (change: Change, osds: readonly OsdChange[]): readonly string[] => {
  const [before, after, { options }] = [mapOf(change.before), mapOf(change.after), change.after]
  const isDownAndIn = osdIds(after).some(
    (id) => osdIsUp(before, id) && !osdIsUp(after, id) && osdIsIn(after, id),
  )
  const estimated = osds.filter(({ usage, gained }) => usage?.isEstimated === true && gained > 0).length
  // Source: ceph src/osd/OSD.cc OSD::maybe_wait_for_max_pg.
  const limit = Math.floor(options.int('mon_max_pg_per_osd') * options.float('osd_max_pg_per_osd_hard_ratio'))
  const overLimitCount = osds.filter(
    ({ pgsBefore, pgsAfter }) => pgsAfter > Math.max(limit, pgsBefore),
  ).length
  return [
    ...when(
      isDownAndIn,
      'OSDs that are down stay in. Add `then out NAME` to see what happens once they are marked out.',
    ),
    ...when(estimated > 0, `${estimated} OSDs report no size; it is estimated from their CRUSH weight.`),
    ...when(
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
    ...when(
      moves && blockingFlags.length > 0,
      `Some or all data waits while these flags are set: ${blockingFlags.join(', ')}.`,
    ),
    'Not predicted: how long it takes, new writes, and what the balancer and the autoscaler do next.',
  ]
}
