/** `osd crush add-bucket <name> <type> [<location>…]`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { isValidCrushName, moveBucket, parseLocation, printCrushLocation } from '#ceph/map/crush/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import type { UpdateResult } from '#service/contract.ts'
import { crushDraft, crushFailure, proposeCrush } from '../crush-change.ts'

export const crushAddBucket = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush add-bucket name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=type,type=CephString name=args,type=CephString,n=N,goodchars=[A-Za-z0-9-_.=],req=false',
  help: 'add no-parent (probably root) crush bucket <name> of type <type> to location <args>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { name, type: typeName, args } }) => {
    const draft = crushDraft(context, pendings)
    if (draft.idOfName(name) !== undefined) return replied(request, done(`bucket '${name}' already exists`))
    const refuse = (text: string): UpdateResult => replied(request, failed(ERRNO.EINVAL, text))
    const type = [...draft.typeNames].find(([, candidate]) => candidate === typeName)?.[0]
    if (type === undefined) return refuse(`type '${typeName}' does not exist`)
    if (type === 0) return refuse(`type '${typeName}' is for devices, not buckets`)
    if (!isValidCrushName(name)) return refuse(`error setting bucket name to '${name}'`)
    const id = draft.addBucket(type, [])
    draft.itemNames.set(id, name)
    const addedText = `added bucket ${name} type ${typeName}`
    const location = parseLocation(args)
    if (location.size === 0) return proposeCrush(request, pendings, draft, `${addedText} to crush map`)
    const locationText = `location ${printCrushLocation(location)}`
    const moveResult = moveBucket(draft, id, location)
    return E.isLeft(moveResult)
      ? replied(request, crushFailure(moveResult.left, `error moving bucket '${name}' to ${locationText}`))
      : proposeCrush(request, pendings, draft, `${addedText} to ${locationText}`)
  },
})
