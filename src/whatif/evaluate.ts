/** Runs steps on a copy of a cluster, and predicts what follows from them. */
import * as E from 'fp-ts/lib/Either.js'
import { OSDMAP_FLAG, POOL_FLAG } from '../map/osd-map/constant.ts'
import { osdExists, osdIsDestroyed, type OsdMap } from '../map/osd-map/osd-map.ts'
import type { CommandReply } from '../service/contract.ts'
import { caveatsOf } from './caveats.ts'
import { createClusterCopy, mapOf } from './copy.ts'
import type { Setting, Snapshot } from './dumps.ts'
import { type OsdChange, osdChanges } from './fullness.ts'
import { type HealthChange, healthChanges, sumOf, withFullness } from './health.ts'
import { type Change, type PoolChange, poolChanges } from './movement.ts'
import { withStep } from './step.ts'

export interface WhatifRequest {
  readonly steps: readonly (readonly string[])[]
  /** The input data of every command. */
  readonly input: Buffer
  /** Settings that override the monitors' options. */
  readonly settings: readonly Setting[]
  readonly now: number
}

export interface Prediction {
  /** The map after all steps. */
  readonly map: OsdMap
  readonly pools: readonly PoolChange[]
  readonly osds: readonly OsdChange[]
  readonly health: readonly HealthChange[]
  /** The reasons why clients could no longer read or write some data. */
  readonly unavailable: readonly string[]
  readonly caveats: readonly string[]
}

export interface WhatifResult {
  readonly snapshot: Snapshot
  readonly release: number
  /** The reply of each step, up to the first refused step. */
  readonly replies: readonly { readonly words: readonly string[]; readonly reply: CommandReply }[]
  /** The predicted effects; undefined if a step was refused. */
  readonly prediction: Prediction | undefined
}

const PAUSED = OSDMAP_FLAG.PAUSERD | OSDMAP_FLAG.PAUSEWR

const unavailabilityReasons = (change: Change, pools: readonly PoolChange[]): readonly string[] => {
  const [before, after] = [mapOf(change.before), mapOf(change.after)]
  const keptPools = pools.filter(({ status }) => status === 'kept')
  const [down, inactive] = [
    sumOf(keptPools, ({ worse }) => worse.down),
    sumOf(keptPools, ({ worse }) => worse.inactive),
  ]
  const staysInactive = keptPools.some(({ before: old, inTheEnd }) => inTheEnd.inactive > old.inactive)
  const describePools = (what: string, predicate: (pool: PoolChange) => boolean): readonly string[] =>
    pools.filter(predicate).map(({ name }) => `pool ${name} ${what}`)
  const gainsFlag = (flag: bigint) => (pool: PoolChange) =>
    pool.status === 'kept' &&
    ((after.pools.get(pool.id)?.flags ?? 0n) & ~(before.pools.get(pool.id)?.flags ?? 0n) & flag) !== 0n
  return [
    ...(down === 0 ? [] : [`${down} PGs have too few copies left to be read or recovered`]),
    ...(inactive === 0
      ? []
      : [`${inactive} PGs fall below min_size${staysInactive ? '' : ' until they are recovered'}`]),
    ...describePools(
      'is deleted',
      ({ status, stored, counts }) => status === 'deleted' && (stored.objects > 0 || counts.unknown > 0),
    ),
    ...describePools('is full', gainsFlag(POOL_FLAG.FULL)),
    ...describePools('fails all requests', gainsFlag(POOL_FLAG.EIO)),
    ...((after.flags & ~before.flags & PAUSED) === 0 ? [] : ['all clients are paused']),
  ]
}

const predict = (snapshot: Snapshot, initialChange: Change): Prediction => {
  const pools = poolChanges(initialChange)
  const osds = osdChanges(initialChange, pools)
  const change = { ...initialChange, after: withFullness(initialChange.after, osds) }
  return {
    map: mapOf(initialChange.after),
    pools,
    osds,
    health: healthChanges(change, pools, osds),
    unavailable: unavailabilityReasons(change, pools),
    caveats: caveatsOf(snapshot, change, pools, osds),
  }
}

/**
 * Runs the steps on a copy of `snapshot`, and predicts their effects. No data moves between the steps. Errors: a message for a step that
 * cannot be parsed.
 */
export const evaluateWhatif = (
  snapshot: Snapshot,
  { steps, input, settings, now }: WhatifRequest,
): E.Either<string, WhatifResult> => {
  const before = createClusterCopy(snapshot, settings, now)
  const replies: WhatifResult['replies'][number][] = []
  const commonFields = { snapshot, release: before.release, replies }
  const wiped = new Set<number>()
  const recordWiped = (map: OsdMap): void =>
    snapshot.map.osds.forEach((_, osd) => {
      if (!osdExists(map, osd) || osdIsDestroyed(map, osd)) wiped.add(osd)
    })
  let after = before
  for (const words of steps) {
    recordWiped(mapOf(after))
    const stepResult = withStep(after, words, input)
    if (E.isLeft(stepResult)) return E.left(`${words.join(' ')}: ${stepResult.left}`)
    const { copy, reply } = stepResult.right
    replies.push({ words, reply })
    if (reply.code < 0) return E.right({ ...commonFields, prediction: undefined })
    after = copy
  }
  const { statistics } = snapshot
  return E.right({ ...commonFields, prediction: predict(snapshot, { before, after, wiped, statistics }) })
}
