/** Trimming of old osdmaps. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::get_trim_to, encode_trim_extra. */
import { expectDefined } from '#base/assert.ts'
import { put, type Op } from '#ceph/store/transaction.ts'
import type { Context } from '../contract.ts'
import { minLastEpochClean } from './leader-state.ts'
import { manifestOp, pinnedEpochs } from './manifest.ts'
import { pinnedAfterTrim, shouldPrune } from './prune.ts'
import type { OsdmapPending } from './state.ts'
import { fullMapBytes } from './version.ts'

/**
 * The oldest epoch to keep, or 0 to trim nothing. Nothing is trimmed while PGs are being created, because their
 * history must be kept, nor while full maps are to be pruned, because one proposal cannot write two manifests. At least
 * mon_min_osdmap_epochs epochs are kept.
 */
export const trimTo = (context: Context, pending?: OsdmapPending): bigint => {
  const { options } = context
  const { creatingPgs, map, firstCommitted, lastCommitted } = context.services.osdmap
  if (context.quorum.ranks.length === 0 || creatingPgs.pgs.size > 0 || pending === undefined) return 0n
  if (options.bool('mon_debug_block_osdmap_trim') || shouldPrune(context)) return 0n
  const forcedEpoch = BigInt(options.int('mon_osd_force_trim_to'))
  const epochsToKeep = BigInt(options.int('mon_min_osdmap_epochs'))
  const oldestNeeded =
    forcedEpoch > 0n && forcedEpoch < lastCommitted
      ? forcedEpoch
      : BigInt(minLastEpochClean(pending.leaderState, map))
  const newestTrimmable = lastCommitted > epochsToKeep ? lastCommitted - epochsToKeep : 0n
  const trimEpoch = oldestNeeded < newestTrimmable ? oldestNeeded : newestTrimmable
  return trimEpoch > firstCommitted ? trimEpoch : 0n
}

/** Writes the full map of the new first epoch, which may have been pruned, and updates the manifest. */
export const trimExtra = (context: Context, _from: bigint, to: bigint): readonly Op[] => {
  const { store } = context
  const pinned = pinnedEpochs(store)
  const [firstPinned] = pinned
  return [
    put(
      'osdmap',
      `full_${to}`,
      expectDefined(fullMapBytes(store, Number(to), context.services.osdmap.map), `osdmap full_${to}`),
    ),
    ...(firstPinned !== undefined && to > firstPinned ? [manifestOp(pinnedAfterTrim(pinned, to))] : []),
  ]
}
