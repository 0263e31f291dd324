/**
 * Monitor features that were added in a point release. Monclave's monitors do not advertise such a feature before the monmap has
 * it, so the quorum's common features do not show whether all members support it. The members' metadata is used instead.
 *
 * Source: ceph doc/releases/squid.rst, tentacle.rst.
 */
import { NEWEST_RELEASE_FIELD } from '../../codec/type/mon-metadata.ts'
import { RELEASE, releaseOfName } from '../../codec/type/release.ts'
import { MON_FEATURE } from '../../map/mon-map/mon-feature.ts'
import type { Context } from '../contract.ts'
import { isFullQuorum } from './release.ts'

type Version = readonly number[]

/** Feature → major release → the first point release that has the feature. */
const FIRST_VERSIONS: ReadonlyMap<bigint, ReadonlyMap<number, Version>> = new Map([
  [
    MON_FEATURE.cephxAes256k,
    new Map([
      [RELEASE.squid, [19, 2, 6]],
      [RELEASE.tentacle, [20, 2, 4]],
    ]),
  ],
  [MON_FEATURE.nvmeofBeaconDiff, new Map([[RELEASE.tentacle, [20, 2, 4]]])],
])

/** Whether all monitors are in the quorum and support `feature`, which was added in a point release of the cluster's major release. */
export const isSupportedByAll = (context: Context, feature: bigint): boolean => {
  const { quorum, release } = context
  return (
    isFullQuorum(context) &&
    FIRST_VERSIONS.get(feature)?.has(release) === true &&
    quorum.ranks.every((rank) =>
      supportsFeature(quorum.metadata.get(rank) ?? new Map<string, string>(), feature),
    )
  )
}

const supportsFeature = (metadata: ReadonlyMap<string, string>, feature: bigint): boolean => {
  const newest = releaseOfName(metadata.get(NEWEST_RELEASE_FIELD) ?? '')
  if (newest !== undefined) return newest >= RELEASE.tentacle
  const version = (metadata.get('ceph_version_short') ?? '').split(/[.-]/).map(Number)
  const first = FIRST_VERSIONS.get(feature)?.get(version[0] ?? 0)
  return first !== undefined && isAtLeast(version, first)
}

const isAtLeast = (version: Version, minVersion: Version): boolean => {
  const firstDifference = minVersion.findIndex((part, i) => part !== version[i])
  return firstDifference < 0 || (version[firstDifference] ?? 0) > (minVersion[firstDifference] ?? 0)
}
