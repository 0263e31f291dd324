/** The limits of a prediction's figures: unknown inputs, and effects that are left out. Doubts about availability are in verdict/. */
import { releaseName } from '#ceph/codec/type/release.ts'
import { AUTOSCALE_MODES, OSDMAP_FLAG, osdMapFlagNames } from '#ceph/map/osd-map/constant.ts'
import { osdIds, osdIsIn, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { NEWEST_TESTED_RELEASE } from '#ceph/map/release.ts'
import type { Context } from '#service/contract.ts'
import { mapOf } from './copy.ts'
import type { Snapshot } from './dumps.ts'
import type { OsdChange } from './fullness.ts'
import { sumOf } from './health.ts'
import type { Change, PoolChange } from './movement.ts'

const RECOVERY_BLOCKING_FLAGS = OSDMAP_FLAG.NOBACKFILL | OSDMAP_FLAG.NORECOVER | OSDMAP_FLAG.NOREBALANCE

const caveatIf = (applies: boolean, text: string): readonly string[] => (applies ? [text] : [])

/** Older input is named with its time. */
const CURRENT_S = 600

const ageCaveats = (takenS: number, now: number): readonly string[] =>
  caveatIf(
    takenS > 0 && now / 1000 - takenS > CURRENT_S,
    `The statistics are from ${new Date(1000 * takenS).toISOString().slice(0, 16).replace('T', ' ')} UTC. The prediction is for the cluster as it was then.`,
  )

export const snapshotCaveats = (
  { statistics, settings, fileSystems, estimates = [] }: Snapshot,
  { release, now }: Pick<Context, 'release' | 'now'>,
): readonly string[] => [
  ...estimates,
  ...ageCaveats(statistics?.stamp.sec ?? 0, now),
  ...caveatIf(statistics === undefined, 'There are no statistics, so only PGs are counted.'),
  ...caveatIf(settings === undefined, "The monitors' options are unknown, so their defaults apply."),
  ...caveatIf(
    fileSystems === undefined,
    'File systems are unknown, so the monitor may refuse more commands on their pools.',
  ),
  ...caveatIf(release > NEWEST_TESTED_RELEASE, `Release ${releaseName(release)} has not been tried.`),
]

const poolCaveats = (change: Change, pools: readonly PoolChange[]): readonly string[] => {
  const [before, after] = [mapOf(change.before), mapOf(change.after)]
  const unknownCount = change.statistics === undefined ? 0 : sumOf(pools, ({ counts }) => counts.unknown)
  const allPools = [...after.pools]
  const isResized = allPools.some(
    ([id, { pgNum, pgAutoscaleMode }]) =>
      AUTOSCALE_MODES[pgAutoscaleMode] === 'on' && pgNum !== before.pools.get(id)?.pgNum,
  )
  return [
    ...caveatIf(
      unknownCount > 0,
      `${unknownCount} PGs have no current statistics, so their sizes may be wrong.`,
    ),
    ...caveatIf(
      allPools.some(([, pool]) => pool.pgNum !== pool.pgNumTarget || pool.pgpNum !== pool.pgpNumTarget),
      'A change of pg_num is under way; its remaining steps are left out.',
    ),
    ...caveatIf(isResized, 'The autoscaler is on, and may choose another pg_num.'),
  ]
}

const osdCaveats = (change: Change, osds: readonly OsdChange[]): readonly string[] => {
  const [before, after] = [mapOf(change.before), mapOf(change.after)]
  const isDownAndIn = osdIds(after).some(
    (id) => osdIsUp(before, id) && !osdIsUp(after, id) && osdIsIn(after, id),
  )
  const estimatedCount = osds.filter(
    ({ id, usage, gained }) => usage !== undefined && change.statistics?.osds.has(id) === false && gained > 0,
  ).length
  return [
    ...caveatIf(
      isDownAndIn,
      'In these tables, OSDs that are down stay in. Add `then out NAME` to see the data that moves later.',
    ),
    ...caveatIf(
      estimatedCount > 0,
      `${estimatedCount} OSDs report no size; it is estimated from their CRUSH weight.`,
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
    ...snapshotCaveats(snapshot, change.after),
    ...poolCaveats(change, pools),
    ...osdCaveats(change, osds),
    ...caveatIf(
      moves && blockingFlags.length > 0,
      `Some or all data waits while these flags are set: ${blockingFlags.join(', ')}.`,
    ),
    'Not predicted: how long it takes, new writes, and what the balancer and the autoscaler do next.',
  ]
}
