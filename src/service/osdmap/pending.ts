/**
 * The next epoch's incremental while it is being built, and the pools as they will be in that epoch.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::create_pending.
 */
import { expectDefined } from '#base/assert.ts'
import { withEntry } from '#base/ordered.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { emptyIncremental, type Incremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { Context } from '../contract.ts'
import {
  type RetainedLeaderState,
  type OsdLeaderState,
  newOsdLeaderState,
  updateLeaderStateForMap,
} from './leader-state.ts'
import type { OsdmapPending } from './state.ts'

/** Reads a ratio option; a value above 1 is a percentage. */
export const ratioOption = (options: OptionsView, name: string): number => {
  const ratio = options.float(name)
  return ratio > 1 ? ratio / 100 : ratio
}

/** Creates an empty pending change. It only sets the full ratios that the map lacks, from the options. */
export const createPending = (context: Context, previous?: OsdmapPending): OsdmapPending => {
  const { map } = context.services.osdmap
  const empty = emptyIncremental(context.fsid, map.epoch + 1, UTIME_ZERO)
  return {
    _service: 'osdmap',
    inc: {
      ...empty,
      ...(map.backfillfullRatio <= 0
        ? { newBackfillfullRatio: ratioOption(context.options, 'mon_osd_backfillfull_ratio') }
        : {}),
      ...(map.fullRatio <= 0 ? { newFullRatio: ratioOption(context.options, 'mon_osd_full_ratio') } : {}),
      ...(map.nearfullRatio <= 0
        ? { newNearfullRatio: ratioOption(context.options, 'mon_osd_nearfull_ratio') }
        : {}),
    },
    metadata: new Map(),
    createdPgs: new Map(),
    forcedPgs: new Map(),
    pseudoPurgedSnaps: new Map(),
    leaderState: updateLeaderStateForMap(
      previous?.leaderState ?? newOsdLeaderState(context.steadyMs),
      map,
      context.steadyMs,
    ),
  }
}

/** `pending` with some fields of its incremental replaced. */
export const withInc = (pending: OsdmapPending, change: Partial<Incremental>): OsdmapPending => ({
  ...pending,
  inc: { ...pending.inc, ...change },
})

/** `pending` with the leader's in-memory state replaced. This change alone needs no proposal. */
export const withLeaderState = (pending: OsdmapPending, leaderState: OsdLeaderState): OsdmapPending => ({
  ...pending,
  leaderState,
})

/** Restores the in-memory state from an earlier term as leader, so that frequent elections do not block osdmap trimming. */
export const withRetainedLeaderState = (
  { services, steadyMs }: Context,
  pending: OsdmapPending,
  retainedState: RetainedLeaderState | undefined,
): OsdmapPending =>
  retainedState === undefined
    ? pending
    : withLeaderState(
        pending,
        updateLeaderStateForMap(
          { ...newOsdLeaderState(steadyMs), ...retainedState },
          services.osdmap.map,
          steadyMs,
        ),
      )

/** The pool `id` as it will be in the next epoch; throws if the pool does not exist. */
export const nextPool = (context: Context, pending: OsdmapPending, id: bigint): Pool =>
  expectDefined(pending.inc.newPools.get(id) ?? context.services.osdmap.map.pools.get(id), `pool ${id}`)

/** The CRUSH map as it will be in the next epoch. Source: OSDMonitor::_get_pending_crush. */
export const nextCrush = (map: OsdMap, pending: OsdmapPending): CrushMap => pending.crush ?? map.crush

/** `pending` with a pool set or replaced. */
export const withPool = (pending: OsdmapPending, id: bigint, pool: Pool): OsdmapPending =>
  withInc(pending, { newPools: withEntry(pending.inc.newPools, id, pool) })
