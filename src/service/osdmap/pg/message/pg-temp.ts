/**
 * A primary requests a pg_temp mapping: a temporary acting set for its PG.
 * Source: ceph src/mon/OSDMonitor.cc preprocess_pgtemp, prepare_pgtemp.
 */
import { withEntry, sameNumbers } from '#base/ordered.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { pgTempOfActing } from '#ceph/map/osd-map/shard-order.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { MOSDPGTemp } from '#ceph/message/osd-pg-temp.ts'
import { type MessageHandler, NEEDS_UPDATE } from '#service/message/message-handler.ts'
import { replyWithMaps, isUpAtSender, osdOfRequest, proposeWithMaps } from '#service/osdmap/message/sender.ts'
import { withUpThru } from '#service/osdmap/osd/up-thru.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { ignoreRequest } from '#service/proposal/effects.ts'

type PgTempEntry = MOSDPGTemp['pgTemp'][number]

// Whether an entry comes from the PG's current primary; an entry from another OSD belongs to a past interval.
const isFromCurrentPrimary = (map: OsdMap, osd: number, [pg]: PgTempEntry): boolean =>
  map.pools.has(pg.pool) && placementOf(map, pgKey(pg)).actingPrimary === osd

const changesMapping = (map: OsdMap, release: number, [pg, osds]: PgTempEntry): boolean => {
  const key = pgKey(pg)
  const temp = map.pgTemp.get(key)
  if (osds.length === 0) return temp !== undefined || map.primaryTemp.has(key)
  if (temp === undefined || map.primaryTemp.has(key)) return true
  return !sameNumbers(osds, release >= SINCE.pgTempAgainstActing ? placementOf(map, key).acting : temp)
}

/** An entry with an OSD beyond max_osd comes from before `osd setmaxosd`. The OSD does not repeat the other entries. */
const possibleEntries = (map: OsdMap, { pgTemp }: MOSDPGTemp): readonly PgTempEntry[] =>
  pgTemp.filter(([, osds]) => osds.every((osd) => osd === CRUSH_ITEM_NONE || map.osds[osd] !== undefined))

export const osdPgTemp: MessageHandler<MOSDPGTemp> = {
  query: (context, request, m) => {
    const { map } = context.services.osdmap
    const osd = osdOfRequest(request)
    if (!isUpAtSender(map, osd, request)) return ignoreRequest(request)
    if (m.forced) return NEEDS_UPDATE
    const currentEntries = possibleEntries(map, m).filter((entry) => isFromCurrentPrimary(map, osd, entry))
    if (currentEntries.some((entry) => changesMapping(map, context.release, entry))) return NEEDS_UPDATE
    return currentEntries.length === 0 ? ignoreRequest(request) : replyWithMaps(request, m.mapEpoch)
  },
  update: (context, pendings, request, m) => {
    const { map } = context.services.osdmap
    const osd = osdOfRequest(request)
    const { inc } = pendings.osdmap
    let { newPgTemp, newPrimaryTemp } = inc
    for (const [pg, osds] of possibleEntries(map, m)) {
      const pool = map.pools.get(pg.pool)
      if (pool === undefined) continue
      const key = pgKey(pg)
      newPgTemp = withEntry(newPgTemp, key, pgTempOfActing(pool, osds))
      if (map.primaryTemp.has(key)) newPrimaryTemp = withEntry(newPrimaryTemp, key, -1)
    }
    const pendingWithTemps = withInc(pendings.osdmap, { newPgTemp, newPrimaryTemp })
    // Also advances the OSD's up_thru, which saves the OSD a separate request.
    const osdmap = withUpThru(context, pendingWithTemps, osd, m.mapEpoch)
    return proposeWithMaps(request, { osdmap }, m.mapEpoch)
  },
}
