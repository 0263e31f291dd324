/**
 * `osd require-osd-release <release>`. From release 17 on a cluster may require its own release or either of the two previous releases.
 *
 * Differs (refuses): from release 17 on, `osd require-osd-release` is always refused while an OSD of an older release is up.
 * Ceph checks only feature bits, so OSDs of release 16 get maps that they cannot verify. The reply names older OSDs that are down.
 * Source:  ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl; replies recorded from 20.2.4.
 */
import { mapWorkResult } from '#base/work.ts'
import { FEATURE } from '#ceph/codec/type/feature.ts'
import { RELEASE, releaseName, releaseOfName } from '#ceph/codec/type/release.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { ERRNO } from '#ceph/errno.ts'
import { countUpOsds, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { upOsdFeatures } from '#ceph/map/osd-map/up-features.ts'
import { NEWEST_TESTED_RELEASE } from '#ceph/map/release.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { updateAfterLoading } from '#service/command/long-input.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { metadataOfOsd, metadataOfOsds, releaseOfMetadata } from '../osd/metadata.ts'
import { OLDER_RELEASES_MAX, osdReleases, printOsdReleases, SERVER_FEATURES } from '../osd/release.ts'
import { withInc } from '../pending.ts'

const NO_OSDS_UP_ERROR =
  'Not advisable to continue since no OSDs are up. Pass --yes-i-really-mean-it if you really wish to continue.'
const VERY_OLD_RELEASE_ERROR =
  "Not advisable to continue since current 'require_osd_release' refers to a very old Ceph release." +
  ' Pass --yes-i-really-mean-it if you really wish to continue.'
const CANNOT_LOWER_ERROR = 'require_osd_release cannot be lowered once it has been set'

export const osdRequireOsdRelease = serviceCommand({
  service: 'osdmap',
  signature:
    'osd require-osd-release name=release,type=CephChoices,strings=luminous|mimic|nautilus|octopus|pacific,until=16 name=release,type=CephChoices,strings=octopus|pacific|quincy|reef@18|squid@19|tentacle@20|umbrella@21,since=17 name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'set the minimum allowed OSD release to participate in the cluster',
  module: 'osd',
  perms: 'rw',
  update: (
    context,
    pendings,
    request,
    { args: { release: name, yes_i_really_mean_it: isConfirmed = false } },
  ) => {
    const release = releaseOfName(name, context.release)
    if (release === undefined) return replied(request, failed(ERRNO.EINVAL, `unrecognized release ${name}`))
    if (release === context.services.osdmap.map.requireOsdRelease) return replied(request, done())
    const refusal = checkClusterReady(context, release, isConfirmed)
    if (refusal !== undefined) return replied(request, failed(ERRNO.EPERM, refusal))
    const osdmap = withInc(pendings.osdmap, { newRequireOsdRelease: release })
    const successResult = prepared(request, { osdmap }, done(downOsdsNotice(context, release)))
    if (context.release < SINCE.osdReleaseWindow) return successResult
    const { epoch } = context.services.osdmap.map
    const work = mapWorkResult(metadataOfOsds(context, 'ceph_release'), (metadata) => ({ epoch, metadata }))
    return updateAfterLoading(context, request, work, (osdMetadata) => {
      const olderOsdsError = checkOlderOsds(context, osdMetadata, release)
      return olderOsdsError === undefined
        ? successResult
        : replied(request, failed(ERRNO.EPERM, olderOsdsError))
    })
  },
})

/** Not a refusal: cephadm sends the command as soon as it has restarted the last OSD, and an OSD boots again once it is upgraded. */
const downOsdsNotice = ({ services }: Context, release: number): string => {
  const { map } = services.osdmap
  const older = osdReleases(map).filter((one) => one.release < release && !osdIsUp(map, one.osd))
  return older.length === 0 || release <= RELEASE.pacific
    ? ''
    : `these OSDs are down, and can boot only once they run ${releaseName(release)}: ${printOsdReleases(older)}`
}

const oldestRequirableRelease = ({ release }: Context): number =>
  release >= SINCE.osdReleaseWindow ? release - OLDER_RELEASES_MAX : RELEASE.unknown

const checkClusterReady = (context: Context, release: number, isConfirmed: boolean): string | undefined => {
  const { map } = context.services.osdmap
  const oldest = oldestRequirableRelease(context)
  // Release 20 alone has kept the limit of its predecessor.
  const isVeryOld = map.requireOsdRelease < oldest - Number(context.release === RELEASE.tentacle)
  if (isVeryOld && !isConfirmed) return VERY_OLD_RELEASE_ERROR
  if (countUpOsds(map) === 0 && !isConfirmed) return NO_OSDS_UP_ERROR
  if (release < oldest) return 'not supported for this release'
  const feature = SERVER_FEATURES.get(release)
  if (feature === undefined || release > NEWEST_TESTED_RELEASE) return 'not supported for this release yet'
  if (context.monmap.minMonRelease < release) return `not all mons are ${releaseName(release)}`
  const mask = FEATURE[feature]
  if ((upOsdFeatures(map) & mask) !== mask && !isConfirmed)
    return `not all up OSDs have CEPH_FEATURE_${feature} feature`
  return release < map.requireOsdRelease ? CANNOT_LOWER_ERROR : undefined
}

/**
 * Returns an error message that lists the up OSDs older than `release`, if there are any. `metadata` was read in `epoch` or later, so the
 * metadata of OSDs that have booted since then is read again.
 */
const checkOlderOsds = (
  context: Context,
  { epoch, metadata }: { readonly epoch: number; readonly metadata: ReadonlyMap<number, StringMap> },
  release: number,
): string | undefined => {
  const { map } = context.services.osdmap
  const olderOsds = map.osds.flatMap(({ info }, osd) => {
    if (!osdIsUp(map, osd)) return []
    const fields = info.upFrom > epoch ? metadataOfOsd(context, osd) : metadata.get(osd)
    const osdRelease = (fields && releaseOfMetadata(fields)) ?? release
    return osdRelease < release ? [[osd, osdRelease] as const] : []
  })
  if (olderOsds.length === 0) return undefined
  const list = olderOsds.map(([osd, osdRelease]) => `osd.${osd} (${releaseName(osdRelease)})`).join(', ')
  return `these OSDs are up and older than ${releaseName(release)}: ${list}`
}
