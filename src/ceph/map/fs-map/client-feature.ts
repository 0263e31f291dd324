/** Features that a file system can require of its clients. Source: ceph src/mds/cephfs_features.cc. */
import type { JsonRecord } from '#base/json.ts'
import { byNumber } from '#base/ordered.ts'
import type { FeatureBitset } from '#ceph/codec/type/feature-bitset.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'

const RESERVED = 'reserved'

/** The feature names, indexed by bit number. */
const CLIENT_FEATURES: readonly string[] = [
  ...Array.from({ length: 5 }, () => RESERVED),
  'jewel',
  'kraken',
  'luminous',
  'mimic',
  'reply_encoding',
  'reclaim_client',
  'lazy_caps_wanted',
  'multi_reconnect',
  'deleg_ino',
  'metric_collect',
  'alternate_name',
  'notify_session_state',
  'op_getvxattr',
  '32bits_retry_fwd',
  'new_snaprealm_info',
  'has_owner_uidgid',
  'client_mds_auth_caps',
  'charmap',
  'blockdiff',
]

/** The last feature of the releases that lack some. */
const LAST_FEATURES: ReadonlyMap<number, string> = new Map([
  [RELEASE.pacific, '32bits_retry_fwd'],
  [RELEASE.quincy, 'has_owner_uidgid'],
  [RELEASE.reef, 'client_mds_auth_caps'],
])

/** The features that monitors of a release support, as `fs feature ls` of 16.2.15, 17.2.9, 18.2.7 and 19.2.9 lists them. */
export const clientFeaturesForRelease = (release: number): readonly string[] => {
  const last = LAST_FEATURES.get(Math.max(release, RELEASE.pacific))
  return last === undefined ? CLIENT_FEATURES : CLIENT_FEATURES.slice(0, CLIENT_FEATURES.indexOf(last) + 1)
}

export const clientFeatureName = (bit: number): string => CLIENT_FEATURES[bit] ?? 'unknown'

/** The bit number of a feature; undefined for an unknown name. */
export const clientFeatureOfName = (name: string, release: number): number | undefined => {
  const bit = clientFeaturesForRelease(release).indexOf(name)
  return bit < 0 || name === RESERVED ? undefined : bit
}

const namedBits = (features: FeatureBitset): readonly number[] =>
  [...features].filter((bit) => bit < CLIENT_FEATURES.length).sort(byNumber)

export const clientFeaturesJson = (features: FeatureBitset): JsonRecord =>
  Object.fromEntries(namedBits(features).map((bit) => [`feature_${bit}`, clientFeatureName(bit)]))

/** The features as text, such as `{5=jewel,13=deleg_ino}`. */
export const printClientFeatures = (features: FeatureBitset): string =>
  `{${namedBits(features)
    .map((bit) => `${bit}=${clientFeatureName(bit)}`)
    .join(',')}}`
