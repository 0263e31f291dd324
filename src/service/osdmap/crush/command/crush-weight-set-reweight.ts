/** `osd crush weight-set reweight <pool> <item> <weight>…`: takes one weight for each position of the weight set. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { positionsOf } from '#ceph/map/crush/weight-set.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { crushDraft } from '../crush-change.ts'
import { resolveWeightSetPool, reweightInSet } from '../weight-set.ts'

export const crushWeightSetReweight = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush weight-set reweight name=pool,type=CephPoolname name=item,type=CephString name=weight,type=CephFloat,range=0.0,n=N',
  help: "set weight for an item (bucket or osd) in a pool's weight-set",
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const pool = resolveWeightSetPool(context, args.pool)
    if (E.isLeft(pool)) return pool
    const draft = crushDraft(context, pendings)
    const set = draft.chooseArgs.get(pool.right)
    if (set === undefined)
      return replied(request, failed(ERRNO.ENOENT, `no weight-set for pool '${args.pool}'`))
    const positions = positionsOf(set)
    return args.weight.length === positions
      ? reweightInSet(request, pendings, draft, set, args)
      : replied(request, failed(ERRNO.EINVAL, `must specify exact ${positions} weight values`))
  },
})
