/** `osd rm-pg-upmap <pgid>`. */
import * as E from 'fp-ts/lib/Either.js'
import { serviceCommand } from '#service/command/command.ts'
import { changeUpmap } from '../upmap.ts'

export const osdRmPgUpmap = serviceCommand({
  service: 'osdmap',
  signature: 'osd rm-pg-upmap name=pgid,type=CephPgid',
  help: 'clear pg_upmap mapping for <pgid> (developers only)',
  module: 'osd',
  perms: 'rw',
  update: changeUpmap('Upmap', ({ pg }) =>
    E.right({
      inc: { oldPgUpmap: new Set([pg.key]) },
      text: `clear ${pg.name} pg_upmap mapping`,
    }),
  ),
})
