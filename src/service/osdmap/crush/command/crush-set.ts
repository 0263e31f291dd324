/** `osd crush set <osd> <weight> <location>…`: sets the weight and location of an OSD that is in the CRUSH map. */
import { ERRNO } from '#ceph/errno.ts'
import { updateItem } from '#ceph/map/crush/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { describePlacementEdit, createPlaceHandler, finishPlacementEdit } from '../place-osd.ts'

export const crushSet = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush set name=id,type=CephOsdName name=weight,type=CephFloat,range=0.0 name=args,type=CephString,n=N,goodchars=[A-Za-z0-9-_.=]',
  help: 'update crushmap position and weight for <name> to <weight> with location <args>',
  module: 'osd',
  perms: 'rw',
  update: createPlaceHandler((edit) => {
    const { context, request, draft, id, weight, name, location } = edit
    return context.services.osdmap.map.crush.itemNames.has(id)
      ? finishPlacementEdit(edit, 'set', updateItem(draft, id, weight, name, location))
      : replied(request, failed(ERRNO.ENOENT, `unable to set ${describePlacementEdit(edit)}: does not exist`))
  }),
})
