/** Encoded maps of past epochs. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant, known } from '../../base/assert.ts'
import { osdMapBytes, packedOsdMapOf } from '../../map/osd-map/codec.ts'
import { incrementalOf } from '../../map/osd-map/incremental-codec.ts'
import type { StoreView } from '../../store/view.ts'
import { pinnedEpochs } from './manifest.ts'
import { projectedMap } from './projected.ts'

/** The incremental that leads to `epoch`. */
export const incrementalMapBytes = (store: StoreView, epoch: number): Buffer | undefined =>
  store.get('osdmap', epoch.toString())

const storedFull = (store: StoreView, epoch: number): Buffer | undefined =>
  store.get('osdmap', `full_${epoch}`)

/** The full map of `epoch`, rebuilt if it was pruned; undefined if the epoch never existed or is trimmed. */
export const fullMapBytes = (store: StoreView, epoch: number): Buffer | undefined =>
  storedFull(store, epoch) ?? prunedFull(store, epoch)

/**
 * The last pinned map before `epoch` with the following incrementals applied. No map after the last pinned one is pruned.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::get_full_from_pinned_map.
 */
const prunedFull = (store: StoreView, epoch: number): Buffer | undefined => {
  const pinned = pinnedEpochs(store)
  const isBetween = pinned.some((other) => other > epoch)
  const from = pinned.findLast((other) => other < epoch)
  if (!isBetween || from === undefined) return undefined
  const start = packedOsdMapOf(known(storedFull(store, Number(from)), `pinned osdmap full_${from}`))
  invariant(E.isRight(start), `osdmap full_${from} in the store cannot be decoded`)
  let map = start.right
  while (map.epoch < epoch) {
    const next = map.epoch + 1
    const inc = incrementalOf(known(incrementalMapBytes(store, next), `osdmap ${next}`))
    invariant(E.isRight(inc), `osdmap ${next} in the store cannot be decoded`)
    map = projectedMap(map, inc.right)
  }
  return osdMapBytes(map)
}
