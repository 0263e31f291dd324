/** `osd pg-upmap-items <pgid> (<from> <to>)…`: replaces some of the OSDs that CRUSH chooses. */
import * as E from 'fp-ts/lib/Either.js'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { missingOsdError, changeUpmap, invalidUpmap, NO_VALID_ITEMS_ERROR, type UpmapArgs } from '../upmap.ts'

export const osdPgUpmapItems = serviceCommand({
  service: 'osdmap',
  signature: 'osd pg-upmap-items name=pgid,type=CephPgid name=id,type=CephOsdName,n=N',
  help: 'set pg_upmap_items mapping <pgid>:{<id> to <id>, [...]} (developers only)',
  module: 'osd',
  perms: 'rw',
  update: changeUpmap<UpmapArgs>('UpmapItems', ({ map, pg, args: { id: ids } }) => {
    if (ids.length % 2 !== 0) return invalidUpmap('you must specify pairs of osd ids to be remapped')
    const pairs = toPairs(ids)
    if (pairs.length > pg.pool.size)
      return invalidUpmap(`num of osd pairs (${pairs.length}) > pool size (${pg.pool.size})`)
    const items: (readonly [number, number])[] = []
    const warnings: string[] = []
    for (const [from, to] of pairs) {
      if (from === to) {
        warnings.push(`from osd.${from} == to osd.${to}, `)
        continue
      }
      if (!osdExists(map, from)) return missingOsdError(from, warnings.join(''))
      if (to !== CRUSH_ITEM_NONE && !osdExists(map, to)) return missingOsdError(to, warnings.join(''))
      if (items.some(([a, b]) => a === from && b === to))
        warnings.push(`osd.${from} -> osd.${to} already exists, `)
      else items.push([from, to])
    }
    return items.length === 0
      ? invalidUpmap(`${warnings.join('')}${NO_VALID_ITEMS_ERROR}`)
      : E.right({
          inc: { newPgUpmapItems: new Map([[pg.key, items]]) },
          text:
            `${warnings.join('')}set ${pg.name} pg_upmap_items mapping to ` +
            `[${items.map(([from, to]) => `${from}->${to}`).join(',')}]`,
        })
  }),
})

const toPairs = (ids: readonly number[]): readonly (readonly [number, number])[] =>
  ids.flatMap((from, i) => (i % 2 === 0 ? [[from, ids[i + 1] ?? CRUSH_ITEM_NONE] as const] : []))
