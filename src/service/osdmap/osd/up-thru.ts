/** Raises an OSD's up_thru in the pending incremental. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::update_up_thru. */
import { withEntry } from '#base/ordered.ts'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '#service/contract.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'

export const withUpThru = (
  context: Context,
  pending: OsdmapPending,
  osd: number,
  epoch: number,
): OsdmapPending => {
  const { newUpThru } = pending.inc
  const currentUpThru = osdOf(context.services.osdmap.map, osd).info.upThru
  return epoch > currentUpThru ? withInc(pending, { newUpThru: withEntry(newUpThru, osd, epoch) }) : pending
}
