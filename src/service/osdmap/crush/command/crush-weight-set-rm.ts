/** `osd crush weight-set rm <pool>`. */
import * as E from 'fp-ts/lib/Either.js'
import { serviceCommand } from '#service/command/command.ts'
import { replied } from '#service/command/reply.ts'
import { resolveWeightSetPool, removeWeightSet } from '../weight-set.ts'

export const crushWeightSetRm = serviceCommand({
  service: 'osdmap',
  signature: 'osd crush weight-set rm name=pool,type=CephPoolname',
  help: 'remove the weight-set for a given pool',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const pool = resolveWeightSetPool(context, args.pool)
    return E.isLeft(pool)
      ? replied(request, pool.left)
      : removeWeightSet(context, pendings, request, pool.right)
  },
})
