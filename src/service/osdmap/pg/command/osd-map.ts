/**
 * `osd map <pool> <object> [<nspace>]`: prints an object's PG, with its up and acting sets.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { pgKey, printPgKey } from '#ceph/codec/type/pg-key.ts'
import { ERRNO } from '#ceph/errno.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import { objectHash, placementOf, stableMod } from '#ceph/map/osd-map/placement.ts'
import { EMPTY_POOL } from '#ceph/map/osd-map/pool.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { linesOrJson } from '#service/osdmap/output.ts'

const printOsds = (osds: readonly number[]): string =>
  osds.map((osd) => (osd === CRUSH_ITEM_NONE ? 'NONE' : osd)).join(',')

export const osdMap = serviceCommand({
  service: 'osdmap',
  signature:
    'osd map name=pool,type=CephPoolname name=object,type=CephObjectname name=nspace,type=CephString,req=false',
  help: 'find pg for <object> in <pool> with [namespace]',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { map } = services.osdmap
    const { pool: poolName, object, nspace = '' } = command.args
    const id = poolIdOfName(map, poolName)
    if (id === undefined) return failed(ERRNO.ENOENT, `pool ${poolName} does not exist`)
    const pool = map.pools.get(id) ?? EMPTY_POOL
    const hash = objectHash(pool, object, nspace)
    const rawPgid = printPgKey(pgKey({ pool: id, seed: hash }))
    const key = pgKey({ pool: id, seed: stableMod(hash, pool.pgNum) })
    const pg = printPgKey(key)
    const { up, upPrimary, acting, actingPrimary } = placementOf(map, key)
    const name = nspace === '' ? object : `${nspace}/${object}`
    return linesOrJson(
      command,
      () => ({
        epoch: map.epoch,
        pool: poolName,
        pool_id: id,
        objname: name,
        raw_pgid: rawPgid,
        pgid: pg,
        up,
        up_primary: upPrimary,
        acting,
        acting_primary: actingPrimary,
      }),
      () =>
        `osdmap e${map.epoch} pool '${poolName}' (${id}) object '${name}' -> pg ${rawPgid} (${pg})` +
        ` -> up ([${printOsds(up)}], p${upPrimary}) acting ([${printOsds(acting)}], p${actingPrimary})`,
    )
  },
})
