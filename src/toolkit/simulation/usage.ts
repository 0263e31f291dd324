/** Computes the space usage and the full state of simulated OSDs. */
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pg } from './pg-table.ts'
import type { PlannedOsd } from './plan.ts'

/** The capacity and the used space of an OSD. Units: bytes. */
export interface Usage {
  readonly total: number
  used: number
  /** The number of PGs on the OSD. */
  pgs: number
  readonly byPool: Map<bigint, number>
}

export const computeUsage = (osds: readonly PlannedOsd[], pgs: Iterable<Pg>): ReadonlyMap<number, Usage> => {
  const usageByOsd = new Map<number, Usage>(
    osds.map(({ id, bytes, otherBytes }) => [
      id,
      { total: bytes, used: otherBytes, pgs: 0, byPool: new Map() },
    ]),
  )
  const add = (osd: number, pool: bigint, bytes: number): void => {
    const usage = usageByOsd.get(osd)
    if (usage === undefined) return
    usage.used += bytes
    usage.pgs++
    usage.byPool.set(pool, (usage.byPool.get(pool) ?? 0) + bytes)
  }
  for (const { poolId, peering, copyBytes, progress } of pgs) {
    for (const osd of peering.holders) add(osd, poolId, copyBytes)
    if (progress > 0) for (const osd of peering.targets) add(osd, poolId, copyBytes * progress)
  }
  for (const usage of usageByOsd.values()) usage.used = Math.max(0, usage.used)
  return usageByOsd
}

export const FULLNESS_MASK = OSD_STATE.FULL | OSD_STATE.BACKFILLFULL | OSD_STATE.NEARFULL

/**
 * Returns the OSD state flag in FULLNESS_MASK for this usage, or 0 if the OSD is not even nearfull. Source: ceph src/osd/OSD.cc
 * OSDService::recalc_full_state.
 */
export const fullnessOf = (map: OsdMap, { used, total }: Usage): number => {
  if (used > total * map.fullRatio) return OSD_STATE.FULL
  if (used > total * map.backfillfullRatio) return OSD_STATE.BACKFILLFULL
  return used > total * map.nearfullRatio ? OSD_STATE.NEARFULL : 0
}
