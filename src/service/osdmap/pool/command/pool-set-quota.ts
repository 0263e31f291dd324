/** `osd pool set-quota`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { parseSi, parseSize } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { lookUpPool } from '../pool-name.ts'

export const poolSetQuota = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool set-quota name=pool,type=CephPoolname name=field,type=CephChoices,strings=max_objects|max_bytes name=val,type=CephString',
  help: 'set object or byte limit on pool',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool: name, field, val } }) => {
    const namedPool = lookUpPool(context.services.osdmap.map, name)
    if (E.isLeft(namedPool)) return namedPool
    if (field !== 'max_objects' && field !== 'max_bytes')
      return replied(
        request,
        failed(ERRNO.EINVAL, `unrecognized field '${field}'; should be 'max_bytes' or 'max_objects'`),
      )
    const value =
      field === 'max_objects'
        ? parseSi(val, false)
        : parseSize(val, false, context.release >= SINCE.longSizeUnits)
    if (E.isLeft(value))
      return replied(request, failed(ERRNO.EINVAL, `error parsing value '${val}': ${value.left}`))
    const quota = field === 'max_objects' ? { quotaMaxObjects: value.right } : { quotaMaxBytes: value.right }
    const { id, pool } = namedPool.right
    const osdmap = withPool(pendings.osdmap, id, { ...pool, ...quota })
    return prepared(request, { osdmap }, done(`set-quota ${field} = ${value.right} for pool ${name}`))
  },
})
