/** Shared code of the commands that change weight sets. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import type { ChooseArg } from '#ceph/map/crush/crush-map.ts'
import type { CrushDraft } from '#ceph/map/crush/draft.ts'
import { createWeightSet, positionsOf, setWeightsInSet } from '#ceph/map/crush/weight-set.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import type { CommandReply, Context, Request, ServicePendings, UpdateResult } from '#service/contract.ts'
import { crushDraft, proposeCrush } from './crush-change.ts'

/** Id of the pool called `name`, which is also the id of its weight set. */
export const resolveWeightSetPool = ({ services }: Context, name: string): E.Either<CommandReply, bigint> => {
  const id = poolIdOfName(services.osdmap.map, name)
  return id === undefined ? E.left(failed(ERRNO.ENOENT, `pool '${name}' not found`)) : E.right(id)
}

/** Returns an error reply if the map contains a bucket that is not straw2, because weight sets work only with straw2. */
export const checkWeightSetSupport = (draft: CrushDraft): CommandReply | undefined =>
  draft.buckets.some((bucket) => bucket !== undefined && bucket.alg !== 'straw2')
    ? failed(ERRNO.EPERM, 'crush map contains one or more bucket(s) that are not straw2')
    : undefined

interface NewWeightSet {
  readonly set: bigint
  readonly positions: number
  /** The reply when the set already exists. */
  readonly exists: string
}

export const proposeWeightSet = (
  request: Request,
  pendings: ServicePendings,
  draft: CrushDraft,
  { set, positions, exists }: NewWeightSet,
): UpdateResult => {
  if (draft.chooseArgs.has(set)) return replied(request, done(exists))
  createWeightSet(draft, set, positions)
  return proposeCrush(request, pendings, draft)
}

/** Proposes the map without the weight set `set`, even if the set does not exist. */
export const removeWeightSet = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  set: bigint,
): UpdateResult => {
  const draft = crushDraft(context, pendings)
  draft.chooseArgs.delete(set)
  return proposeCrush(request, pendings, draft)
}

const INT_MIN = -0x8000_0000
const INT_MAX = 0x7fff_ffff

// Converts a weight to 16.16 fixed point, with truncation. A value outside the range of a C int becomes INT_MIN.
const fixedPointWeight = (weight: number): number => {
  const units = Math.trunc(weight * 0x10000)
  return (units < INT_MIN || units > INT_MAX ? INT_MIN : units) >>> 0
}

/** Sets the weights of an item in a weight set, one per position. */
export const reweightInSet = (
  request: Request,
  pendings: ServicePendings,
  draft: CrushDraft,
  args: Map<number, ChooseArg>,
  { item, weight }: { readonly item: string; readonly weight: readonly number[] },
): UpdateResult => {
  const refuse = (text: string): UpdateResult => replied(request, failed(ERRNO.ENOENT, text))
  const id = draft.idOfName(item)
  if (id === undefined) return refuse(`item '${item}' does not exist`)
  const missingText = `item ${id} not found in crush map`
  if (weight.length !== positionsOf(args)) return refuse(wrongCountText(draft, weight.length) + missingText)
  if (draft.parentsOf(id).length === 0) return refuse(missingText)
  setWeightsInSet(draft, args, id, weight.map(fixedPointWeight))
  return proposeCrush(request, pendings, draft)
}

// The error message for a wrong number of weights. Ceph repeats it for every bucket.
const wrongCountText = ({ buckets }: CrushDraft, count: number): string =>
  buckets
    .flatMap((bucket) =>
      bucket === undefined ? [] : [`weight_set_positions != ${count} for bucket ${bucket.id}`],
    )
    .join('')
