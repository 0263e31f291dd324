/**
 * `osd rm-pg-upmap-primary-all [<pool>]`. Managers of 19.2.7 and 20.2.5 name a pool before they merge its PGs.
 *
 * Differs (accepts): `osd rm-pg-upmap-primary-all` takes a pool throughout releases 19 and 20, and obeys a manager that sends one in
 * release 18. Before 19.2.7 and 20.2.5, Ceph ignores it and clears all pools.
 * Source: ceph pull request 69272, src/mon/MonCommands.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import { type PgKey, poolOfPgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { lookUpPool } from '#service/osdmap/pool/pool-name.ts'
import { checkUpmapSupport } from '../upmap.ts'

export const osdRmPgUpmapPrimaryAll = serviceCommand({
  service: 'osdmap',
  since: RELEASE.reef,
  signature: 'osd rm-pg-upmap-primary-all name=pool,type=CephPoolname,req=false,since=19',
  help: 'clear all pg primary entries (developers only)',
  module: 'osd',
  perms: 'rw',
  undeclared: ['pool'],
  update: (context, pendings, request, { args }) => {
    const { map } = context.services.osdmap
    const refusal = checkUpmapSupport(map, 'UpmapPrimaries')
    if (refusal !== undefined) return replied(request, refusal)
    const pool = args.pool === undefined ? undefined : lookUpPool(map, args.pool)
    if (pool !== undefined && E.isLeft(pool)) return pool
    const isCleared = (pg: PgKey): boolean => pool === undefined || poolOfPgKey(pg) === pool.right.id
    const osdmap = withInc(pendings.osdmap, {
      oldPgUpmapPrimaries: new Set([...map.pgUpmapPrimaries.keys()].filter(isCleared)),
    })
    const scope = pool === undefined ? '' : ` for pool '${pool.right.name}'`
    return prepared(request, { osdmap }, done(`cleared all pg_upmap_primary mappings${scope}`))
  },
})
