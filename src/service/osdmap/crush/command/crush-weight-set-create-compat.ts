/** `osd crush weight-set create-compat`: creates the compat weight set, which applies to all pools without a per-pool weight set. */
import { DEFAULT_CHOOSE_ARGS } from '#ceph/map/crush/crush-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied } from '#service/command/reply.ts'
import { crushDraft } from '../crush-change.ts'
import { checkWeightSetSupport, proposeWeightSet } from '../weight-set.ts'

export const crushWeightSetCreateCompat = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush weight-set create-compat',
  help: 'create a default backward-compatible weight-set',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request) => {
    const draft = crushDraft(context, pendings)
    const refusal = checkWeightSetSupport(draft)
    return refusal === undefined
      ? proposeWeightSet(request, pendings, draft, {
          set: DEFAULT_CHOOSE_ARGS,
          positions: 1,
          exists: 'compat weight-set already created',
        })
      : replied(request, refusal)
  },
})
