/** `osd purge-actual <id>`: sent by the manager after `osd purge`. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied } from '#service/command/reply.ts'
import { NO_OSD_ID, purgeOsd, checkOsdRemoval } from '../remove-osd.ts'

export const osdPurgeActual = serviceCommand({
  service: 'osdmap',
  signature: 'osd purge-actual name=id,type=CephOsdName name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'purge all osd data from the monitors. Combines `osd destroy`, `osd rm`, and `osd crush rm`.',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.hidden,
  absent: NO_OSD_ID,
  update: (context, pendings, request, { args }) => {
    const refusal = checkOsdRemoval(context, args)
    return refusal === undefined ? purgeOsd(context, pendings, request, args.id) : replied(request, refusal)
  },
})
