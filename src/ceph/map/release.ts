/**
 * Differences between the Ceph releases that a cluster can have. The monmap stores the cluster's release (min_mon_release);
 * this program supports all of them. The rules that differ are in release-rule.ts.
 *
 * Source: ceph src/mon/mon_types.h, src/mon/Monitor.cc apply_quorum_to_compatset_features; recorded from 16.2.15, 18.2.7
 * and 20.2.4. docs/releases.md says how each release is tested.
 */
import { expectDefined } from '#base/assert.ts'
import {
  FEATURES_16,
  FEATURES_17,
  FEATURES_18,
  FEATURES_19,
  FEATURES_20,
  FEATURES_21,
} from '../codec/type/feature.ts'
import { RELEASE, releaseName, releaseOfName } from '../codec/type/release.ts'
import {
  type CephVersion,
  parseVersion,
  POINT_RELEASE_FEATURES,
  pointFeaturesOfRelease,
  pointFeaturesOfVersion,
} from './ceph-version.ts'
import { MON_FEATURE } from './mon-map/mon-feature.ts'
import type { MonMap } from './mon-map/mon-map.ts'

export interface ReleaseInfo extends CephVersion {
  /** The features that monitors of this release support. They become persistent once all monitors support them; see mon-feature.ts. */
  readonly monFeatures: bigint
  /** The features that a monitor of this release advertises on every connection; see feature.ts. */
  readonly connectionFeatures: bigint
}

/** The supported releases, oldest first, each with the newest point release whose behaviour Monclave has. */
const RELEASES: readonly ReleaseInfo[] = [
  {
    release: RELEASE.pacific,
    version: '16.2.15',
    commit: '618f440892089921c3e944a991122ddc44e60516',
    build: 'stable',
    monFeatures: 0xffn,
    connectionFeatures: FEATURES_16,
  },
  {
    release: RELEASE.quincy,
    version: '17.2.9',
    commit: '69bf48f20731a4b0d742613f6c6335ccb54dd217',
    build: 'stable',
    monFeatures: 0x1ffn,
    connectionFeatures: FEATURES_17,
  },
  {
    release: RELEASE.reef,
    version: '18.2.7',
    commit: '6b0e988052ec84cf2d4a54ff9bbbc5e720b621ad',
    build: 'stable',
    monFeatures: 0x3ffn,
    connectionFeatures: FEATURES_18,
  },
  {
    release: RELEASE.squid,
    version: '19.2.7',
    commit: '9ec952b9f9668e9fa97e29a4c2b51e951674df2a',
    build: 'stable',
    monFeatures: 0x7ffn,
    connectionFeatures: FEATURES_19,
  },
  {
    release: RELEASE.tentacle,
    version: '20.2.4',
    commit: '7f793731f1b39eb4f465e960113d2363c311b964',
    build: 'stable - RelWithDebInfo',
    monFeatures: 0x1_8000_0fffn,
    connectionFeatures: FEATURES_20,
  },
  {
    release: RELEASE.umbrella,
    version: '21.2.2',
    commit: '8d786039e2c281d4fabce0ca5097a5873a169fc7',
    build: 'stable - RelWithDebInfo',
    monFeatures: 0x1_8000_1fffn,
    connectionFeatures: FEATURES_21,
  },
]

/** The newest release that Monclave can act as, in a cluster that other monitors have upgraded to it. */
export const NEWEST_RELEASE = expectDefined(RELEASES.at(-1), 'a release')

/** The newest release that a cluster can be created with or upgraded to: its formats are tested with bytes that Ceph's monitor has written. */
export const NEWEST_TESTED_RELEASE: number = RELEASE.umbrella

/**
 * The release that a monitor acts as in a cluster of `release`: the same one, or the oldest that Monclave supports if the
 * cluster's is older still. If `release` is newer than all of them, the monitor acts as the newest, and the quorum refuses it.
 */
export const releaseInfoOf = (release: number): ReleaseInfo =>
  RELEASES.find((info) => info.release >= release) ?? NEWEST_RELEASE

