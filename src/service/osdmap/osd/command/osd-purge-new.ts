/** `osd purge-new <id>`: removes an OSD that has never booted. */
import { ERRNO } from '#ceph/errno.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { NO_OSD_ID, purgeOsd, checkOsdRemoval } from '../remove-osd.ts'

export const osdPurgeNew = serviceCommand({
  service: 'osdmap',
  signature: 'osd purge-new name=id,type=CephOsdName name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'purge all traces of an OSD that was partially created but never started',
  module: 'osd',
  perms: 'rw',
  absent: NO_OSD_ID,
  update: (context, pendings, request, { args }) => {
    const { id } = args
    const refusal = checkOsdRemoval(context, args)
    if (refusal !== undefined) return replied(request, refusal)
    return (osdOf(context.services.osdmap.map, id).state & OSD_STATE.NEW) === 0
      ? replied(request, failed(ERRNO.EPERM, `osd.${id} is not new`))
      : purgeOsd(context, pendings, request, id)
  },
})
