/**
 * The state of one PG, from the osdmap and the OSDs that have its data. Nothing is written to a simulated PG, so a copy that
 * was complete stays complete, also while its OSD is down.
 *
 * Source: ceph src/osd/PeeringState.cc PeeringState::choose_acting, update_calc_stats; doc/rados/operations/pg-states.rst.
 */
import { sameNumbers } from '#base/ordered.ts'
import { CRUSH_ITEM_NONE, isOsd } from '#ceph/map/crush/crush-map.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { type OsdMap, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { fitToPoolSize } from '#ceph/map/osd-map/shard-order.ts'
import { pgStateBit } from '#ceph/map/pg-map-digest/pg-state.ts'
import { conditionOf, isServing, type OsdSet } from '../whatif/availability.ts'

export interface Peering {
  readonly up: OsdSet
  /** The OSDs with a complete copy, including OSDs that are down. */
  readonly holders: OsdSet
  /** The holders that serve the PG. */
  readonly acting: OsdSet
  /** The backfill targets: the OSDs of `up` that lack their copy. None while the PG is down. */
  readonly targets: readonly number[]
  /** Per object: the number of missing copies (`degraded`), and of copies on OSDs outside the up set (`misplaced`). */
  readonly degraded: number
  readonly misplaced: number
  /** The PG state bits, without the backfill bits. */
  readonly state: number
}

const STATE = {
  active: pgStateBit('active'),
  clean: pgStateBit('clean'),
  degraded: pgStateBit('degraded'),
  down: pgStateBit('down'),
  peered: pgStateBit('peered'),
  remapped: pgStateBit('remapped'),
  undersized: pgStateBit('undersized'),
}

/** The holders when all OSDs of `up` have their copy. Other OSDs keep their copies only while `up` is too small. */
export const holdersAfterBackfill = (map: OsdMap, pool: Pool, up: OsdSet, holders: OsdSet): OsdSet => {
  if (sameNumbers(up, holders)) return up
  if (pool.type !== POOL_TYPE.replicated)
    return fitToPoolSize(pool, up).map((osd, shard) =>
      isOsd(osd) ? osd : (holders[shard] ?? CRUSH_ITEM_NONE),
    )
  const others = holders.filter((osd) => !up.includes(osd))
  const liveStrays = others.filter((osd) => osdIsUp(map, osd))
  return [...new Set([...up, ...liveStrays, ...others])].slice(0, pool.size)
}

type ActingAndTargets = Pick<Peering, 'acting' | 'targets'> & { readonly strays: number }

const replicatedSets = (map: OsdMap, { size }: Pool, up: OsdSet, holders: OsdSet): ActingAndTargets => {
  const strays = holders.filter((osd) => !up.includes(osd) && osdIsUp(map, osd))
  const holdersInUpSet = up.filter((osd) => holders.includes(osd))
  const acting = [...holdersInUpSet, ...strays].slice(0, size)
  return {
    acting,
    targets: up.filter((osd) => !holders.includes(osd)),
    strays: acting.length - holdersInUpSet.length,
  }
}

const erasureSets = (map: OsdMap, pool: Pool, up: OsdSet, holders: OsdSet): ActingAndTargets => {
  const acting = fitToPoolSize(pool, holders).map((osd) => (osdIsUp(map, osd) ? osd : CRUSH_ITEM_NONE))
  return {
    acting,
    targets: up.filter((osd, shard) => isOsd(osd) && osd !== holders[shard]),
    strays: acting.filter((osd, shard) => isOsd(osd) && osd !== up[shard]).length,
  }
}

/** Computes the state of a PG. A PG without objects needs no backfill. */
export const computePeering = (
  map: OsdMap,
  pool: Pool,
  up: OsdSet,
  holders: OsdSet,
  isEmpty: boolean,
): Peering => {
  const chooseActing = pool.type === POOL_TYPE.replicated ? replicatedSets : erasureSets
  const { acting, targets, strays } = chooseActing(map, pool, up, holders)
  const copies = acting.filter(isOsd).length
  const degraded = Math.max(0, pool.size - copies)
  if (isEmpty && targets.length > 0)
    return computePeering(map, pool, up, holdersAfterBackfill(map, pool, up, holders), true)
  const condition = conditionOf(map, pool, acting, up)
  if (condition === 'down')
    return { up, holders, acting: up, targets: [], degraded: 0, misplaced: 0, state: STATE.down }
  const state =
    (isServing(condition) ? STATE.active : STATE.peered) |
    (degraded > 0 ? STATE.undersized : 0) |
    (degraded > 0 && !isEmpty ? STATE.degraded : 0) |
    (sameNumbers(acting, up) ? 0 : STATE.remapped) |
    (condition === 'whole' && targets.length === 0 ? STATE.clean : 0)
  const nextHolders = targets.length === 0 ? holdersAfterBackfill(map, pool, up, holders) : holders
  return {
    up,
    holders: nextHolders,
    acting: sameNumbers(acting, up) ? up : acting,
    targets,
    degraded,
    misplaced: strays,
    state,
  }
}
