/** `osd pool mksnap`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { isPoolInUse } from '#ceph/map/fs-map/fs-map-query.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { lookUpPool } from '../pool-name.ts'
import { addPoolSnap, hasUnmanagedSnaps, snapIdOfName } from '../pool-snap.ts'

export const poolMksnap = serviceCommand({
  service: 'osdmap',
  signature: 'osd pool mksnap name=pool,type=CephPoolname name=snap,type=CephString',
  help: 'make snapshot <snap> in <pool>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool: name, snap } }) => {
    const namedPool = lookUpPool(context.services.osdmap.map, name)
    if (E.isLeft(namedPool)) return namedPool
    const { id, pool } = namedPool.right
    if (hasUnmanagedSnaps(pool))
      return replied(request, failed(ERRNO.EINVAL, `pool ${name} is in unmanaged snaps mode`))
    if (snapIdOfName(pool, snap) !== undefined)
      return replied(request, done(`pool ${name} snap ${snap} already exists`))
    if (pool.tierOf >= 0n) return replied(request, failed(ERRNO.EINVAL, `pool ${name} is a cache tier`))
    if (isPoolInUse(pendings.mdsmap.map, id))
      return replied(request, failed(ERRNO.EOPNOTSUPP, `pool ${name} is in use by CephFS`))
    const updatedPool = addPoolSnap(pool, snap, utimeOfMs(context.now), pendings.osdmap.inc.epoch)
    const osdmap = withPool(pendings.osdmap, id, updatedPool)
    return prepared(request, { osdmap }, done(`created pool ${name} snap ${snap}`))
  },
})
