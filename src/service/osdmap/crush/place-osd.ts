/**
 * Shared code of `osd crush set`, `add` and `create-or-move`, which put an OSD at a location.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { printGeneral } from '../../../base/json.ts'
import type { CrushDraft, CrushEditError } from '../../../map/crush/draft.ts'
import { type CrushLocation, parseLocation, printCrushLocation } from '../../../map/crush/edit.ts'
import { storedWeight } from '../../../map/crush/reweight.ts'
import { osdExists } from '../../../map/osd-map/osd-map.ts'
import type { Command, Context, Request, ServicePendings, UpdateResult } from '../../contract.ts'
import { ERRNO } from '../../errno.ts'
import { answered, done, failed } from '../../reply.ts'
import { crushDraft, crushFailure, proposeCrush } from './crush-change.ts'

interface PlaceArgs {
  readonly id: number
  readonly weight: number
  readonly args: readonly string[]
}

/** An OSD, its new location, and the map to edit. */
interface Placing {
  readonly context: Context
  readonly pendings: ServicePendings
  readonly request: Request
  readonly draft: CrushDraft
  readonly id: number
  readonly name: string
  /** The weight as the client gave it; `weight` is the stored form. */
  readonly given: number
  readonly weight: number
  readonly location: CrushLocation
}

/** An update that places an existing OSD; `missing` builds the error message for an unknown OSD. */
export const placeOsd =
  (place: (placing: Placing) => UpdateResult, missing = missingBeforeCrush) =>
  (
    context: Context,
    pendings: ServicePendings,
    request: Request,
    { args: { id, weight: given, args } }: Command<PlaceArgs>,
  ): UpdateResult => {
    const name = `osd.${id}`
    if (!osdExists(context.committed.osdmap.map, id))
      return answered(request, failed(ERRNO.ENOENT, missing(name)))
    const draft = crushDraft(context, pendings)
    const weight = storedWeight(given)
    const location = parseLocation(args)
    return place({ context, pendings, request, draft, id, name, given, weight, location })
  }

const missingBeforeCrush = (name: string): string =>
  `${name} does not exist. Create it before updating the crush map`

export const describePlacing = ({ id, name, given, location }: Placing): string =>
  `item id ${id} name '${name}' weight ${printGeneral(given)} at location ${printCrushLocation(location)}`

/** Finishes `set` and `add`; `changed` is the edit's error, or whether the edit changed the map. */
export const settle = (
  placing: Placing,
  action: string,
  changed: E.Either<CrushEditError, boolean>,
): UpdateResult => {
  const { pendings, request, draft } = placing
  if (E.isLeft(changed)) return answered(request, crushFailure(changed.left))
  const text = `${action} ${describePlacing(placing)}`
  return changed.right || pendings.osdmap.crush !== undefined
    ? proposeCrush(request, pendings, draft, `${text} to crush map`)
    : answered(request, done(`${text}: no change`))
}
