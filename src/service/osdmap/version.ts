/** Encoded maps of past epochs. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant, expectDefined } from '#base/assert.ts'
import { finishWork, itemsInBytes, type Work } from '#base/work.ts'
import { osdMapBytes, packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import { incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { pinnedEpochs } from './manifest.ts'
import { projectedMap } from './projected.ts'

/** The incremental that leads to `epoch`. */
export const incrementalMapBytes = (store: StoreView, epoch: number): Buffer | undefined =>
  store.get('osdmap', epoch.toString())

const readStoredFullMap = (store: StoreView, epoch: number): Buffer | undefined =>
  store.get('osdmap', `full_${epoch}`)

/** The stored data for an epoch: its full map or, if that was pruned, an earlier full map and the following incrementals. */
export interface StoredMap {
  readonly full: Buffer
  readonly incrementals: readonly Buffer[]
}

/**
 * Reads the stored data for an epoch; undefined if the epoch never existed or is trimmed. No map after the last pinned epoch is pruned.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::get_full_from_pinned_map.
 */
export const readStoredMap = (store: StoreView, epoch: number): StoredMap | undefined => {
  const full = readStoredFullMap(store, epoch)
  if (full !== undefined) return { full, incrementals: [] }
  const pinned = pinnedEpochs(store).map(Number)
  const from = pinned.findLast((other) => other < epoch)
  if (from === undefined || !pinned.some((other) => other > epoch)) return undefined
  return {
    full: expectDefined(readStoredFullMap(store, from), `pinned osdmap full_${from}`),
    incrementals: Array.from({ length: epoch - from }, (_, i) =>
      expectDefined(incrementalMapBytes(store, from + i + 1), `osdmap ${from + i + 1}`),
    ),
  }
}

/** Decodes the full map and applies the incrementals. Unchanged parts are shared with `similarMap`; see `packedOsdMapOf`. */
export function* rebuildMap({ full, incrementals }: StoredMap, similarMap?: OsdMap): Work<OsdMap> {
  const start = packedOsdMapOf(full, similarMap)
  invariant(E.isRight(start), 'a full osdmap in the store cannot be decoded')
  let map = start.right
  for (const bytes of incrementals) {
    yield itemsInBytes(full.length)
    const inc = incrementalOf(bytes)
    invariant(E.isRight(inc), `osdmap ${map.epoch + 1} in the store cannot be decoded`)
    map = projectedMap(map, inc.right)
  }
  yield itemsInBytes(full.length)
  return map
}

/** The map of `epoch`; undefined if the epoch never existed or is trimmed. */
export const storedMapOf = (store: StoreView, epoch: number, similarMap: OsdMap): OsdMap | undefined => {
  const stored = readStoredMap(store, epoch)
  return stored && finishWork(rebuildMap(stored, similarMap))
}

/** The full map of `epoch`, rebuilt if it was pruned; undefined if the epoch never existed or is trimmed. */
export const fullMapBytes = (store: StoreView, epoch: number, similarMap?: OsdMap): Buffer | undefined => {
  const stored = readStoredMap(store, epoch)
  return stored?.incrementals.length === 0
    ? stored.full
    : stored && osdMapBytes(finishWork(rebuildMap(stored, similarMap)))
}
