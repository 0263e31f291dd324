/**
 * An OSD's superblock, as the OSD sends it when it boots.
 *
 * Grammar: versioned 10/5 or 11/5 { uuid cluster, i32 whoami, u32 current epoch, u32 oldest map, u32 newest map, f64 weight,
 *          CompatSet, u32 clean thru, u32 mounted, uuid osd, u32 0, map i64 → u32 (empty), u32 purged snaps last (9),
 *          utime last purged snaps scrub (9), u32 map trim lower bound (10), map u32 → u32 maps (11) }. A number in
 *          parentheses is the first version that has the field. Version 11 writes 0 for the oldest and newest map, which follow from `maps`.
 * Source: ceph src/osd/osd_types.cc OSDSuperblock::encode; 16.2.15 writes version 10, 20.2.4 version 11.
 */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'
import { type CompatSet, decodeCompatSet, encodeCompatSet } from './compat-set.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from './utime.ts'
import { decodeUuid, encodeUuid } from './uuid.ts'

/** The numeric fields are osdmap epochs, except for `whoami` and `weight`. */
export interface OsdSuperblock {
  readonly clusterFsid: string
  readonly whoami: number
  readonly currentEpoch: number
  readonly oldestMap: number
  /** 0 for an OSD with an empty store, whose earlier data the monitor then declares lost. */
  readonly newestMap: number
  readonly weight: number
  readonly compatFeatures: CompatSet
  readonly cleanThru: number
  readonly mounted: number
  readonly osdFsid: string
  readonly purgedSnapsLast: number
  readonly lastPurgedSnapsScrub: Utime
  readonly mapTrimLowerBound: number
  /** Epochs for which the OSD has the full map, as intervals; sent by OSDs of release 20. */
  readonly mapsHeld?: readonly (readonly [start: number, length: number])[]
}

const SUPERBLOCK_V = 10
const SUPERBLOCK_V_MAPS = 11
const SUPERBLOCK_COMPAT = 5
// Two obsolete fields: last_epoch_marked_full, and the element count of pool_last_epoch_marked_full.
const NO_EPOCH_MARKED_FULL = 0
const NO_POOLS_MARKED_FULL = 0

export const decodeOsdSuperblock = (r: Reader): OsdSuperblock =>
  r.versioned(SUPERBLOCK_V_MAPS, (structV) => {
    const head = {
      clusterFsid: decodeUuid(r),
      whoami: r.i32(),
      currentEpoch: r.u32(),
      oldestMap: r.u32(),
      newestMap: r.u32(),
      weight: r.f64(),
      compatFeatures: decodeCompatSet(r),
      cleanThru: r.u32(),
      mounted: r.u32(),
      osdFsid: decodeUuid(r),
    }
    r.u32()
    r.map(r.i64, r.u32)
    const superblock = {
      ...head,
      purgedSnapsLast: structV >= 9 ? r.u32() : 0,
      lastPurgedSnapsScrub: structV >= 9 ? decodeUtime(r) : UTIME_ZERO,
      mapTrimLowerBound: structV >= SUPERBLOCK_V ? r.u32() : 0,
    }
    if (structV < SUPERBLOCK_V_MAPS) return superblock
    const mapsHeld = r.array((item) => [item.u32(), item.u32()] as const)
    const [first, last] = [mapsHeld[0], mapsHeld.at(-1)]
    return {
      ...superblock,
      mapsHeld,
      oldestMap: first?.[0] ?? 0,
      newestMap: last === undefined ? 0 : last[0] + last[1] - 1,
    }
  })

export const encodeOsdSuperblock = (w: Writer, sb: OsdSuperblock): void =>
  w.versioned(sb.mapsHeld === undefined ? SUPERBLOCK_V : SUPERBLOCK_V_MAPS, SUPERBLOCK_COMPAT, () => {
    encodeUuid(w, sb.clusterFsid)
    w.i32(sb.whoami)
    w.u32(sb.currentEpoch)
    w.u32(sb.mapsHeld === undefined ? sb.oldestMap : 0)
    w.u32(sb.mapsHeld === undefined ? sb.newestMap : 0)
    w.f64(sb.weight)
    encodeCompatSet(w, sb.compatFeatures)
    w.u32(sb.cleanThru)
    w.u32(sb.mounted)
    encodeUuid(w, sb.osdFsid)
    w.u32(NO_EPOCH_MARKED_FULL)
    w.u32(NO_POOLS_MARKED_FULL)
    w.u32(sb.purgedSnapsLast)
    encodeUtime(w, sb.lastPurgedSnapsScrub)
    w.u32(sb.mapTrimLowerBound)
    if (sb.mapsHeld === undefined) return
    w.array(sb.mapsHeld, (out, [start, length]) => {
      out.u32(start)
      out.u32(length)
    })
  })
