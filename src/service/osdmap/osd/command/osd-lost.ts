/** `osd lost <id>`: marks an OSD lost, so that PGs stop waiting for data that only this OSD holds. */
import { ERRNO } from '#ceph/errno.ts'
import { osdExists, osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { missingOsdReply } from '../osd-weight.ts'

const CONFIRMATION_TEXT =
  'are you SURE?  this might mean real, permanent data loss.  pass --yes-i-really-mean-it if you really do.'

export const osdLost = serviceCommand({
  service: 'osdmap',
  signature: 'osd lost name=id,type=CephOsdName name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'mark osd as permanently lost. THIS DESTROYS DATA IF NO MORE REPLICAS EXIST, BE CAREFUL',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { id, yes_i_really_mean_it: isConfirmed } }) => {
    const { map } = context.services.osdmap
    if (isConfirmed !== true) return replied(request, failed(ERRNO.EPERM, CONFIRMATION_TEXT))
    if (!osdExists(map, id)) return replied(request, missingOsdReply(id))
    if (osdIsUp(map, id)) return replied(request, failed(ERRNO.EBUSY, `osd.${id} is not down`))
    const epoch = osdOf(map, id).info.downAt
    const osdmap = withInc(pendings.osdmap, {
      newLost: new Map([[id, epoch]]),
    })
    return prepared(request, { osdmap }, done(`marked osd lost in epoch ${epoch}`))
  },
})
