/**
 * `osd pg-upmap-primary <pgid> <id>`: chooses the primary among a PG's OSDs.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { allowsOsds } from '#ceph/map/crush/verify-upmap.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { serviceCommand } from '#service/command/command.ts'
import { missingOsdError, changeUpmap, invalidUpmap } from '../upmap.ts'

interface Args {
  readonly pgid: string
  readonly id: number
}

export const osdPgUpmapPrimary = serviceCommand({
  service: 'osdmap',
  since: RELEASE.reef,
  signature: 'osd pg-upmap-primary name=pgid,type=CephPgid name=id,type=CephOsdName',
  help: 'set pg primary osd <pgid>:<id> (id (osd) must be part of pgid)',
  module: 'osd',
  perms: 'rw',
  update: changeUpmap<Args>('UpmapPrimaries', ({ map, pg, args: { id: osd } }) => {
    if (pg.pool.type !== POOL_TYPE.replicated)
      return invalidUpmap('pg-upmap-primary is only supported for replicated pools')
    if (!osdExists(map, osd)) return missingOsdError(osd)
    const { acting, actingPrimary } = placementOf(map, pg.key)
    if (osd === actingPrimary) return invalidUpmap(`osd.${osd} is already primary for pg ${pg.name}`)
    const position = acting.indexOf(osd, 1)
    if (position < 0) return invalidUpmap(`osd.${osd} is not in acting set for pg ${pg.name}`)
    const newActing = acting.with(position, expectDefined(acting[0], 'the first OSD')).with(0, osd)
    return allowsOsds(map.crush, pg.pool.crushRule, pg.pool.size, newActing)
      ? E.right({
          inc: { newPgUpmapPrimaries: new Map([[pg.key, osd]]) },
          text: `change primary for pg ${pg.name} to osd.${osd}`,
        })
      : invalidUpmap(`can't change primary for pg ${pg.name} to osd.${osd} - illegal pg after the change`)
  }),
})
