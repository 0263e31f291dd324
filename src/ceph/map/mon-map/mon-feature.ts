/** Features of monitors (mon_feature_t), which a monmap requires of its members. Source: ceph src/mon/mon_types.h. */
import { RELEASE } from '#ceph/codec/type/release.ts'

export const MON_FEATURE = {
  kraken: 1n << 0n,
  luminous: 1n << 1n,
  mimic: 1n << 2n,
  osdmapPrune: 1n << 3n,
  nautilus: 1n << 4n,
  octopus: 1n << 5n,
  pacific: 1n << 6n,
  pinging: 1n << 7n,
  quincy: 1n << 8n,
  reef: 1n << 9n,
  squid: 1n << 10n,
  tentacle: 1n << 11n,
  umbrella: 1n << 12n,
  cephxAes256k: 1n << 31n,
  nvmeofBeaconDiff: 1n << 32n,
} as const

const FEATURE_NAMES: ReadonlyMap<bigint, string> = new Map([
  [MON_FEATURE.kraken, 'kraken'],
  [MON_FEATURE.luminous, 'luminous'],
  [MON_FEATURE.mimic, 'mimic'],
  [MON_FEATURE.osdmapPrune, 'osdmap-prune'],
  [MON_FEATURE.nautilus, 'nautilus'],
  [MON_FEATURE.octopus, 'octopus'],
  [MON_FEATURE.pacific, 'pacific'],
  [MON_FEATURE.pinging, 'elector-pinging'],
  [MON_FEATURE.quincy, 'quincy'],
  [MON_FEATURE.reef, 'reef'],
  [MON_FEATURE.squid, 'squid'],
  [MON_FEATURE.tentacle, 'tentacle'],
  [MON_FEATURE.umbrella, 'umbrella'],
  [MON_FEATURE.cephxAes256k, 'cephx_auth_aes256k'],
  [MON_FEATURE.nvmeofBeaconDiff, 'nvmeof_beacon_diff'],
  [1n << 63n, 'reserved'],
])

/** The features of a set, lowest bit first; `unknown` for a bit without a name. */
export const monFeatureNames = (features: bigint): readonly string[] =>
  monFeatureBits(features).map((bit) => FEATURE_NAMES.get(bit) ?? 'unknown')

/** The single-bit features of a set, lowest first. */
export const monFeatureBits = (features: bigint): readonly bigint[] =>
  Array.from({ length: 64 }, (_, i) => 1n << BigInt(i)).filter((bit) => (features & bit) !== 0n)

/** Formats a feature as `--with-value` prints it, such as `kraken(1)`. */
export const monFeatureNameWithValue = (bit: bigint): string =>
  `${FEATURE_NAMES.get(bit) ?? 'unknown'}(${bit})`

/** The feature called `name`; undefined for an unknown name. */
export const monFeatureOfName = (name: string): bigint | undefined =>
  [...FEATURE_NAMES].find(([, featureName]) => featureName === name)?.[0]

const RELEASE_BY_FEATURE = [
  [MON_FEATURE.umbrella, RELEASE.umbrella],
  [MON_FEATURE.tentacle, RELEASE.tentacle],
  [MON_FEATURE.squid, RELEASE.squid],
  [MON_FEATURE.reef, RELEASE.reef],
  [MON_FEATURE.quincy, RELEASE.quincy],
  [MON_FEATURE.pacific, RELEASE.pacific],
  [MON_FEATURE.octopus, RELEASE.octopus],
  [MON_FEATURE.nautilus, RELEASE.nautilus],
  [MON_FEATURE.mimic, RELEASE.mimic],
  [MON_FEATURE.luminous, RELEASE.luminous],
  [MON_FEATURE.kraken, RELEASE.kraken],
] as const

/** The newest release whose feature is in the set. Source: ceph src/mon/mon_types.h infer_ceph_release_from_mon_features. */
export const releaseOfMonFeatures = (features: bigint): number =>
  RELEASE_BY_FEATURE.find(([bit]) => (features & bit) !== 0n)?.[1] ?? RELEASE.unknown
