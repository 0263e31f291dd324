/**
 * Maps for peers that lack features of the stored encoding: decoded, then encoded again without those features. Their
 * checksums no longer match those in the incrementals; such clients do not check them.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::reencode_full_map, reencode_incremental_map.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { osdMapBytes, packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import { fullCrcOf, incrementalBytes, incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import { mapFeaturesOf } from '#ceph/map/osd-map/map-encoding.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'

/**
 * Re-encodes a full map without the features `missingFeatures`, if it uses any. Unchanged parts are shared with `similarMap`; see
 * `packedOsdMapOf`.
 */
export const reencodeFullMap = (bytes: Buffer, missingFeatures: bigint, similarMap?: OsdMap): Buffer => {
  if (missingFeatures === 0n) return bytes
  const map = packedOsdMapOf(bytes, similarMap)
  invariant(E.isRight(map), 'an osdmap in the store cannot be decoded')
  const features = mapFeaturesOf(map.right.requireOsdRelease)
  return (features & missingFeatures) === 0n ? bytes : osdMapBytes(map.right, features & ~missingFeatures)
}

export const reencodeIncremental = (bytes: Buffer, missingFeatures: bigint): Buffer => {
  if (missingFeatures === 0n) return bytes
  const inc = incrementalOf(bytes)
  invariant(E.isRight(inc), 'an incremental osdmap in the store cannot be decoded')
  const { encodeFeatures, fullmap } = inc.right
  if ((encodeFeatures & missingFeatures) === 0n) return bytes
  return incrementalBytes(
    {
      ...inc.right,
      encodeFeatures: encodeFeatures & ~missingFeatures,
      fullmap: fullmap.length === 0 ? fullmap : reencodeFullMap(fullmap, missingFeatures),
    },
    fullCrcOf(bytes),
  )
}
