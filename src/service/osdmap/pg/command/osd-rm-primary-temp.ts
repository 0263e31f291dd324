/** `osd rm-primary-temp <pgid>`: removes the mapping that `osd primary-temp` set. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { readPg } from '../known-pg.ts'

// Differs (accepts): `osd rm-primary-temp` works even if require_min_compat_client is older than firefly.
export const osdRmPrimaryTemp = serviceCommand({
  service: 'osdmap',
  since: RELEASE.reef,
  signature: 'osd rm-primary-temp name=pgid,type=CephPgid',
  help: 'clear primary_temp mapping pgid (developers only)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pgid } }) => {
    const pg = readPg(context, pgid)
    if (E.isLeft(pg)) return pg
    const { key, name } = pg.right
    const osdmap = withInc(pendings.osdmap, { newPrimaryTemp: new Map([[key, -1]]) })
    return prepared(request, { osdmap }, done(`set ${name} primary_temp mapping to -1`))
  },
})
