/**
 * PGs that a subscribing OSD must create, because it is their acting primary.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::check_pg_creates_sub, send_pg_creates, update_creating_pgs.
 */
import { Memo } from '#base/memo.ts'
import { sortedEntries } from '#base/ordered.ts'
import { byPgKey, pgOfKey } from '#ceph/codec/type/pg-key.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import type { PgToCreate } from '#ceph/message/osd-pg-create.ts'
import type { Session, Subscription, SubscriptionReply, Context } from '#service/contract.ts'
import type { OsdmapState } from '../state.ts'
import type { CreatingPg } from './creating-pgs/creating-pgs.ts'
import { encodePastIntervals } from './creating-pgs/past-intervals.ts'
import { encodePgHistory } from './creating-pgs/pg-history.ts'

/** `osd_pg_creates`: every PG whose acting primary is the OSD and whose interval began in epoch `start` or later. */
export const subscribePgCreates = (
  context: Context,
  session: Session,
  { start }: Subscription,
): SubscriptionReply | undefined => {
  const { osdmap } = context.services
  const { map } = osdmap
  if (session.sender.kind !== 'osd' || !osdIsUp(map, session.sender.id)) return undefined
  const osd = session.sender.id
  const pgs = (pgsByPrimary(osdmap).get(osd) ?? [])
    // The OSD has already received the PGs of earlier intervals.
    .filter(({ sinceEpoch }) => BigInt(sinceEpoch) >= start)
    .map(({ pg, creating }) => ({
      pg,
      createdEpoch: creating.createEpoch,
      createdStamp: creating.createStamp,
      history: toBytes((w) => encodePgHistory(w, creating.history)),
      pastIntervals: toBytes((w) => encodePastIntervals(w, creating.pastIntervals)),
    }))
  if (pgs.length === 0) return undefined
  return {
    messages: [{ _tag: 'MOSDPGCreate2', epoch: map.epoch, pgs }],
    next: BigInt(map.epoch) + 1n,
  }
}

interface CreatingEntry {
  readonly pg: PgToCreate['pg']
  readonly creating: CreatingPg
  /** The first epoch in which the primary could be told, or the one after it. */
  readonly sinceEpoch: number
}

const pgsByPrimaryCache = new Memo<OsdmapState, ReadonlyMap<number, readonly CreatingEntry[]>>()

/** Groups the PGs to be created by acting primary. The result is cached per epoch, because every OSD subscribes. */
const pgsByPrimary = (state: OsdmapState): ReadonlyMap<number, readonly CreatingEntry[]> => {
  const cached = pgsByPrimaryCache.get(state)
  if (cached !== undefined) return cached
  const { map, creatingPgs } = state
  const byPrimary = new Map<number, CreatingEntry[]>()
  for (const [key, creating] of sortedEntries(creatingPgs.pgs, byPgKey)) {
    const { pool: poolId, seed } = pgOfKey(key)
    const pool = map.pools.get(poolId)
    if (pool === undefined || seed >= pool.pgNum) continue
    // The leader has stored each PG's acting set for this map, unless the PG has no history yet.
    const { acting, actingPrimary } = creating.history.epochCreated === 0 ? placementOf(map, key) : creating
    const shard = pool.type === POOL_TYPE.erasure ? acting.indexOf(actingPrimary) : -1
    const entries = byPrimary.get(actingPrimary) ?? []
    // A PG of `osd force-create-pg` is listed one epoch after its creation epoch, together with a change of its pool.
    const listedEpoch = Math.min(creating.createEpoch + 1, pool.lastChange)
    const sinceEpoch = Math.max(creating.history.sameIntervalSince, listedEpoch)
    entries.push({ pg: { pool: poolId, seed, shard }, creating, sinceEpoch })
    byPrimary.set(actingPrimary, entries)
  }
  pgsByPrimaryCache.set(state, byPrimary)
  return byPrimary
}
