/** `osd primary-temp <pgid> <id>`: temporarily sets another primary for a PG; before release 18, -1 removes the mapping. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand, type ServiceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { readPg } from '../known-pg.ts'

export const osdPrimaryTemp = serviceCommand({
  service: 'osdmap',
  since: RELEASE.quincy,
  signature: 'osd primary-temp name=pgid,type=CephPgid name=id,type=CephOsdName',
  help: 'set primary_temp mapping pgid:<id> (developers only)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pgid, id: osd } }) => {
    const { map } = context.services.osdmap
    const pg = readPg(context, pgid)
    if (E.isLeft(pg)) return pg
    const { key, name } = pg.right
    // From release 18 on, `osd rm-primary-temp` removes the mapping.
    const isRemoval = osd === -1 && context.release < SINCE.rmPrimaryTemp
    if (!isRemoval && !osdExists(map, osd))
      return replied(request, failed(ERRNO.ENOENT, `osd.${osd} does not exist`))
    const minClientRelease = map.requireMinCompatClient
    if (minClientRelease !== 0 && minClientRelease < RELEASE.firefly)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          `require_min_compat_client ${releaseName(minClientRelease)} < firefly, which is required for primary-temp`,
        ),
      )
    const osdmap = withInc(pendings.osdmap, { newPrimaryTemp: new Map([[key, osd]]) })
    return prepared(request, { osdmap }, done(`set ${name} primary_temp mapping to ${osd}`))
  },
})

export const osdPrimaryTempPacific: ServiceCommand = {
  ...osdPrimaryTemp,
  since: undefined,
  until: RELEASE.pacific,
  help: 'set primary_temp mapping pgid:<id>|-1 (developers only)',
}
