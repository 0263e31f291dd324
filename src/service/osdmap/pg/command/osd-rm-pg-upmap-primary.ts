/** `osd rm-pg-upmap-primary <pgid>`. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand } from '#service/command/command.ts'
import { changeUpmap, invalidUpmap } from '../upmap.ts'

export const osdRmPgUpmapPrimary = serviceCommand({
  service: 'osdmap',
  since: RELEASE.reef,
  signature: 'osd rm-pg-upmap-primary name=pgid,type=CephPgid',
  help: 'clear pg primary setting for <pgid>',
  module: 'osd',
  perms: 'rw',
  update: changeUpmap('UpmapPrimaries', ({ pg }) =>
    pg.pool.type !== POOL_TYPE.replicated
      ? invalidUpmap('pg-upmap-primary is only supported for replicated pools')
      : E.right({
          inc: { oldPgUpmapPrimaries: new Set([pg.key]) },
          text: `clear ${pg.name} pg_upmap_primary mapping`,
        }),
  ),
})
