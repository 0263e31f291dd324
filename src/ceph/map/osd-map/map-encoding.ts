/**
 * Selects the encoding of osdmaps. It depends on require_osd_release, so that all OSDs of a cluster produce the same bytes. An
 * incremental contains the features that it is encoded with; a full map's features follow from its require_osd_release.
 *
 * Source: ceph src/osd/OSDMap.h OSDMap::SIGNIFICANT_FEATURES; src/osd/OSDMap.cc OSDMap::encode.
 */
import { OSDMAP_FEATURES } from '#ceph/codec/type/feature.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'

const SERVER_REEF = 1n << 31n
const SERVER_TENTACLE = 1n << 50n
const SERVER_UMBRELLA = 1n << 52n

/** The features that maps are encoded with when require_osd_release is `release`. */
export const mapFeaturesOf = (release: number): bigint =>
  OSDMAP_FEATURES |
  (release >= RELEASE.reef ? SERVER_REEF : 0n) |
  (release >= RELEASE.tentacle ? SERVER_TENTACLE : 0n) |
  (release >= RELEASE.umbrella ? SERVER_UMBRELLA : 0n)

/**
 * The bits of `mapFeaturesOf(release)` that a peer with `features` lacks. Features older than
 * release 18 are left out: a peer that lacks them gets the legacy encoding of old-codec.ts.
 */
export const missingMapFeatures = (release: number, features: bigint): bigint =>
  mapFeaturesOf(release) & (SERVER_REEF | SERVER_TENTACLE | SERVER_UMBRELLA) & ~features

export interface MapEncoding {
  /** Whether the encoding includes pg_upmap_primaries. */
  readonly hasUpmapPrimaries: boolean
  /** Whether pools are encoded with nonprimary_shards, the shards that are never primary. */
  readonly hasNonprimaryShards: boolean
  /** Whether pools are encoded with their shard mapping and shard counts. */
  readonly hasShardCounts: boolean
}

export const encodingOfFeatures = (features: bigint): MapEncoding => ({
  // In release 16 the SERVER_REEF bit has another meaning. Peers of that release are recognized by their other bits, which maps are never
  // encoded with.
  hasUpmapPrimaries: (features & SERVER_REEF) !== 0n && (features & ~mapFeaturesOf(RELEASE.umbrella)) === 0n,
  hasNonprimaryShards: (features & SERVER_TENTACLE) !== 0n,
  hasShardCounts: (features & SERVER_TENTACLE) !== 0n && (features & SERVER_UMBRELLA) !== 0n,
})
