/** `osd crush add <osd> <weight> <location>…`: like `osd crush set`, but also for an OSD that is in no bucket yet. */
import * as E from 'fp-ts/lib/Either.js'
import { insertItem, updateItem, weightAt } from '#ceph/map/crush/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { createPlaceHandler, finishPlacementEdit } from '../place-osd.ts'

export const crushAdd = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush add name=id,type=CephOsdName name=weight,type=CephFloat,range=0.0 name=args,type=CephString,n=N,goodchars=[A-Za-z0-9-_.=]',
  help: 'add or update crushmap position and weight for <name> with <weight> and location <args>',
  module: 'osd',
  perms: 'rw',
  update: createPlaceHandler((edit) => {
    const { draft, id, weight, name, location } = edit
    if (weightAt(draft, id, location) !== undefined)
      return finishPlacementEdit(edit, 'set', updateItem(draft, id, weight, name, location))
    const inserted = insertItem(draft, id, weight, name, location)
    return finishPlacementEdit(edit, 'add', E.map(() => true)(inserted))
  }),
})
