/** Detects files of another cluster. Most outputs have no fsid, so they are compared with the osdmap, allowing for a little time between. */
import { sameNumbers } from '#base/ordered.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { type CrushMap, poolTypeOfRule, WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { osdExists, osdIds, osdIsIn, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { crushWeightOf } from '../fullness.ts'
import { PG_STATES, type Statistics } from '../statistics.ts'
import type { Parts } from './parts.ts'

const SAMPLED_PGS = 64
/** The difference in seconds that clocks of one cluster may have. */
const CLOCK_TOLERANCE_S = 60

const mostOf = <A>(items: Iterable<A>, test: (item: A) => boolean): boolean => {
  const all = [...items]
  return 2 * all.filter(test).length > all.length
}

const osdMismatch = (map: OsdMap, ids: readonly number[]): string | undefined => {
  const foreign = ids.find((osd) => osd >= map.osds.length)
  return foreign === undefined && !mostOf(ids, (osd) => !osdExists(map, osd))
    ? undefined
    : `it has osd.${foreign ?? ids.find((osd) => !osdExists(map, osd)) ?? ''}`
}

const crushMismatch = (map: OsdMap, crush: CrushMap): string | undefined => {
  for (const [id, { crushRule, type }] of map.pools) {
    const rule = crush.rules[crushRule]
    if (rule === undefined || poolTypeOfRule(rule) !== type)
      return `it lacks the rule of pool ${map.poolNames.get(id) ?? ''}`
  }
  const missing = osdIds(map).find((osd) => osdIsUp(map, osd) && osdIsIn(map, osd) && osd >= crush.maxDevices)
  return missing === undefined
    ? osdMismatch(
        map,
        [...crush.itemNames.keys()].filter((id) => id >= 0),
      )
    : `it lacks osd.${missing}`
}

const statisticsMismatch = (
  map: OsdMap,
  { pgs, osds, upFrom, stamp }: Statistics,
  isSaved: boolean,
): string | undefined => {
  if (stamp.sec > 0 && stamp.sec + CLOCK_TOLERANCE_S < map.created.sec) return 'it is older than the cluster'
  const isForeignStart = ([osd, epoch]: readonly [number, number]): boolean => {
    const info = map.osds[osd]?.info
    return info === undefined || (epoch !== info.upFrom && epoch > info.downAt)
  }
  if (mostOf(upFrom, isForeignStart)) return 'its OSDs have started in other epochs'
  if (mostOf(pgs.keys(), (pool) => pool > map.poolMax)) return 'it has other pools'
  // Dumps may be saved right after a change, before the OSDs have reported it.
  if (isSaved) return undefined
  const sample = [...pgs].flatMap(([pool, stats]) =>
    [...stats]
      .slice(0, SAMPLED_PGS)
      .flatMap(([seed, { state, acting }]) =>
        (state & (PG_STATES.active | PG_STATES.stale)) !== PG_STATES.active || acting.length === 0
          ? []
          : [{ pool, seed, acting }],
      ),
  )
  return (
    osdMismatch(map, [...osds.keys()]) ??
    (mostOf(sample, (pg) => !sameNumbers(pg.acting, placementOf(map, pgKey(pg)).acting))
      ? 'most of its PGs are on other OSDs'
      : undefined)
  )
}

/** The evidence that `parts` do not belong to `map`, if there is any. */
export const findMismatch = (
  map: OsdMap,
  { crush, osdDump, statistics, df }: Parts,
  isSaved: boolean,
): string | undefined => {
  if (statistics !== undefined) return statisticsMismatch(map, statistics, isSaved)
  if (crush !== undefined && osdDump === undefined) return crushMismatch(map, crush)
  const nodes = df?.nodes.filter(({ id }) => id >= 0) ?? []
  const hasOtherWeights = mostOf(
    nodes,
    ({ id, crush_weight: weight }) =>
      weight !== undefined && Math.abs(weight - crushWeightOf(map, id) / WEIGHT_ONE) > 0.001,
  )
  return (
    osdMismatch(
      map,
      nodes.map(({ id }) => id),
    ) ?? (hasOtherWeights ? 'its OSDs have other CRUSH weights' : undefined)
  )
}
