/** `osd pool stretch unset`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_pool_stretch_unset. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '../../../../codec/type/release.ts'
import { isStretchPool } from '../../../../map/osd-map/pool.ts'
import { serviceCommand } from '../../../command.ts'
import { ERRNO } from '../../../errno.ts'
import { replied, done, failed, prepared } from '../../../reply.ts'
import { nextPool, withPool } from '../../pending.ts'
import { lookUpPool } from '../pool-name.ts'
import { readStretchArgs } from '../pool-stretch.ts'

export const poolStretchUnset = serviceCommand({
  service: 'osdmap',
  since: RELEASE.squid,
  signature:
    'osd pool stretch unset name=pool,type=CephPoolname name=crush_rule,type=CephString name=size,type=CephInt,range=0 name=min_size,type=CephInt,range=0',
  help: 'unset the stretch mode for the pool',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { map } = context.committed.osdmap
    const namedPool = lookUpPool(map, args.pool)
    if (E.isLeft(namedPool)) return namedPool
    const pool = nextPool(context, pendings.osdmap, namedPool.right.id)
    if (!isStretchPool(pool))
      return replied(request, failed(ERRNO.ENOENT, `pool ${args.pool} is not a stretch pool`))
    const ruleAndSizes = readStretchArgs(map.crush, pool, args)
    if (E.isLeft(ruleAndSizes)) return ruleAndSizes
    const osdmap = withPool(pendings.osdmap, namedPool.right.id, {
      ...pool,
      ...ruleAndSizes.right,
      peeringCrushBucketCount: 0,
      peeringCrushBucketTarget: 0,
      peeringCrushBucketBarrier: 0,
      lastChange: pendings.osdmap.inc.epoch,
    })
    const text = `pool ${args.pool} is no longer a stretch pool, all stretch values are unset successfully`
    return prepared(request, { osdmap }, done(text))
  },
})
