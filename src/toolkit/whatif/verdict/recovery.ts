/**
 * What the step `wait` does to one PG: it becomes active+clean on its up set, or something keeps it from that.
 *
 * Source: ceph src/osd/PrimaryLogPG.cc start_recovery_ops, for nobackfill and norebalance; src/osd/OSD.cc OSD::activate_map, for
 * norecover, which pauses backfill too.
 */
import { OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import { osdIsIn, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import {
  canDecode,
  conditionOf,
  countCopies,
  filterCopies,
  finalOsds,
  isServing,
  osdDifference,
} from '../availability.ts'
import { PG_STATES } from '../statistics.ts'
import { doubt, type Finding, REMEDY } from './finding.ts'
import type { PgState } from './pg-state.ts'

const UNSET = 'unset the flag before `wait`'
const OBSTACLES = {
  unknown: ['have an unknown state', REMEDY.statistics],
  down: ['are down', 'start the OSDs that have their data'],
  stuck: ['are inconsistent, do not peer, or may lack objects on all OSDs', 'repair them first'],
  norecover: ['are held back by norecover', UNSET],
  // An OSD that has missed more writes than the log holds needs backfill too.
  nobackfill: ['are held back by nobackfill', UNSET],
  norebalance: ['are held back by norebalance', UNSET],
  space: ['move to OSDs that would pass the backfillfull ratio', 'free or add space first'],
  kept: [
    'lack the copy of an OSD that is down, and that the monitor does not mark out',
    'write `up` or `out` for it before `wait`',
  ],
  short: ['get too few OSDs from CRUSH', "add OSDs, or change the pool's rule or size"],
} as const
export type Obstacle = keyof typeof OBSTACLES

export const obstacleFinding = (obstacle: Obstacle, count: number): Finding =>
  doubt(
    `recovery cannot finish: ${count} PGs ${OBSTACLES[obstacle][0]}`,
    OBSTACLES[obstacle][1],
    `wait ${obstacle}`,
    count,
  )

/** Why the PG's data does not get to its final OSDs. */
export const obstacleOf = (
  map: OsdMap,
  pool: Pool,
  { origin, holders, complete, final, condition }: PgState,
  lacksSpace: (osd: number) => boolean,
): Obstacle | undefined => {
  if (origin.evidence === 'new') return undefined
  if (condition === 'down') return 'down'
  if (
    (origin.stat.state & (PG_STATES.damaged | PG_STATES.unfound)) !== 0 ||
    (origin.evidence === 'inactive' && isServing(origin.condition)) ||
    canDecode(map, pool, complete) !== true
  )
    return 'stuck'
  if (osdDifference(pool, final, complete).length === 0) return undefined
  if ((map.flags & OSDMAP_FLAG.NORECOVER) !== 0) return 'norecover'
  if ((map.flags & OSDMAP_FLAG.NOBACKFILL) !== 0) return 'nobackfill'
  const targets = osdDifference(pool, final, holders)
  if ((map.flags & OSDMAP_FLAG.NOREBALANCE) !== 0 && targets.length > 0 && condition === 'whole')
    return 'norebalance'
  return targets.some(lacksSpace) ? 'space' : undefined
}

/** Why a recovered PG is not active+clean on its up set. One that was clean on too small an up set at `first` may stay so. */
export const shortfallOf = (
  map: OsdMap,
  pool: Pool,
  first: PgState,
  { up, holders, condition }: PgState,
): Obstacle | undefined => {
  const expected = countCopies(first.up) < countCopies(first.acting) ? countCopies(first.up) : pool.size
  if (condition === 'whole' && countCopies(up) >= Math.min(expected, pool.size)) return undefined
  return holders.some((osd) => !osdIsUp(map, osd) && osdIsIn(map, osd)) ? 'kept' : 'short'
}

/** The PG when its data is on its final OSDs. That is the origin for the following steps. */
export const recoveredState = (map: OsdMap, pool: Pool, old: PgState): PgState => {
  const { final, up } = old
  const holders = finalOsds(
    pool,
    final,
    filterCopies(pool, old.holders, (osd) => !osdIsUp(map, osd)),
  )
  const condition = conditionOf(map, pool, final)
  const evidence = condition === 'whole' ? 'clean' : isServing(condition) ? 'active' : 'inactive'
  const stat = {
    ...old.origin.stat,
    isRecovering: false,
    isKnown: old.origin.stat.isKnown || old.origin.evidence === 'new',
  }
  return {
    origin: { acting: final, holders, condition, stat, evidence },
    up,
    acting: final,
    holders,
    complete: final,
    final,
    interim: [],
    awaited: undefined,
    condition,
    needsPgTemp: countCopies(final) > countCopies(up),
    risk: undefined,
  }
}
