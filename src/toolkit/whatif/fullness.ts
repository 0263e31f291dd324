/** Computes each OSD's space usage before a change, and after all data has moved. */
import { itemWeight } from '#ceph/map/crush/crush-map.ts'
import { parentOf } from '#ceph/map/crush/location.ts'
import { osdExists, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { OsdShare } from './movement.ts'
import type { OsdUsage, Statistics } from './statistics.ts'

/** The fullness levels of an OSD, emptiest first. */
export const LEVELS = ['ok', 'nearfull', 'backfillfull', 'full'] as const
export type Level = (typeof LEVELS)[number]

export const ratioOf = (map: OsdMap, level: Level): number => (level === 'ok' ? 0 : map[`${level}Ratio`])

/** Returns the highest level whose threshold is below `ratio`; a threshold of 0 is unset. Source: ceph OSDService::recalc_full_state. */
export const levelOf = (map: OsdMap, ratio: number): Level =>
  LEVELS.findLast((level) => ratioOf(map, level) > 0 && ratio > ratioOf(map, level)) ?? 'ok'

/** The capacity of an OSD, and its used space before and after the change. Units: bytes. */
export interface Usage {
  readonly total: number
  /** True if the OSD's own report is missing. */
  readonly isEstimated: boolean
  readonly before: number
  readonly after: number
  /** The usage if the OSD received all new copies before it released any. */
  readonly peak: number
  readonly levelBefore: Level
  readonly levelAfter: Level
}

export interface OsdChange {
  readonly id: number
  readonly isUp: boolean
  readonly pgsBefore: number
  readonly pgsAfter: number
  /** The bytes of the copies that the OSD receives and releases. */
  readonly gained: number
  readonly released: number
  /** Undefined without statistics, and for an OSD of unknown size. */
  readonly usage: Usage | undefined
}

/** A pool's space amplification, in allocated bytes per byte of its copies: more with small objects, less with compression. */
export const spaceAmplificationOf = (
  id: bigint,
  heldByOsd: Float64Array,
  statistics: Statistics | undefined,
): number => {
  let [allocated, held] = [0, 0]
  for (const [osd, bytes] of statistics?.allocated.get(id) ?? []) {
    if (statistics?.osds.has(osd) !== true) continue
    allocated += bytes
    held += heldByOsd[osd] ?? 0
  }
  return allocated > 0 && held > 0 ? allocated / held : 1
}

export const crushWeightOf = ({ crush }: OsdMap, osd: number): number => {
  const parent = parentOf(crush, osd)
  return parent === undefined ? 0 : itemWeight(parent, parent.items.indexOf(osd))
}

/** Capacity per unit of CRUSH weight, averaged over the OSDs that report their size. */
const bytesPerWeight = (map: OsdMap, usages: ReadonlyMap<number, OsdUsage>): number => {
  let [bytes, weights] = [0, 0]
  for (const [osd, { total }] of usages) {
    const weight = crushWeightOf(map, osd)
    if (weight > 0) bytes += total
    weights += weight
  }
  return weights === 0 ? 0 : bytes / weights
}

/** An OSD's capacity and usage before the first step. */
export interface Space {
  readonly total: number
  readonly used: number
  readonly isEstimated: boolean
}

/** Creates the lookup of an OSD's space. `held` has the allocated bytes of each OSD's copies, for those that report nothing. */
export const createSpaceLookup = (
  first: OsdMap,
  statistics: Statistics | undefined,
  held: readonly number[],
) => {
  const scale = statistics === undefined ? 0 : bytesPerWeight(first, statistics.osds)
  const reported = first.osds.map((_, osd): Space | undefined => {
    const usage = statistics?.osds.get(osd)
    return usage && { total: usage.total, used: usage.used, isEstimated: usage.isEstimated === true }
  })
  return (map: OsdMap, osd: number): Space => {
    const space = reported[osd] ?? {
      // A new CRUSH weight does not change the size of a disk.
      total: Math.round(scale * (crushWeightOf(first, osd) || crushWeightOf(map, osd))),
      used: held[osd] ?? 0,
      isEstimated: true,
    }
    if (first.osds[osd]?.uuid === map.osds[osd]?.uuid) return space
    // A new OSD may have the id of an old one, and another disk.
    const weight = crushWeightOf(map, osd)
    return weight === 0 || weight === crushWeightOf(first, osd)
      ? space
      : { ...space, total: Math.round(scale * weight), isEstimated: true }
  }
}

/** The changes of all OSDs that exist before or after the change. `shares` is indexed by OSD id. */
export const osdChanges = (
  before: OsdMap,
  after: OsdMap,
  shares: readonly OsdShare[],
  spaceOf: ReturnType<typeof createSpaceLookup>,
): readonly OsdChange[] =>
  shares.flatMap(({ pgsBefore, pgsAfter, gained, released, bytesIn, bytesOut }, id): OsdChange[] => {
    if (!osdExists(before, id) && !osdExists(after, id)) return []
    const { total, used, isEstimated } = spaceOf(after, id)
    const finalUsed = Math.max(0, used + bytesIn - bytesOut)
    const usage = {
      total,
      isEstimated,
      before: used,
      after: finalUsed,
      peak: used + bytesIn,
      levelBefore: levelOf(before, used / total),
      levelAfter: levelOf(after, finalUsed / total),
    }
    return [
      {
        id,
        isUp: osdIsUp(after, id),
        pgsBefore: Math.round(pgsBefore),
        pgsAfter: Math.round(pgsAfter),
        gained,
        released,
        usage: total > 0 ? usage : undefined,
      },
    ]
  })
