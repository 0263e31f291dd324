/**
 * Checks whether the clients that require_min_compat_client allows, and the running OSDs, can read a CRUSH map.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::validate_crush_against_features.
 */
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { crushRequirement } from '#ceph/map/crush/requirement.ts'
import { minCompatClient } from '#ceph/map/osd-map/min-compat-client.ts'
import { osdFeaturesOf } from '#ceph/map/osd-map/used-features.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { whyUnsupported } from '../osd/osd-support.ts'

/** The error reply if the CRUSH map needs newer clients than require_min_compat_client allows, or newer OSDs; otherwise undefined. */
export const checkClientCompat = ({ services }: Context, crush: CrushMap): CommandReply | undefined => {
  const next = { ...services.osdmap.map, crush }
  const minCompatSetting = next.requireMinCompatClient
  const requiredRelease = minCompatClient(next)
  if (minCompatSetting !== RELEASE.unknown && requiredRelease > minCompatSetting)
    return failed(
      ERRNO.EINVAL,
      `new crush map requires client version ${releaseName(requiredRelease)} ` +
        `but require_min_compat_client is ${releaseName(minCompatSetting)}`,
    )
  // Every OSD that can boot understands all of CRUSH but multi-step retry rules, which would lock an older OSD out.
  const unsupported = crushRequirement(crush).msrRules
    ? whyUnsupported(services.osdmap.map, osdFeaturesOf(next))
    : undefined
  return unsupported === undefined
    ? undefined
    : failed(ERRNO.EINVAL, `Could not change CRUSH: ${unsupported}`)
}
