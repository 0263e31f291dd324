/**
 * Version lines of Ceph's programs, and the monitor features that depend on the point release.
 *
 * Source: ceph src/common/version.cc pretty_version_to_str; doc/releases/squid.rst, tentacle.rst.
 */
import { RELEASE, releaseOfName } from '../codec/type/release.ts'
import { MON_FEATURE } from './mon-map/mon-feature.ts'

export interface CephVersion {
  readonly release: number
  /** Such as `16.2.15`. Tools and managers parse it in the output of `ceph version` and in the metadata of monitors. */
  readonly version: string
  readonly commit: string
  readonly build: string
}

/** Parses a line such as `ceph version 16.2.15 (618f…) pacific (stable)`. */
export const parseVersion = (line: string): CephVersion | undefined => {
  const [, version = '', commit = '', name = '', build = ''] =
    /^ceph version (\S+) \((\S+)\) (\w+) \((.*?)\)/.exec(line) ?? []
  const release = releaseOfName(name)
  return release === undefined ? undefined : { release, version, commit, build }
}

const numbersOf = (version: string): readonly number[] =>
  version.split('.').map((part) => Number.parseInt(part, 10))

/** Whether `version`, such as `20.2.5-1.el9`, is `minimum` or later. */
export const isAtLeast = (
  version: string,
  minimum: readonly [major: number, minor: number, patch: number],
): boolean => {
  const numbers = numbersOf(version)
  const differences = minimum.map((part, i) => (numbers[i] ?? 0) - part)
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0
}

/** The features that not every monitor of a release has, each with the first patch level of N.2 that has it. */
const POINT_RELEASES = [
  { feature: MON_FEATURE.cephxAes256k, release: RELEASE.squid, patch: 6 },
  { feature: MON_FEATURE.cephxAes256k, release: RELEASE.tentacle, patch: 4 },
  { feature: MON_FEATURE.nvmeofBeaconDiff, release: RELEASE.tentacle, patch: 2 },
]
const STABLE_MINOR = 2

const unionOf = (entries: typeof POINT_RELEASES): bigint =>
  entries.reduce((all, { feature }) => all | feature, 0n)

export const POINT_RELEASE_FEATURES = unionOf(POINT_RELEASES)

/** The features that point releases of `release` have added. */
export const pointFeaturesOfRelease = (release: number): bigint =>
  unionOf(POINT_RELEASES.filter((entry) => entry.release === release))

/** Those of them that `version`, such as `19.2.6-1.el9`, has. */
export const pointFeaturesOfVersion = (version: string): bigint =>
  unionOf(
    POINT_RELEASES.filter(
      ({ release, patch }) =>
        release === numbersOf(version)[0] && isAtLeast(version, [release, STABLE_MINOR, patch]),
    ),
  )