/** Names of the releases that a new cluster can have. */
export const RELEASE_NAMES: readonly string[] = RELEASES.flatMap(({ release }) =>
  release <= NEWEST_TESTED_RELEASE ? [releaseName(release)] : [],
)

/** Formats a version line, such as `ceph version 16.2.15 (618f…) pacific (stable)`. */
export const printVersion = ({ version, commit, release, build }: CephVersion): string =>
  `ceph version ${version} (${commit}) ${releaseName(release)} (${build})`

/** The part of a monitor's options that is used here. */
interface ReleaseOptions {
  readonly string: (name: string) => string
}

/** The environment variable with which an image names the ceph-mon that Monclave replaces; see docs/deploy/replace-ceph-mon. */
export const VERSION_VARIABLE = 'MONCLAVE_CEPH_VERSION'

/** The option defaults that make a monitor act as the ceph-mon with the version `line`. */
export const defaultsOfVersion = (line = ''): readonly (readonly [name: string, text: string])[] => {
  if (line === '') return []
  const { release } = releaseInfoOf(Math.min(parseVersion(line)?.release ?? 0, NEWEST_TESTED_RELEASE))
  return [
    ['monclave_ceph_version', line],
    ['monclave_release', releaseName(release)],
  ]
}

/** Like `releaseInfoOf`, but with the point release of monclave_ceph_version if that belongs to `release`. */
export const configuredInfoOf = (release: number, options: ReleaseOptions): ReleaseInfo => {
  const info = releaseInfoOf(release)
  const replaced = parseVersion(options.string('monclave_ceph_version'))
  if (replaced?.release !== info.release) return info
  const common = info.monFeatures & ~pointFeaturesOfRelease(info.release)
  return { ...info, ...replaced, monFeatures: common | pointFeaturesOfVersion(replaced.version) }
}

/** The release that the option monclave_release specifies. */
const configuredRelease = (options: ReleaseOptions): number | undefined =>
  releaseOfName(options.string('monclave_release'))

/**
 * The release of a cluster: the monmap's release or, before the first monmap is committed, monclave_release if that is newer.
 * A monitor never acts as a release older than the monmap's, and acts as a newer release only if monclave_release specifies it.
 */
export const releaseOfCluster = (monmap: MonMap, options: ReleaseOptions): number =>
  // Called for every request, so the option is read only when it matters.
  monmap.epoch > 0 && monmap.minMonRelease !== RELEASE.unknown
    ? monmap.minMonRelease
    : Math.max(monmap.minMonRelease, configuredRelease(options) ?? RELEASE.pacific)

/** The release that a monitor advertises: the cluster's release, or monclave_release if that is newer. */
export const offeredRelease = (monmap: MonMap, options: ReleaseOptions): number =>
  Math.max(releaseOfCluster(monmap, options), configuredRelease(options) ?? RELEASE.unknown)

/**
 * The monitor features that a new cluster of `release` has. They include cephxAes256k if its monmap has a cipher policy, which
 * release 19 supports since 19.2.6.
 */
export const newMonFeatures = (
  { ciphers, persistentFeatures }: MonMap,
  release: number,
  options: ReleaseOptions,
): bigint =>
  configuredInfoOf(release, options).monFeatures |
  (persistentFeatures & NEWEST_RELEASE.monFeatures) |
  (ciphers === undefined ? 0n : MON_FEATURE.cephxAes256k)

/**
 * The monitor features that a monitor advertises. The monmap makes every feature persistent that all members offer, and
 * then excludes monitors that lack it. So a monitor offers only the features that the cluster already has, unless monclave_release
 * specifies the cluster's release or a newer one.
 */
export const offeredMonFeatures = (monmap: MonMap, options: ReleaseOptions): bigint => {
  const release = offeredRelease(monmap, options)
  const allFeatures = newMonFeatures(monmap, release, options)
  const isConfigured = monmap.epoch === 0 || (configuredRelease(options) ?? RELEASE.unknown) >= release
  return isConfigured
    ? allFeatures
    : (allFeatures & ~POINT_RELEASE_FEATURES) | (allFeatures & monmap.persistentFeatures)
}
