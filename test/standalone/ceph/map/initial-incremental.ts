import { osdMapBytes, osdMapCrc } from '#ceph/map/osd-map/codec.ts'
import { emptyIncremental, type Incremental } from '#ceph/map/osd-map/incremental.ts'
import { incrementalBytes } from '#ceph/map/osd-map/incremental-codec.ts'
import { mapFeaturesOf } from '#ceph/map/osd-map/map-encoding.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'

/**
 * The first incremental, which contains all of `map` and repeats its ratios, and the encoded bytes of both. `modified` is the time
 * of the proposal, shortly after the map was created.
 */
export const initialIncremental = (
  map: OsdMap,
  modified = map.modified,
): { readonly incremental: Incremental; readonly bytes: Buffer; readonly fullBytes: Buffer } => {
  const fullBytes = osdMapBytes(map)
  const incremental = {
    ...emptyIncremental(map.fsid, 1, modified),
    encodeFeatures: mapFeaturesOf(map.requireOsdRelease),
    fullmap: fullBytes,
    newNearfullRatio: map.nearfullRatio,
    newFullRatio: map.fullRatio,
    newBackfillfullRatio: map.backfillfullRatio,
  }
  return { incremental, bytes: incrementalBytes(incremental, osdMapCrc(fullBytes)), fullBytes }
}
