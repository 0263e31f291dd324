/** `osd crush move <name> <location>…`: moves a device, or a bucket with its contents. */
import type * as E from 'fp-ts/lib/Either.js'
import type { CrushEditError } from '#ceph/map/crush/draft.ts'
import {
  createOrMoveItem,
  moveBucket,
  parseLocation,
  printCrushLocation,
  weightAt,
} from '#ceph/map/crush/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done } from '#service/command/reply.ts'
import { crushDraft, missingItemReply, proposeEdit } from '../crush-change.ts'

export const crushMove = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush move name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=args,type=CephString,n=N,goodchars=[A-Za-z0-9-_.=]',
  help: 'move existing entry for <name> to location <args>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { name, args } }) => {
    const draft = crushDraft(context, pendings)
    const location = parseLocation(args)
    const id = draft.idOfName(name)
    if (id === undefined) return replied(request, missingItemReply(name))
    const itemText = `item id ${id} name '${name}' to location ${printCrushLocation(location)} in crush map`
    if (weightAt(draft, id, location) !== undefined)
      return replied(request, done(`no need to move ${itemText}`))
    const updateWeightSets = context.options.bool('osd_crush_update_weight_set')
    const moveResult: E.Either<CrushEditError, unknown> =
      id >= 0
        ? createOrMoveItem(draft, id, 0, name, location, updateWeightSets)
        : moveBucket(draft, id, location)
    return proposeEdit(request, pendings, draft, moveResult, `moved ${itemText}`)
  },
})
