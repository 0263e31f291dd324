/**
 * Monitor features that were added in a point release. Monclave's monitors do not advertise such a feature before the monmap has
 * it, so the quorum's common features do not show whether all members support it. The members' metadata is used instead.
 *
 * Source: ceph doc/releases/squid.rst, tentacle.rst.
 */
import { NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import { pointFeaturesOfRelease, pointFeaturesOfVersion } from '#ceph/map/ceph-version.ts'
import type { Context } from '../contract.ts'
import { isFullQuorum } from './release.ts'

/** Whether all monitors are in the quorum and support `feature`, which was added in a point release of the cluster's major release. */
export const isSupportedByAll = (context: Context, feature: bigint): boolean => {
  const { quorum, release } = context
  return (
    isFullQuorum(context) &&
    (pointFeaturesOfRelease(release) & feature) !== 0n &&
    quorum.ranks.every((rank) =>
      supportsFeature(quorum.metadata.get(rank) ?? new Map<string, string>(), feature),
    )
  )
}

const supportsFeature = (metadata: ReadonlyMap<string, string>, feature: bigint): boolean => {
  const newest = releaseOfName(metadata.get(NEWEST_RELEASE_FIELD) ?? '')
  if (newest !== undefined) return newest >= RELEASE.tentacle
  return (pointFeaturesOfVersion(metadata.get('ceph_version_short') ?? '') & feature) !== 0n
}
