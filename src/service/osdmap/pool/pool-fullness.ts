/**
 * A pool is as full as the fullest OSD that its CRUSH rule may choose, so that clients stop writing to it in time.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::encode_pending; src/osd/OSDMap.cc OSDMap::get_full_pools.
 */
import { devicesOfRule } from '#ceph/map/crush/location.ts'
import { OSD_STATE, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import { osdIds, osdIsIn, osdIsUp, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'

/** Each full state of an OSD with the matching pool flag, fullest first. */
const FULLNESS_LEVELS = [
  [OSD_STATE.FULL, POOL_FLAG.FULL],
  [OSD_STATE.BACKFILLFULL, POOL_FLAG.BACKFILLFULL],
  [OSD_STATE.NEARFULL, POOL_FLAG.NEARFULL],
] as const

const FULLNESS_FLAGS = POOL_FLAG.FULL | POOL_FLAG.BACKFILLFULL | POOL_FLAG.NEARFULL

/** `inc`, which leads to `next`, with the full flags of pools updated from the OSDs of `next`. */
export const withFullPools = (next: OsdMap, inc: Incremental): Incremental => {
  const activeOsds = osdIds(next).filter((osd) => osdIsUp(next, osd) && osdIsIn(next, osd))
  const fullOsds = FULLNESS_LEVELS.map(([state]) =>
    activeOsds.filter((osd) => (osdOf(next, osd).state & state) !== 0),
  )
  const flags = new Map<ReadonlySet<number>, bigint>()
  const flagOf = (pool: Pool): bigint => {
    if (fullOsds.every((osds) => osds.length === 0)) return 0n
    const devices = devicesOfRule(next.crush, pool.crushRule)
    const flag =
      flags.get(devices) ??
      FULLNESS_LEVELS.find((_, i) => fullOsds[i]?.some((osd) => devices.has(osd)))?.[1] ??
      0n
    flags.set(devices, flag)
    return flag
  }
  const newPools = new Map(inc.newPools)
  for (const [id, pool] of next.pools) {
    // A pool out of quota stays full whatever the state of its OSDs.
    const flag = (pool.flags & POOL_FLAG.FULL_QUOTA) === 0n ? flagOf(pool) : POOL_FLAG.FULL
    if ((pool.flags & FULLNESS_FLAGS) === flag) continue
    const pendingPool = newPools.get(id) ?? pool
    newPools.set(id, { ...pendingPool, flags: (pendingPool.flags & ~FULLNESS_FLAGS) | flag })
  }
  return { ...inc, newPools }
}
