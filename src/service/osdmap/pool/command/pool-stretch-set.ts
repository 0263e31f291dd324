/**
 * `osd pool stretch set`: the pool's PGs need OSDs in at least peering_crush_bucket_count buckets of type peering_crush_bucket_barrier
 * before they become active, without stretch mode for the whole cluster.
 *
 * Differs (refuses): `osd pool stretch set` requires bucket counts that fit 32 bits.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_pool_stretch_set.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { bucketsOfType } from '#service/osdmap/stretch/enable.ts'
import { lookUpPool } from '../pool-name.ts'
import { refusalInStretchMode, withStretchArgs } from '../pool-stretch.ts'

const COUNT_MAX = 0xffffffff

export const poolStretchSet = serviceCommand({
  service: 'osdmap',
  since: RELEASE.squid,
  signature:
    'osd pool stretch set name=pool,type=CephPoolname name=peering_crush_bucket_count,type=CephInt,range=0 name=peering_crush_bucket_target,type=CephInt,range=0 name=peering_crush_bucket_barrier,type=CephString name=crush_rule,type=CephString name=size,type=CephInt,range=0 name=min_size,type=CephInt,range=0 name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'make the pool stretched across the specified number of CRUSH buckets',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const refuse = (errno: (typeof ERRNO)[keyof typeof ERRNO], text: string) =>
      replied(request, failed(errno, text))
    const { map } = context.services.osdmap
    const namedPool = lookUpPool(map, args.pool)
    if (E.isLeft(namedPool)) return namedPool
    const modeRefusal = refusalInStretchMode(map)
    if (modeRefusal !== undefined) return replied(request, modeRefusal)
    const { peering_crush_bucket_barrier: barrier, yes_i_really_mean_it: isConfirmed = false } = args
    const countArgs = ['peering_crush_bucket_count', 'peering_crush_bucket_target'] as const
    const nonPositiveArg = countArgs.find((name) => args[name] <= 0)
    if (nonPositiveArg !== undefined)
      return refuse(
        ERRNO.EINVAL,
        `${nonPositiveArg} must be >= 0! FYI use 'ceph osd pool stretch unset' to unset the stretch values`,
      )
    if (barrier === '') return refuse(ERRNO.EINVAL, 'peering_crush_bucket_barrier must be provided')
    const type = [...map.crush.typeNames].find(([, name]) => name === barrier)?.[0]
    if (type === undefined)
      return refuse(ERRNO.EINVAL, `peering_crush_bucket_barrier ${barrier} does not exist`)
    if (type === 0)
      return refuse(ERRNO.EINVAL, `peering_crush_bucket_barrier ${barrier} is not a bucket type`)
    const bucketCount = bucketsOfType(map.crush, type).length
    const excessiveArg = countArgs.find((name) => args[name] > bucketCount)
    if (excessiveArg !== undefined && !isConfirmed)
      return refuse(
        ERRNO.EPERM,
        `${excessiveArg}=${args[excessiveArg]} > ${barrier}=${bucketCount} can lead to data unavailability,` +
          ' pass --yes-i-really-mean-it to proceed',
      )
    const overflowingArg = countArgs.find((name) => args[name] > COUNT_MAX)
    if (overflowingArg !== undefined)
      return refuse(ERRNO.EINVAL, `${overflowingArg}=${args[overflowingArg]} must be <= ${COUNT_MAX}`)
    const { pool } = namedPool.right
    const resized = withStretchArgs(context, namedPool.right.id, pool, args)
    if (E.isLeft(resized)) return resized
    const osdmap = withPool(pendings.osdmap, namedPool.right.id, {
      ...resized.right,
      peeringCrushBucketCount: args.peering_crush_bucket_count,
      peeringCrushBucketTarget: args.peering_crush_bucket_target,
      peeringCrushBucketBarrier: type,
      lastChange: pendings.osdmap.inc.epoch,
    })
    return prepared(request, { osdmap }, done(`pool ${args.pool} stretch values are set successfully`))
  },
})
