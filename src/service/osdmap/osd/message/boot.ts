/**
 * An OSD has started and requests to be marked up.
 *
 * Differs (refuses): an OSD cannot boot if its metadata reports an older release than the map requires. Ceph checks only features,
 * and OSDs of release 16 appear to have those of a newer release.
 * Differs (accepts): if the cluster's release is more than two ahead of require_osd_release, OSDs of the required release can boot, and so
 * can newer OSDs that have been up before. Ceph refuses them, and the release cannot be lowered.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_boot, prepare_boot.
 */
import { withEntry } from '#base/ordered.ts'
import { isBlankAddr, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { FEATURE, type FeatureName, hasFeature } from '#ceph/codec/type/feature.ts'
import { packAddrs, unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { encodeStringMap } from '#ceph/codec/type/string-map.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { OSD_STATE, OSD_WEIGHT_IN, OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { OsdXinfo } from '#ceph/map/osd-map/osd-info.ts'
import { NO_OSD, osdExists, osdIsUp, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { MOSDBoot } from '#ceph/message/osd-boot.ts'
import type { QueryResult, Request, ServicePendings, UpdateResult, Context } from '#service/contract.ts'
import { withChanges } from '#service/kv/state.ts'
import { type MessageHandler, NEEDS_UPDATE } from '#service/message/message-handler.ts'
import {
  replyWithMaps,
  isKnownSender,
  isOwnFsid,
  osdOfRequest,
  proposeWithMaps,
  sameLegacyAddrs,
} from '#service/osdmap/message/sender.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { forkOf, HELD_OSD_PREFIX, hasRestoreMarker } from '#service/osdmap/restored.ts'
import type { OsdmapPending } from '#service/osdmap/state.ts'
import { clusterLog, ignoreRequest, rejectAsInvalid } from '#service/proposal/effects.ts'
import { canMarkIn, canMarkUp } from '../may-mark.ts'
import { releaseOfMetadata } from '../metadata.ts'
import { OLDER_RELEASES_MAX, SERVER_FEATURES } from '../release.ts'
import { withUpThru } from '../up-thru.ts'

const REQUIRED_FEATURES: readonly FeatureName[] = [
  'SERVER_LUMINOUS',
  'SERVER_JEWEL',
  'SERVER_KRAKEN',
  'OSD_RECOVERY_DELETES',
]

const hasNamedFeature = (features: bigint, name: FeatureName): boolean => hasFeature(features, FEATURE[name])

/** The newest release whose rules fit the map. It is older than the cluster's if that was raised without the guard of ../release.ts. */
const fittingRelease = (release: number, { requireOsdRelease }: OsdMap): number =>
  Math.min(release, requireOsdRelease + OLDER_RELEASES_MAX)

/** The SERVER_* feature that an OSD needs to boot in a cluster of `release`. Before release 17, REQUIRED_FEATURES covers it. */
const requiredServerFeatures = (release: number): readonly FeatureName[] => {
  const feature =
    release < SINCE.osdReleaseWindow ? undefined : SERVER_FEATURES.get(release - OLDER_RELEASES_MAX)
  return feature === undefined ? [] : [feature]
}

/** Returns `release - 1`, or else `release`, if the OSD has that release's feature and is too far ahead of require_osd_release. */
const findTooNewRelease = (
  release: number,
  { requireOsdRelease }: OsdMap,
  features: bigint,
): number | undefined =>
  release < SINCE.osdReleaseWindow
    ? undefined
    : [release - 1, release].find((candidate) => {
        const feature = SERVER_FEATURES.get(candidate)
        return (
          feature !== undefined &&
          hasNamedFeature(features, feature) &&
          requireOsdRelease < candidate - OLDER_RELEASES_MAX
        )
      })

const CRIMSON_REFUSAL =
  'Disallowing boot of crimson-osd without allow_crimson OSDMap flag.  Run ceph osd set-allow-crimson to set ' +
  'allow_crimson flag.  Note that crimson-osd is considered unstable and may result in crashes or data loss.  ' +
  'Its usage should be restricted to testing and development.'

/** The cluster log message for an OSD that may not boot into this map; undefined when it may. */
const bootRefusalOf = (
  { release }: Context,
  map: OsdMap,
  { osdFeatures, metadata, superblock }: MOSDBoot,
  osdLabel: string,
): string | undefined => {
  const reason = whyDisallowed(release, map, osdFeatures) ?? whyTooOld(map, metadata)
  if (reason !== undefined) return `disallowing boot of OSD ${osdLabel} ${reason}`
  if (metadata.get('osd_type') === 'crimson' && map.allowCrimson !== true) return CRIMSON_REFUSAL
  const mayHaveData = (map.osds[superblock.whoami] ?? NO_OSD).info.upFrom > 0
  const tooNewRelease = findTooNewRelease(
    mayHaveData ? fittingRelease(release, map) : release,
    map,
    osdFeatures,
  )
  return tooNewRelease === undefined
    ? undefined
    : `disallowing boot of ${releaseName(tooNewRelease)}+ OSD ${osdLabel}` +
        ` because require_osd_release < ${releaseName(tooNewRelease - OLDER_RELEASES_MAX)}`
}

const whyTooOld = ({ requireOsdRelease }: OsdMap, metadata: MOSDBoot['metadata']): string | undefined => {
  const release = releaseOfMetadata(metadata)
  if (requireOsdRelease <= RELEASE.pacific || release === undefined || release >= requireOsdRelease)
    return undefined
  return `because it runs ${releaseName(release)} and require_osd_release is ${releaseName(requireOsdRelease)}`
}

const whyDisallowed = (release: number, map: OsdMap, features: bigint): string | undefined => {
  const missingFeatures = [
    ...REQUIRED_FEATURES,
    ...requiredServerFeatures(fittingRelease(release, map)),
  ].filter((name) => !hasNamedFeature(features, name))
  if (missingFeatures.length > 0)
    return `because the osd lacks ${missingFeatures.map((name) => `CEPH_FEATURE_${name}`).join(';')}`
  const isPacific = release < SINCE.osdReleaseWindow
  if (isPacific && hasNamedFeature(features, 'SERVER_OCTOPUS') && map.requireOsdRelease < RELEASE.mimic)
    return 'because require_osd_release < mimic'
  if (isPacific && hasNamedFeature(features, 'SERVER_PACIFIC') && map.requireOsdRelease < RELEASE.nautilus)
    return 'because require_osd_release < nautilus'
  if ((map.flags & OSDMAP_FLAG.PGLOG_HARDLIMIT) !== 0 && !hasNamedFeature(features, 'OSD_PGLOG_HARDLIMIT'))
    return "because 'pglog_hardlimit' osdmap flag is set and OSD lacks the OSD_PGLOG_HARDLIMIT feature"
  if (map.stretchMode.enabled && !hasNamedFeature(features, 'STRETCH_MODE'))
    return 'because stretch mode is on and OSD lacks support'
  return undefined
}

const nextEpoch = (m: MOSDBoot): number => m.superblock.currentEpoch + 1

const refuseDivergedOsd = (request: Request, { version }: MOSDBoot, fork: number): QueryResult => {
  const text = `osd.${osdOfRequest(request)} may not boot: its osdmap ${version} belongs to a timeline that was abandoned at epoch ${fork}; see ceph health detail`
  return { _tag: 'Replied', effects: [clusterLog('warn', text), { _tag: 'NoReply', request }] }
}

const query = (context: Context, request: Request, m: MOSDBoot): QueryResult => {
  const { map } = context.services.osdmap
  const osd = osdOfRequest(request)
  const { addrs } = request.session
  if (!isOwnFsid(context, m.superblock.clusterFsid)) return ignoreRequest(request)
  if (m.superblock.whoami !== osd)
    return rejectAsInvalid(request, `osd.${osd} is booting with the superblock of osd.${m.superblock.whoami}`)
  if (hasRestoreMarker(context, `${HELD_OSD_PREFIX}${osd}`)) return ignoreRequest(request)
  const fork = forkOf(context, osd)
  if (fork !== undefined)
    return m.version > fork.epoch ? refuseDivergedOsd(request, m, fork.epoch) : NEEDS_UPDATE
  if (addrs.length === 0 || addrs.every(isBlankAddr)) return ignoreRequest(request)
  const refusal = bootRefusalOf(context, map, m, `osd.${osd} ${printAddrvec(addrs)}`)
  if (refusal !== undefined)
    return { _tag: 'Replied', effects: [clusterLog('info', refusal), { _tag: 'NoReply', request }] }
  if (isSameBoot(map, osd, request, m))
    return needsFurtherMap(map, osd, m) ? NEEDS_UPDATE : replyWithMaps(request, nextEpoch(m))
  if (!osdExists(map, osd)) return canMarkUp(map, osd) ? NEEDS_UPDATE : replyWithMaps(request, nextEpoch(m))
  const { uuid, info } = osdOf(map, osd)
  if (uuid !== UUID_ZERO && uuid !== m.superblock.osdFsid) return ignoreRequest(request)
  const isStaleMessage = BigInt(info.upFrom) > m.version && isKnownSender(map, osd, request)
  return isStaleMessage || !canMarkUp(map, osd) ? replyWithMaps(request, nextEpoch(m)) : NEEDS_UPDATE
}

const isSameBoot = (map: OsdMap, osd: number, request: Request, m: MOSDBoot): boolean =>
  osdIsUp(map, osd) &&
  isKnownSender(map, osd, request) &&
  sameLegacyAddrs(unpackAddrs(osdOf(map, osd).clusterAddrs), m.clusterAddrs)

// A change of `noup` makes a booting OSD start again. If its first boot was granted meanwhile, it gets that map before it boots again, and
// only a further map makes it active (ceph src/osd/OSD.cc OSD::_committed_osd_maps).
// Differs (safe): If an OSD boots although its map has it as up, its up_thru is raised. With Ceph it stays `booting` until the next osdmap.
const needsFurtherMap = (map: OsdMap, osd: number, { version }: MOSDBoot): boolean => {
  const { upFrom, upThru } = osdOf(map, osd).info
  return version >= upFrom && version > upThru
}

const update = (context: Context, pendings: ServicePendings, request: Request, m: MOSDBoot): UpdateResult => {
  const { map } = context.services.osdmap
  const pending = pendings.osdmap
  const osd = osdOfRequest(request)
  const fork = forkOf(context, osd)
  if (fork !== undefined)
    return { _tag: 'RetryAfterCommit', pendings: { kv: withChanges(pendings.kv, [[fork.key, undefined]]) } }
  // Creating an OSD raises max_osd above its id, so an id of max_osd or higher was never created.
  if (osd >= map.osds.length) return rejectAsInvalid(request, `osd.${osd} boots, but was never created`)
  if (isSameBoot(map, osd, request, m))
    return proposeWithMaps(
      request,
      { osdmap: withUpThru(context, pending, osd, Number(m.version)) },
      nextEpoch(m),
    )
  if (osdIsUp(map, osd)) return markDownFirst(pending, osd)
  const pendingWithBoot = withBoot(context, pending, osd, request, m)
  const text = `osd.${osd} ${printAddrvec(request.session.addrs)} boot`
  return proposeWithMaps(request, { osdmap: pendingWithBoot }, nextEpoch(m), [], [clusterLog('info', text)])
}

// Marks the OSD down, because the map still lists its previous process as up. The boot message must be handled again after that
// commit, because an OSD does not repeat it. Source: ceph src/osd/OSD.cc OSD::_send_boot.
const markDownFirst = (pending: OsdmapPending, osd: number): UpdateResult => ({
  _tag: 'RetryAfterCommit',
  pendings: { osdmap: withInc(pending, { newState: new Map([[osd, OSD_STATE.UP]]) }) },
})

const withBoot = (
  context: Context,
  pending: OsdmapPending,
  osd: number,
  request: Request,
  m: MOSDBoot,
): OsdmapPending => {
  const { map } = context.services.osdmap
  const osdRecord = map.osds[osd] ?? NO_OSD
  const exists = osdExists(map, osd)
  const { superblock } = m
  const isLost = superblock.newestMap === 0 && exists && osdRecord.info.upFrom > osdRecord.info.lostAt
  const lastCleanInterval = cleanInterval(osdRecord.info, superblock)
  const xinfo = bootXinfo(context, osdRecord.xinfo, m)
  const isMarkedIn = shouldMarkIn(context, osd)
  const weight = xinfo.oldWeight > 0 ? xinfo.oldWeight : OSD_WEIGHT_IN
  return {
    ...withInc(pending, {
      newUpClient: new Map([[osd, packAddrs(request.session.addrs)]]),
      newUpCluster: new Map([[osd, packAddrs(m.clusterAddrs)]]),
      newHbBackUp: new Map([[osd, packAddrs(m.hbBackAddrs)]]),
      newHbFrontUp: new Map([[osd, packAddrs(m.hbFrontAddrs)]]),
      newXinfo: new Map([[osd, isMarkedIn ? { ...xinfo, oldWeight: 0 } : xinfo]]),
      ...(!exists || osdRecord.uuid !== superblock.osdFsid
        ? { newUuid: new Map([[osd, superblock.osdFsid]]) }
        : {}),
      ...(isLost ? { newLost: new Map([[osd, map.epoch]]) } : {}),
      ...(lastCleanInterval ? { newLastCleanInterval: new Map([[osd, lastCleanInterval]]) } : {}),
      ...(isMarkedIn ? { newWeight: new Map([[osd, weight]]) } : {}),
    }),
    metadata: withEntry(
      pending.metadata,
      osd,
      toBytes((w) => encodeStringMap(w, m.metadata)),
    ),
  }
}

const cleanInterval = (
  { lastCleanBegin, lastCleanEnd }: { readonly lastCleanBegin: number; readonly lastCleanEnd: number },
  { mounted, cleanThru }: MOSDBoot['superblock'],
): readonly [number, number] | undefined =>
  mounted > lastCleanBegin || (mounted === lastCleanBegin && cleanThru > lastCleanEnd)
    ? [mounted, cleanThru]
    : undefined

// Updates laggy_probability and laggy_interval at boot. An OSD that boots again without a restart was only laggy: the longer it was down,
// the longer its grace period becomes.
const bootXinfo = (context: Context, xinfo: OsdXinfo, m: MOSDBoot): OsdXinfo => {
  const { options } = context
  const weight = options.float('mon_osd_laggy_weight')
  const features = m.osdFeatures
  if (m.bootEpoch === 0)
    return {
      ...xinfo,
      features,
      laggyProbability: Math.fround(xinfo.laggyProbability * (1 - weight)),
      laggyIntervalSec: Math.trunc(xinfo.laggyIntervalSec * (1 - weight)),
    }
  const maxSec = options.int('mon_osd_laggy_max_interval')
  const downSec = Math.floor(context.now / 1000) - xinfo.downStamp.sec
  const intervalSec = maxSec > 0 ? Math.min(downSec, maxSec) : downSec
  return {
    ...xinfo,
    features,
    laggyProbability: Math.fround(weight + xinfo.laggyProbability * (1 - weight)),
    laggyIntervalSec:
      xinfo.downStamp.sec === 0
        ? xinfo.laggyIntervalSec
        : Math.trunc(intervalSec * weight + xinfo.laggyIntervalSec * (1 - weight)),
  }
}

const shouldMarkIn = (context: Context, osd: number): boolean => {
  const { map } = context.services.osdmap
  const { options } = context
  const state = osdExists(map, osd) ? osdOf(map, osd).state : OSD_STATE.NEW
  const isAutoIn =
    (options.bool('mon_osd_auto_mark_auto_out_in') && (state & OSD_STATE.AUTOOUT) !== 0) ||
    (options.bool('mon_osd_auto_mark_new_in') && (state & OSD_STATE.NEW) !== 0) ||
    options.bool('mon_osd_auto_mark_in')
  return isAutoIn && canMarkIn(map, osd)
}

export const osdBoot: MessageHandler<MOSDBoot> = { query, update }
