/** `osd crush link <name> <location>…`: adds a bucket at one more location. */
import * as E from 'fp-ts/lib/Either.js'
import { linkBucket, parseLocation, printCrushLocation, weightAt } from '#ceph/map/crush/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done } from '#service/command/reply.ts'
import { crushDraft, crushFailure, missingItemReply, proposeCrush } from '../crush-change.ts'

export const crushLink = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush link name=name,type=CephString name=args,type=CephString,n=N,goodchars=[A-Za-z0-9-_.=]',
  help: 'link existing entry for <name> under location <args>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { name, args } }) => {
    const draft = crushDraft(context, pendings)
    const location = parseLocation(args)
    const id = draft.idOfName(name)
    if (id === undefined) return replied(request, missingItemReply(name))
    const itemText = `item id ${id} name '${name}' to location ${printCrushLocation(location)}`
    if (weightAt(draft, id, location) !== undefined)
      return replied(request, done(`no need to move ${itemText} in crush map`))
    const linkResult = linkBucket(draft, id, location)
    return E.isLeft(linkResult)
      ? replied(request, crushFailure(linkResult.left, `cannot link ${itemText}`))
      : proposeCrush(request, pendings, draft, `linked ${itemText} in crush map`)
  },
})
