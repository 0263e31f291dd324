/** `osd crush reweight` and `reweight-subtree`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { printGeneral } from '#base/json.ts'
import { ERRNO } from '#ceph/errno.ts'
import { reweightItem, reweightSubtree, storedWeight } from '#ceph/map/crush/reweight.ts'
import { replied, failed } from '#service/command/reply.ts'
import type { Command, Context, Request, ServicePendings, UpdateResult } from '#service/contract.ts'
import { crushDraft, proposeEdit } from './crush-change.ts'

interface ReweightArgs {
  readonly name: string
  readonly weight: number
}

const REWEIGHT_KINDS = {
  device: { change: reweightItem, noun: 'item', place: 'leaf' },
  bucket: { change: reweightSubtree, noun: 'subtree', place: 'subtree' },
} as const

/** Creates the update handler that sets the weight of a device, or of all devices below a bucket. */
export const createReweightHandler =
  (kind: keyof typeof REWEIGHT_KINDS) =>
  (
    context: Context,
    pendings: ServicePendings,
    request: Request,
    { args: { name, weight } }: Command<ReweightArgs>,
  ): UpdateResult => {
    const { change, noun, place } = REWEIGHT_KINDS[kind]
    const draft = crushDraft(context, pendings)
    const id = draft.idOfName(name)
    if (id === undefined)
      return replied(request, failed(ERRNO.ENOENT, `device '${name}' does not appear in the crush map`))
    if (id >= 0 !== (kind === 'device'))
      return replied(request, failed(ERRNO.EINVAL, `device '${name}' is not a ${place} in the crush map`))
    const updateWeightSets = context.options.bool('osd_crush_update_weight_set')
    const editResult = change(draft, id, storedWeight(weight), updateWeightSets)
    const text = `reweighted ${noun} id ${id} name '${name}' to ${printGeneral(weight)} in crush map`
    return proposeEdit(request, pendings, draft, editResult, text)
  }
