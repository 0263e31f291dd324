/**
 * Checks whether the clients that require_min_compat_client allows can read a CRUSH map.
 *
 * OSD features are not checked, because every release that require_osd_release can name is able to read any CRUSH map.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::validate_crush_against_features.
 */
import type { CrushMap } from '../../../map/crush/crush-map.ts'
import { minCompatClient } from '../../../map/osd-map/min-compat-client.ts'
import { RELEASE, releaseName } from '../../../codec/type/release.ts'
import type { CommandReply, Context, ServicePendings } from '../../contract.ts'
import { ERRNO } from '../../errno.ts'
import { failed } from '../../reply.ts'
import { projectedMap } from '../projected.ts'

/** The error reply if the CRUSH map needs newer clients than require_min_compat_client allows; otherwise undefined. */
export const checkClientCompat = (
  { committed }: Context,
  { osdmap: { inc } }: ServicePendings,
  crush: CrushMap,
): CommandReply | undefined => {
  const next = { ...projectedMap(committed.osdmap.map, inc), crush }
  const minCompatSetting = next.requireMinCompatClient
  const requiredRelease = minCompatClient(next)
  return minCompatSetting !== RELEASE.unknown && requiredRelease > minCompatSetting
    ? failed(
        ERRNO.EINVAL,
        `new crush map requires client version ${releaseName(requiredRelease)} ` +
          `but require_min_compat_client is ${releaseName(minCompatSetting)}`,
      )
    : undefined
}
