/**
 * Shared code of `osd crush set`, `add` and `create-or-move`, which put an OSD at a location.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { printGeneral } from '#base/json.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { CrushDraft, CrushEditError } from '#ceph/map/crush/draft.ts'
import { type CrushLocation, parseLocation, printCrushLocation } from '#ceph/map/crush/edit.ts'
import { storedWeight } from '#ceph/map/crush/reweight.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import type { Command, Context, Request, ServicePendings, UpdateResult } from '#service/contract.ts'
import { crushDraft, crushFailure, proposeCrush } from './crush-change.ts'

interface PlaceArgs {
  readonly id: number
  readonly weight: number
  readonly args: readonly string[]
}

/** An OSD, its new location, and the map to edit. */
interface PlacementEdit {
  readonly context: Context
  readonly pendings: ServicePendings
  readonly request: Request
  readonly draft: CrushDraft
  readonly id: number
  readonly name: string
  /** The weight as the client gave it; `weight` is its 16.16 fixed-point form. */
  readonly givenWeight: number
  readonly weight: number
  readonly location: CrushLocation
}

/** Creates the update handler of a command that places an existing OSD; `describeMissing` builds the error message for an unknown OSD. */
export const createPlaceHandler =
  (place: (edit: PlacementEdit) => UpdateResult, describeMissing = missingOsdText) =>
  (
    context: Context,
    pendings: ServicePendings,
    request: Request,
    { args: { id, weight: givenWeight, args } }: Command<PlaceArgs>,
  ): UpdateResult => {
    const name = `osd.${id}`
    if (!osdExists(context.services.osdmap.map, id))
      return replied(request, failed(ERRNO.ENOENT, describeMissing(name)))
    const draft = crushDraft(context, pendings)
    const weight = storedWeight(givenWeight)
    const location = parseLocation(args)
    return place({ context, pendings, request, draft, id, name, givenWeight, weight, location })
  }

const missingOsdText = (name: string): string =>
  `${name} does not exist. Create it before updating the crush map`

export const describePlacementEdit = ({ id, name, givenWeight, location }: PlacementEdit): string =>
  `item id ${id} name '${name}' weight ${printGeneral(givenWeight)} at location ${printCrushLocation(location)}`

/** Finishes `set` and `add`; `changed` is the edit's error, or whether the edit changed the map. */
export const finishPlacementEdit = (
  edit: PlacementEdit,
  action: string,
  changed: E.Either<CrushEditError, boolean>,
): UpdateResult => {
  const { pendings, request, draft } = edit
  if (E.isLeft(changed)) return replied(request, crushFailure(changed.left))
  const text = `${action} ${describePlacementEdit(edit)}`
  return changed.right || pendings.osdmap.crush !== undefined
    ? proposeCrush(request, pendings, draft, `${text} to crush map`)
    : replied(request, done(`${text}: no change`))
}
