/** `osd crush create-or-move <osd> <weight> <location>…`: sent by OSDs when they start. An OSD that moves keeps its weight. */
import * as E from 'fp-ts/lib/Either.js'
import { printGeneral } from '#base/json.ts'
import { byNumber, sortedEntries } from '#base/ordered.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import {
  createOrMoveItem,
  type CrushLocation,
  parseLocation,
  printCrushLocation,
} from '#ceph/map/crush/edit.ts'
import { parentOf } from '#ceph/map/crush/location.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done } from '#service/command/reply.ts'
import { crushFailure, proposeCrush } from '../crush-change.ts'
import { createPlaceHandler } from '../place-osd.ts'

const describeItem = (name: string, weight: number, location: CrushLocation): string =>
  `item name '${name}' weight ${printGeneral(weight)} at location ${printCrushLocation(location)} to crush map`

/** Whether the lowest bucket of `location` is the parent of `id`. */
const isDirectlyIn = (crush: CrushMap, id: number, location: CrushLocation): boolean => {
  const parent = parentOf(crush, id)
  const types = sortedEntries(crush.typeNames, byNumber)
  const [, lowestType = ''] = types.find(([type, name]) => type !== 0 && location.has(name)) ?? []
  return (
    parent !== undefined &&
    location.has(lowestType) &&
    crush.itemNames.get(parent.id) === location.get(lowestType)
  )
}

export const crushCreateOrMove = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush create-or-move name=id,type=CephOsdName name=weight,type=CephFloat,range=0.0 name=args,type=CephString,n=N,goodchars=[A-Za-z0-9-_.=]',
  help: 'create entry or move existing entry for <name> <weight> at/to location <args>',
  module: 'osd',
  perms: 'rw',
  // The OSD's location is nearly always unchanged. Any monitor can then reply, without copying the map or forwarding to the leader.
  query: (context, { session }, { args: { id, weight, args } }) => {
    const { map } = context.services.osdmap
    const location = parseLocation(args)
    return session.sender.kind === 'osd' && osdExists(map, id) && isDirectlyIn(map.crush, id, location)
      ? done(`create-or-move updated ${describeItem(`osd.${id}`, weight, location)}`)
      : undefined
  },
  update: createPlaceHandler(
    ({ context, pendings, request, draft, id, name, givenWeight, weight, location }) => {
      const updateWeightSets = context.options.bool('osd_crush_update_weight_set')
      const changed = createOrMoveItem(draft, id, weight, name, location, updateWeightSets)
      if (E.isLeft(changed)) return replied(request, crushFailure(changed.left))
      const itemText = describeItem(name, givenWeight, location)
      return changed.right
        ? proposeCrush(request, pendings, draft, `create-or-move updating ${itemText}`)
        : replied(request, done(`create-or-move updated ${itemText}`))
    },
    (name) => `${name} does not exist.  create it before updating the crush map`,
  ),
})
