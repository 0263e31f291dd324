/** `osd crush weight-set reweight-compat <item> <weight>`: used by the balancer in crush-compat mode. */
import { ERRNO } from '#ceph/errno.ts'
import { DEFAULT_CHOOSE_ARGS } from '#ceph/map/crush/crush-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { crushDraft } from '../crush-change.ts'
import { reweightInSet } from '../weight-set.ts'

export const crushWeightSetReweightCompat = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush weight-set reweight-compat name=item,type=CephString name=weight,type=CephFloat,range=0.0,n=N',
  help: 'set weight for an item (bucket or osd) in the backward-compatible weight-set',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const draft = crushDraft(context, pendings)
    const set = draft.chooseArgs.get(DEFAULT_CHOOSE_ARGS)
    return set === undefined
      ? replied(request, failed(ERRNO.ENOENT, 'no backward-compatible weight-set'))
      : reweightInSet(request, pendings, draft, set, args)
  },
})
