/** `osd crush reweight-all`: sets the weight of every bucket to the sum of its items' weights. */
import { reweightAll } from '#ceph/map/crush/reweight.ts'
import { serviceCommand } from '#service/command/command.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'

export const crushReweightAll = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush reweight-all',
  help: 'recalculate the weights for the tree to ensure they sum correctly',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request) => {
    const draft = crushDraft(context, pendings)
    reweightAll(draft)
    return proposeCrush(request, pendings, draft, 'reweighted crush hierarchy')
  },
})
