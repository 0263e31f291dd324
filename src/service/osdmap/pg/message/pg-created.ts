/** An OSD reports that it has created a PG. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_pg_created. */
import { withEntry } from '#base/ordered.ts'
import { printPgId } from '#ceph/codec/type/pg.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import type { MOSDPGCreated } from '#ceph/message/osd-pg-created.ts'
import type { MessageHandler } from '#service/message/message-handler.ts'
import { isUpAtSender, osdOfRequest } from '#service/osdmap/message/sender.ts'
import { ignoreRequest, rejectAsInvalid } from '#service/proposal/effects.ts'

export const osdPgCreated: MessageHandler<MOSDPGCreated> = {
  update: (context, pendings, request, m) => {
    const { map } = context.services.osdmap
    const osd = osdOfRequest(request)
    if (!isUpAtSender(map, osd, request)) return ignoreRequest(request)
    if (!map.pools.has(m.pg.pool))
      return m.pg.pool <= BigInt(map.poolMax)
        ? ignoreRequest(request)
        : rejectAsInvalid(request, `it created PG ${printPgId(m.pg)} of a pool that never existed`)
    const createdPgs = withEntry(pendings.osdmap.createdPgs, pgKey(m.pg), true)
    return {
      _tag: 'Prepared',
      pendings: { osdmap: { ...pendings.osdmap, createdPgs } },
      effects: [{ _tag: 'NoReply', request }],
      afterCommit: [],
    }
  },
}
