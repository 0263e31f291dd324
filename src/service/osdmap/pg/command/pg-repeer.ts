/** `pg repeer <pgid>`: makes a PG peer again by briefly changing its acting set. */
import * as E from 'fp-ts/lib/Either.js'
import type { PgKey } from '#ceph/codec/type/pg-key.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdIds, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { fitToPoolSize } from '#ceph/map/osd-map/shard-order.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { UpdateResult } from '#service/contract.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { readPg } from '../known-pg.ts'

export const pgRepeer = serviceCommand({
  service: 'osdmap',
  signature: 'pg repeer name=pgid,type=CephPgid',
  help: 'force a PG to repeer',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pgid } }) => {
    const { map } = context.services.osdmap
    const pg = readPg(context, pgid, () => `pg '${pgid}' does not exist`)
    if (E.isLeft(pg)) return pg
    const replyTryAgain = (text: string): UpdateResult => replied(request, failed(ERRNO.EAGAIN, text))
    // A primary_temp whose OSD is down is removed only at the end of the open epoch, and a pg_temp with that OSD would be too.
    const primaryTemp = osdIsUp(map, map.primaryTemp.get(pg.right.key) ?? -1)
      ? map.primaryTemp
      : new Map<PgKey, number>()
    const { acting, actingPrimary: primary } = placementOf({ ...map, primaryTemp }, pg.right.key)
    if (primary < 0) return replyTryAgain('pg currently has no primary')
    const otherUpOsd =
      acting.length > 1 ? undefined : osdIds(map).find((osd) => osd !== primary && osdIsUp(map, osd))
    // A pg_temp with only the primary forces peering, after which the primary restores the acting set. If the acting set already has only
    // the primary, the pg_temp adds another OSD.
    const osds = acting.length > 1 ? [primary] : otherUpOsd === undefined ? undefined : [primary, otherUpOsd]
    if (osds === undefined) return replyTryAgain('not enough up OSDs in the cluster to force repeer')
    const temp = context.release >= SINCE.paddedRepeer ? fitToPoolSize(pg.right.pool, osds) : osds
    const osdmap = withInc(pendings.osdmap, { newPgTemp: new Map([[pg.right.key, temp]]) })
    return prepared(request, { osdmap }, done())
  },
})
