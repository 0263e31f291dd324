/**
 * Erases full maps when the store has too many: one of every mon_osdmap_full_prune_interval epochs is kept. All incrementals
 * are kept, so every map can be rebuilt. Pruning is part of a proposal with a new epoch.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::should_prune, _prune_sanitize_options, do_prune.
 */
import { invariant } from '#base/assert.ts'
import { erase, type Op } from '#ceph/store/transaction.ts'
import type { Context } from '../contract.ts'
import { manifestOp, pinnedEpochs, type PinnedEpochs } from './manifest.ts'

// The newest epoch that may be pinned: the mon_min_osdmap_epochs epochs after it keep their full maps.
const lastToPin = ({ services, options }: Context): bigint =>
  services.osdmap.lastCommitted - BigInt(options.int('mon_min_osdmap_epochs'))

const intervalOf = ({ options }: Context): bigint => BigInt(options.int('mon_osdmap_full_prune_interval'))

/** Whether pruning is enabled and its options are consistent; with inconsistent options Ceph prunes nothing. */
const isPruningEnabled = ({ options }: Context): boolean => {
  const interval = options.int('mon_osdmap_full_prune_interval')
  return (
    options.bool('mon_osdmap_full_prune_enabled') &&
    interval > 1 &&
    interval <= options.int('mon_osdmap_full_prune_min') &&
    interval - 1 <= options.int('mon_osdmap_full_prune_txsize')
  )
}

/** Whether the next proposal prunes; the leader proposes a new epoch for this purpose alone if necessary. */
export const shouldPrune = (context: Context): boolean => {
  if (!isPruningEnabled(context)) return false
  const last = lastToPin(context)
  const { firstCommitted } = context.services.osdmap
  if (last <= firstCommitted) return false
  if (last - firstCommitted < BigInt(context.options.int('mon_osdmap_full_prune_min'))) return false
  const lastPinned = pinnedEpochs(context.store).at(-1) ?? 0n
  return lastPinned + intervalOf(context) <= last
}

/** Erases at most mon_osdmap_full_prune_txsize full maps, and pins the epochs whose full maps are kept. */
export const pruneOps = (context: Context): readonly Op[] => {
  if (!shouldPrune(context)) return []
  const { store, options, services } = context
  const [interval, last] = [intervalOf(context), lastToPin(context)]
  const previouslyPinned = pinnedEpochs(store)
  const pinned = previouslyPinned.length === 0 ? [services.osdmap.firstCommitted] : [...previouslyPinned]
  const intervals = Math.floor(options.int('mon_osdmap_full_prune_txsize') / Number(interval - 1n))
  const ops: Op[] = []
  for (let i = 0; i < intervals; i++) {
    const from = pinned.at(-1) ?? 0n
    const to = from + interval
    if (to > last) break
    invariant(
      store.has('osdmap', `full_${from}`) && store.has('osdmap', `full_${to}`),
      `cannot pin full osdmaps ${from} and ${to}: one is missing`,
    )
    for (let epoch = from + 1n; epoch < to; epoch++) ops.push(erase('osdmap', `full_${epoch}`))
    pinned.push(to)
  }
  return ops.length === 0 ? [] : [...ops, manifestOp(pinned)]
}

/**
 * The pinned epochs after all epochs before `to` are trimmed; the full map of `to` is written in the same transaction. The result is
 * empty if only `to`, or only `to` and `to + 1`, would stay pinned, because no pruned map depends on them.
 * Source: OSDMonitor::_prune_update_trimmed.
 */
export const pinnedAfterTrim = (pinned: PinnedEpochs, to: bigint): PinnedEpochs => {
  const remainingEpochs = [to, ...pinned.filter((epoch) => epoch > to)]
  return remainingEpochs.length === 1 || remainingEpochs.at(-1) === to + 1n ? [] : remainingEpochs
}
