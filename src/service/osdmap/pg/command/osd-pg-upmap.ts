/** `osd pg-upmap <pgid> <id>…`: overrides a PG's whole CRUSH mapping. */
import * as E from 'fp-ts/lib/Either.js'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { osdCountError } from '../known-pg.ts'
import { missingOsdError, changeUpmap, invalidUpmap, NO_VALID_ITEMS_ERROR, type UpmapArgs } from '../upmap.ts'

export const osdPgUpmap = serviceCommand({
  service: 'osdmap',
  signature: 'osd pg-upmap name=pgid,type=CephPgid name=id,type=CephOsdName,n=N',
  help: 'set pg_upmap mapping <pgid>:[<id> [<id>...]] (developers only)',
  module: 'osd',
  perms: 'rw',
  update: changeUpmap<UpmapArgs>('Upmap', ({ map, pg, args: { id: ids } }) => {
    const countError = osdCountError(ids.length, pg.pool)
    if (countError !== undefined) return invalidUpmap(countError)
    const osds: number[] = []
    const warnings: string[] = []
    for (const osd of ids) {
      if (osd !== CRUSH_ITEM_NONE && !osdExists(map, osd)) return missingOsdError(osd)
      if (osds.includes(osd)) warnings.push(`osd.${osd} already exists, `)
      else osds.push(osd)
    }
    return osds.length === 0
      ? invalidUpmap(NO_VALID_ITEMS_ERROR)
      : E.right({
          inc: { newPgUpmap: new Map([[pg.key, osds]]) },
          text: `${warnings.join('')}set ${pg.name} pg_upmap mapping to [${osds.join(',')}]`,
        })
  }),
})
