/** `osd pg-temp <pgid> [<id>…]`: temporarily maps a PG to other OSDs; without ids, removes the mapping. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { hasEcOptimizations } from '#ceph/map/osd-map/shard-order.ts'
import { serviceCommand, type ServiceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { readPg, osdCountError } from '../known-pg.ts'

export const osdPgTemp = serviceCommand({
  service: 'osdmap',
  since: RELEASE.quincy,
  signature: 'osd pg-temp name=pgid,type=CephPgid name=id,type=CephOsdName,n=N,req=false',
  help: 'set pg_temp mapping <pgid>:[<id> [<id>...]] (developers only)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pgid, id: osds } }) => {
    const { map } = context.services.osdmap
    const pg = readPg(context, pgid)
    if (E.isLeft(pg)) return pg
    const { key, pool, name } = pg.right
    const unknownOsd = osds.find((osd) => !osdExists(map, osd))
    if (unknownOsd !== undefined)
      return replied(request, failed(ERRNO.ENOENT, `osd.${unknownOsd} does not exist`))
    const countError = osds.length === 0 ? undefined : osdCountError(osds.length, pool)
    if (countError !== undefined) return replied(request, failed(ERRNO.EINVAL, countError))
    // Differs (safe): in a pool with allow_ec_optimizations, `osd pg-temp` needs an OSD for each shard. Ceph accepts fewer,
    // and its daemons abort.
    if (hasEcOptimizations(pool) && osds.length > 0 && osds.length < pool.size)
      return replied(
        request,
        failed(ERRNO.EINVAL, `${name} needs an osd for each of its ${pool.size} shards`),
      )
    const osdmap = withInc(pendings.osdmap, { newPgTemp: new Map([[key, osds]]) })
    const text =
      osds.length === 0
        ? `done cleaning up pg_temp of ${name}`
        : `set ${name} pg_temp mapping to [${osds.join(',')}]`
    return prepared(request, { osdmap }, done(text))
  },
})

export const osdPgTempPacific: ServiceCommand = {
  ...osdPgTemp,
  since: undefined,
  until: RELEASE.pacific,
  help: 'set pg_temp mapping pgid:[<id> [<id>...]] (developers only)',
}
