/** `osd rm-pg-upmap-items <pgid>`. */
import * as E from 'fp-ts/lib/Either.js'
import { serviceCommand } from '#service/command/command.ts'
import { changeUpmap } from '../upmap.ts'

export const osdRmPgUpmapItems = serviceCommand({
  service: 'osdmap',
  signature: 'osd rm-pg-upmap-items name=pgid,type=CephPgid',
  help: 'clear pg_upmap_items mapping for <pgid> (developers only)',
  module: 'osd',
  perms: 'rw',
  update: changeUpmap('UpmapItems', ({ pg }) =>
    E.right({
      inc: { oldPgUpmapItems: new Set([pg.key]) },
      text: `clear ${pg.name} pg_upmap_items mapping`,
    }),
  ),
})
