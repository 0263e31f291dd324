/**
 * An OSD that was often laggy gets a longer heartbeat grace period. When it goes down long after its previous
 * failure, its laggy statistics (laggy_probability and laggy_interval) are reset.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::encode_pending, get_grace_interval_threshold, set_default_laggy_params.
 */
import { withEntries } from '#base/ordered.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdXinfo } from '#ceph/map/osd-map/osd-info.ts'
import { osdIsUp, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'

/** After this many times mon_osd_laggy_halflife without a failure, an OSD is no longer considered laggy. */
const LAGGY_RESET_HALF_LIVES = 48

/** `inc`, changed to also reset the laggy statistics of each OSD that it marks down long after its last failure. */
export const withLaggyStatsReset = (options: OptionsView, map: OsdMap, inc: Incremental): Incremental => {
  const limitSec = LAGGY_RESET_HALF_LIVES * options.int('mon_osd_laggy_halflife')
  const isLaggyHistoryExpired = ({ laggyProbability, laggyIntervalSec, downStamp }: OsdXinfo): boolean =>
    (laggyProbability > 0 || laggyIntervalSec > 0) &&
    downStamp.sec > 0 &&
    inc.modified.sec - downStamp.sec > limitSec
  const resetEntries = [...inc.newState].flatMap(([osd, bits]) => {
    if ((bits & OSD_STATE.UP) === 0 || !osdIsUp(map, osd) || !isLaggyHistoryExpired(osdOf(map, osd).xinfo))
      return []
    const xinfo = inc.newXinfo.get(osd) ?? osdOf(map, osd).xinfo
    return [[osd, { ...xinfo, downStamp: inc.modified, laggyProbability: 0, laggyIntervalSec: 0 }] as const]
  })
  return resetEntries.length === 0 ? inc : { ...inc, newXinfo: withEntries(inc.newXinfo, resetEntries) }
}
