/**
 * Turns the pending incremental into a proposal's store operations: fills in the derived fields, encodes the
 * full map, and puts its checksum into the incremental.
 *
 * Order of the operations, as Ceph writes them: pruning of full maps, `osd_pg_creating/creating`, removal of old snapshot keys with the
 * first Octopus map, `osdmap/full_N`, `osdmap/N`, last_committed, OSD metadata, purged snapshots, `health/osdmap`.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::encode_pending.
 */
import { expectDefined } from '#base/assert.ts'
import { byNumber, sortedEntries } from '#base/ordered.ts'
import { itemsInBytes, type Work } from '#base/work.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { type Utime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { withSizesOfRelease } from '#ceph/map/crush/rule-edit.ts'
import { withCleanPrimaries, withCleanUpmaps } from '#ceph/map/osd-map/clean-upmaps.ts'
import { osdMapBytes, osdMapCrc } from '#ceph/map/osd-map/codec.ts'
import { OSD_STATE, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import { incrementalBytes } from '#ceph/map/osd-map/incremental-codec.ts'
import { mapFeaturesOf } from '#ceph/map/osd-map/map-encoding.ts'
import { minCompatClient } from '#ceph/map/osd-map/min-compat-client.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { readLater, type StoreWork } from '#ceph/store/long-range.ts'
import { erase, eraseRange, put, type Op } from '#ceph/store/transaction.ts'
import type { Context } from '../contract.ts'
import { putHealth, putVersion } from '../proposal/encode.ts'
import { checkOsdMapHealth } from './health.ts'
import { checkReleaseHealth } from './health-release.ts'
import { withMkfsOsdMap } from './initial.ts'
import { withoutEmptyStates } from './join/join.ts'
import { withLaggyStatsReset } from './osd/laggy-reset.ts'
import { withCleanTemps, withPrimedTemps } from './pg/clean-temps.ts'
import { type CreatingPgs, encodeCreatingPgs, poolsBeingCreated } from './pg/creating-pgs/creating-pgs.ts'
import { updateCreatingPgs, withLateCreationsResent } from './pg/creating-pgs/update.ts'
import { withFullPools } from './pool/pool-fullness.ts'
import { withPoolsConverted } from './pool/pool-shard-fields.ts'
import { purgedSnapOps } from './pool/snap-key.ts'
import { cacheProposal, projectedMap } from './projected.ts'
import { pruneOps } from './prune.ts'
import type { OsdmapPending } from './state.ts'
import { withTiersUpdated } from './tier/tier-propagation.ts'

/** Returns the store operations that commit `pending` as the next epoch, with `context.now` as its modification time. */
export function* encodePending(context: Context, pending: OsdmapPending): StoreWork<readonly Op[]> {
  const { map, creatingPgs } = context.services.osdmap
  const baseInc = yield* withCrushBytes(yield* withMkfsOsdMap(context, pending), pending, context.release)
  const passCost =
    map.osds.length + map.pgTemp.size + map.pgUpmapItems.size + itemsInBytes(baseInc.fullmap.length)
  yield passCost
  const requestedInc = withTiersUpdated(
    map,
    withLaggyStatsReset(
      context.options,
      map,
      withoutEmptyStates({ ...baseInc, modified: utimeOfMs(context.now) }, baseInc.newState.keys()),
    ),
  )
  const requestedMap = projectedMap(map, requestedInc)
  yield passCost
  const incWithCleanTemps = yield* withCleanTemps(map, requestedMap, requestedInc)
  const incWithPrimedTemps = context.options.bool('mon_osd_prime_pg_temp')
    ? yield* withPrimedTemps(map, requestedMap, incWithCleanTemps)
    : incWithCleanTemps
  // Another leader, or this one as an older release, may have left invalid upmaps. A change of the monitors' release causes an election.
  const isInherited = map.epoch === pending.leaderState.firstEpoch
  const validMap = isInherited || map.requireOsdRelease !== requestedMap.requireOsdRelease ? undefined : map
  const incWithCleanUpmaps = yield* withCleanUpmaps(validMap, requestedMap, incWithPrimedTemps)
  const stampedInc = stampChanges(
    map,
    context.release >= SINCE.cleanUpmapPrimaries
      ? yield* withCleanPrimaries(validMap, requestedMap, incWithCleanUpmaps)
      : incWithCleanUpmaps,
  )
  yield passCost
  const draftMap = projectedMap(map, stampedInc)
  const creating = yield* updateCreatingPgs(context, {
    creating: { ...creatingPgs, pgs: new Map([...creatingPgs.pgs, ...pending.forcedPgs]) },
    created: new Set(pending.createdPgs.keys()),
    inc: stampedInc,
    map,
    next: draftMap,
  })
  const resendingInc = withLateCreationsResent(draftMap, creatingPgs, creating, stampedInc)
  const finalInc = withMinCompatClient(
    draftMap,
    withFullPools(draftMap, clearCreatingFlags(draftMap, creating, resendingInc)),
  )
  const inc = inFormatOf(map, draftMap, finalInc)
  const next = projectedMap(map, inc)
  yield passCost
  const fullMapBuffer = osdMapBytes(next)
  yield passCost
  const incremental = incrementalBytes(inc, osdMapCrc(fullMapBuffer))
  yield passCost
  const checks = new Map([...checkOsdMapHealth(context.options, next), ...checkReleaseHealth(context, next)])
  const health = putHealth('osdmap', checks)
  yield passCost
  cacheProposal(map, inc, incremental, next)
  return yield* readLater((store) => [
    ...pruneOps({ ...context, store }),
    put(
      'osd_pg_creating',
      'creating',
      toBytes((w) => encodeCreatingPgs(w, creating)),
    ),
    ...firstOctopusOps(map, next),
    put('osdmap', `full_${inc.epoch}`, fullMapBuffer),
    ...putVersion(context, 'osdmap', BigInt(inc.epoch), incremental),
    ...metadataOps(pending),
    ...purgedSnapOps({ ...context, store }, inc, pending.pseudoPurgedSnaps),
    health,
  ])
}

const inFormatOf = (map: OsdMap, next: OsdMap, inc: Incremental): Incremental => ({
  ...withPoolsConverted(map, next, inc),
  encodeFeatures: mapFeaturesOf(next.requireOsdRelease),
})

function* withCrushBytes(inc: Incremental, { crush }: OsdmapPending, release: number): Work<Incremental> {
  if (crush === undefined) return inc
  yield crush.itemNames.size
  return { ...inc, crush: crushMapBytes(withSizesOfRelease(crush, release)) }
}

const stampChanges = (map: OsdMap, inc: Incremental): Incremental => {
  const hasUpChange =
    inc.newUpClient.size > 0 || [...inc.newState.values()].some((s) => (s & OSD_STATE.UP) !== 0)
  const hasInChange = [...inc.newWeight].some(
    ([osd, weight]) => (weight !== 0) !== ((map.osds[osd]?.weight ?? 0) !== 0),
  )
  const stamp = (hasChanged: boolean, old: Utime): Utime => (hasChanged ? inc.modified : old)
  return {
    ...inc,
    newLastUpChange: stamp(hasUpChange, inc.newLastUpChange),
    newLastInChange: stamp(hasInChange, inc.newLastInChange),
  }
}

// Clears the CREATING flag of each pool whose last PG has been created.
const clearCreatingFlags = (draftMap: OsdMap, creating: CreatingPgs, inc: Incremental): Incremental => {
  const newPools = new Map(inc.newPools)
  const unfinished = poolsBeingCreated(creating)
  for (const [id, pool] of draftMap.pools) {
    if ((pool.flags & POOL_FLAG.CREATING) === 0n || unfinished.has(id)) continue
    const pendingPool = newPools.get(id) ?? pool
    newPools.set(id, { ...pendingPool, flags: pendingPool.flags & ~POOL_FLAG.CREATING })
  }
  return { ...inc, newPools }
}

const withMinCompatClient = (draftMap: OsdMap, inc: Incremental): Incremental =>
  draftMap.requireMinCompatClient === RELEASE.unknown
    ? { ...inc, newRequireMinCompatClient: minCompatClient(draftMap) }
    : inc

// Erases the snapshot keys of releases before Octopus, with the first Octopus map. '`' follows '_', so each range covers one prefix.
const firstOctopusOps = (map: OsdMap, next: OsdMap): readonly Op[] =>
  map.requireOsdRelease < RELEASE.octopus && next.requireOsdRelease >= RELEASE.octopus
    ? [
        eraseRange('osd_snap', 'removed_snap_', 'removed_snap`'),
        eraseRange('osd_snap', 'removed_epoch_', 'removed_epoch`'),
      ]
    : []

export const metadataOps = (pending: OsdmapPending): readonly Op[] => {
  const entries = sortedEntries(pending.metadata, byNumber)
  const writtenEntries = entries.filter(([, bytes]) => bytes !== undefined)
  return [
    ...writtenEntries.map(([osd, bytes]) =>
      put('osd_metadata', osd.toString(), expectDefined(bytes, 'metadata')),
    ),
    ...entries
      .filter(([, bytes]) => bytes === undefined)
      .map(([osd]) => erase('osd_metadata', osd.toString())),
  ]
}
