/** `osd pool stretch unset`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_pool_stretch_unset. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { isStretchPool, type Pool } from '#ceph/map/osd-map/pool.ts'
import { type CommandUpdate, serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context, Request, ServicePendings } from '#service/contract.ts'
import { nextPool, withPool } from '#service/osdmap/pending.ts'
import { lookUpPool } from '../pool-name.ts'
import { readStretchArgs } from '../pool-stretch.ts'

/** `settingsOf` returns what else changes in the pool. */
const unsetStretch = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  name: string,
  settingsOf: (pool: Pool) => E.Either<CommandReply, Partial<Pool>>,
): CommandUpdate => {
  const namedPool = lookUpPool(context.committed.osdmap.map, name)
  if (E.isLeft(namedPool)) return namedPool
  const pool = nextPool(context, pendings.osdmap, namedPool.right.id)
  if (!isStretchPool(pool))
    return replied(request, failed(ERRNO.ENOENT, `pool ${name} is not a stretch pool`))
  const settings = settingsOf(pool)
  if (E.isLeft(settings)) return settings
  const osdmap = withPool(pendings.osdmap, namedPool.right.id, {
    ...pool,
    ...settings.right,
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
    unsetStretch(context, pendings, request, args.pool, (pool) =>
      readStretchArgs(context.committed.osdmap.map.crush, pool, args),
    ),
})

export const poolStretchUnsetSquid = serviceCommand({
  ...COMMON,
  since: RELEASE.squid,
  until: RELEASE.squid,
  signature: 'osd pool stretch unset name=pool,type=CephPoolname',
  update: (context, pendings, request, { args }) =>
    unsetStretch(context, pendings, request, args.pool, () => E.right({})),
})
