/** `osd pool stretch unset`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_pool_stretch_unset. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { isStretchPool, type Pool } from '#ceph/map/osd-map/pool.ts'
import { type CommandUpdate, serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { Context, Request, ServicePendings } from '#service/contract.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { lookUpPool } from '../pool-name.ts'
import { refusalInStretchMode, withStretchArgs } from '../pool-stretch.ts'
import type { PoolChange } from '../pool-variable.ts'

/** `change` makes the other changes of the pool. */
const unsetStretch = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  name: string,
  change: (pool: Pool, id: bigint) => PoolChange,
): CommandUpdate => {
  const namedPool = lookUpPool(context.services.osdmap.map, name)
  if (E.isLeft(namedPool)) return namedPool
  const { pool } = namedPool.right
  if (!isStretchPool(pool))
    return replied(request, failed(ERRNO.ENOENT, `pool ${name} is not a stretch pool`))
  const modeRefusal = refusalInStretchMode(context.services.osdmap.map)
  if (modeRefusal !== undefined) return replied(request, modeRefusal)
  const changed = change(pool, namedPool.right.id)
  if (E.isLeft(changed)) return changed
  const osdmap = withPool(pendings.osdmap, namedPool.right.id, {
    ...changed.right,
    peeringCrushBucketCount: 0,
    peeringCrushBucketTarget: 0,
    peeringCrushBucketBarrier: 0,
    lastChange: pendings.osdmap.inc.epoch,
  })
  const text = `pool ${name} is no longer a stretch pool, all stretch values are unset successfully`
  return prepared(request, { osdmap }, done(text))
}

const COMMON = {
  service: 'osdmap',
  help: 'unset the stretch mode for the pool',
  module: 'osd',
  perms: 'rw',
} as const

export const poolStretchUnset = serviceCommand({
  ...COMMON,
  since: RELEASE.tentacle,
  signature:
    'osd pool stretch unset name=pool,type=CephPoolname name=crush_rule,type=CephString name=size,type=CephInt,range=0 name=min_size,type=CephInt,range=0',
  update: (context, pendings, request, { args }) =>
    unsetStretch(context, pendings, request, args.pool, (pool, id) =>
      withStretchArgs(context, id, pool, args),
    ),
})

export const poolStretchUnsetSquid = serviceCommand({
  ...COMMON,
  since: RELEASE.squid,
  until: RELEASE.squid,
  signature: 'osd pool stretch unset name=pool,type=CephPoolname',
  update: (context, pendings, request, { args }) =>
    unsetStretch(context, pendings, request, args.pool, E.right),
})
