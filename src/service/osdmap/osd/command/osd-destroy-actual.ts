/** `osd destroy-actual <id>`: sent by the manager after `osd destroy`. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { osdIsDestroyed } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import { destroyOsd, NO_OSD_ID, checkOsdRemoval } from '../remove-osd.ts'

export const osdDestroyActual = serviceCommand({
  service: 'osdmap',
  signature: 'osd destroy-actual name=id,type=CephOsdName name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'mark osd as being destroyed. Keeps the ID intact (allowing reuse), but removes cephx keys, config-key data and lockbox keys, rendering data permanently unreadable.',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.hidden,
  absent: NO_OSD_ID,
  update: (context, pendings, request, { args }) => {
    const { id } = args
    const refusal = checkOsdRemoval(context, args)
    if (refusal !== undefined) return replied(request, refusal)
    const reply = done(`destroyed osd.${id}`)
    return osdIsDestroyed(context.services.osdmap.map, id)
      ? replied(request, reply)
      : prepared(request, destroyOsd(context, pendings, id), reply)
  },
})
