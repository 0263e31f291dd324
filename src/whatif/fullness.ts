/** Computes each OSD's space usage before a change, and after all data has moved. */
import { itemWeight } from '../map/crush/crush-map.ts'
import { parentOf } from '../map/crush/location.ts'
import { osdExists, osdIsUp, type OsdMap } from '../map/osd-map/osd-map.ts'
import { mapOf } from './copy.ts'
import type { Change, PoolChange } from './movement.ts'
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
export const bytesPerWeight = (map: OsdMap, usages: ReadonlyMap<number, OsdUsage>): number => {
  let [bytes, weights] = [0, 0]
  for (const [osd, { total }] of usages) {
    const weight = crushWeightOf(map, osd)
    if (weight > 0) bytes += total
    weights += weight
  }
  return weights === 0 ? 0 : bytes / weights
}

/** The changes of all OSDs that exist before or after the change, by id. */
export const osdChanges = (change: Change, pools: readonly PoolChange[]): readonly OsdChange[] => {
  const [before, after, { statistics }] = [mapOf(change.before), mapOf(change.after), change]
  const amplifications = pools.map((pool) => spaceAmplificationOf(pool.id, pool.osds.held, statistics))
  const scale = statistics === undefined ? 0 : bytesPerWeight(before, statistics.osds)
  return [...Array(Math.max(before.osds.length, after.osds.length)).keys()].flatMap((id): OsdChange[] => {
    if (!osdExists(before, id) && !osdExists(after, id)) return []
    const sum = (what: keyof PoolChange['osds'], factors?: readonly number[]): number =>
      pools.reduce((all, { osds }, i) => all + (osds[what][id] ?? 0) * (factors?.[i] ?? 1), 0)
    const reported = statistics?.osds.get(id)
    const total = reported?.total ?? Math.round(scale * crushWeightOf(after, id))
    const used = reported?.used ?? sum('held', amplifications)
    const peak = (change.wiped.has(id) ? 0 : used) + sum('gained', amplifications)
    const finalUsed = Math.max(0, peak - sum('released', amplifications))
    const usage = {
      total,
      isEstimated: reported === undefined || reported.isEstimated === true,
      before: used,
      after: finalUsed,
      peak,
      levelBefore: levelOf(before, used / total),
      levelAfter: levelOf(after, finalUsed / total),
    }
    return [
      {
        id,
        isUp: osdIsUp(after, id),
        pgsBefore: Math.round(sum('pgsBefore')),
        pgsAfter: Math.round(sum('pgsAfter')),
        gained: sum('gained'),
        released: sum('released'),
        usage: total > 0 ? usage : undefined,
      },
    ]
  })
}
