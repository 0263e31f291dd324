/** `osd pool rename`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_prepare_rename_pool. */
import { ERRNO } from '#ceph/errno.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { checkReservedName } from '../pool-name.ts'
import { restoreFromTrash } from '../trash.ts'

export const poolRename = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool rename name=srcpool,type=CephPoolname name=destpool,type=CephPoolname name=yes_i_really_mean_it,type=CephBool,req=false,since=18',
  help: 'rename <srcpool> to <destpool>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { srcpool, destpool, yes_i_really_mean_it: isConfirmed } = args
    const reservedNameResult = checkReservedName(context.release, destpool, isConfirmed)
    if (reservedNameResult !== undefined) return replied(request, reservedNameResult)
    const { map } = context.services.osdmap
    const source = poolIdOfName(map, srcpool)
    const target = poolIdOfName(map, destpool)
    // A repeated request finds the pool already renamed.
    if (source === undefined && target !== undefined)
      return replied(
        request,
        done(`pool '${srcpool}' does not exist; pool '${destpool}' does -- assuming successful rename`),
      )
    if (source === undefined) return replied(request, failed(ERRNO.ENOENT, `unrecognized pool '${srcpool}'`))
    if (target !== undefined)
      return replied(request, failed(ERRNO.EEXIST, `pool '${destpool}' already exists`))
    const osdmap = withInc(restoreFromTrash(context, pendings.osdmap, source, srcpool), {
      newPoolNames: new Map([[source, destpool]]),
    })
    return prepared(request, { osdmap }, done(`pool '${srcpool}' renamed to '${destpool}'`))
  },
})
