/** `osd rm-pg-upmap-primary-all`. */
import { RELEASE } from '../../../../codec/type/release.ts'
import { serviceCommand } from '../../../command.ts'
import { replied, done, prepared } from '../../../reply.ts'
import { withInc } from '../../pending.ts'
import { checkUpmapSupport } from '../upmap.ts'

export const osdRmPgUpmapPrimaryAll = serviceCommand({
  service: 'osdmap',
  since: RELEASE.reef,
  signature: 'osd rm-pg-upmap-primary-all',
  help: 'clear all pg primary entries (developers only)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request) => {
    const { map } = context.committed.osdmap
    const refusal = checkUpmapSupport(map, 'UpmapPrimaries')
    if (refusal !== undefined) return replied(request, refusal)
    const oldPgUpmapPrimaries = new Set(map.pgUpmapPrimaries.keys())
    const osdmap = withInc(pendings.osdmap, { oldPgUpmapPrimaries, newPgUpmapPrimaries: new Map() })
    return prepared(request, { osdmap }, done('cleared all pg_upmap_primary mappings'))
  },
})
