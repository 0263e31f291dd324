/** `osd pool rmsnap`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { lookUpPool } from '../pool-name.ts'
import { hasUnmanagedSnaps, removePoolSnap, snapIdOfName } from '../pool-snap.ts'
import { withRemovedSnaps } from '../removed-snaps.ts'

export const poolRmsnap = serviceCommand({
  service: 'osdmap',
  signature: 'osd pool rmsnap name=pool,type=CephPoolname name=snap,type=CephString',
  help: 'remove snapshot <snap> from <pool>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool: name, snap } }) => {
    const namedPool = lookUpPool(context.services.osdmap.map, name)
    if (E.isLeft(namedPool)) return namedPool
    const { id, pool } = namedPool.right
    if (hasUnmanagedSnaps(pool))
      return replied(request, failed(ERRNO.EINVAL, `pool ${name} is in unmanaged snaps mode`))
    const snapId = snapIdOfName(pool, snap)
    if (snapId === undefined) return replied(request, done(`pool ${name} snap ${snap} does not exist`))
    const { osdmap } = pendings
    const pendingWithoutSnap = withPool(
      osdmap,
      id,
      removePoolSnap(pool, snapId, osdmap.inc.epoch, context.release),
    )
    const nextPending =
      context.release >= SINCE.rmsnapTrims
        ? withRemovedSnaps(pendingWithoutSnap, id, [snapId])
        : pendingWithoutSnap
    return prepared(request, { osdmap: nextPending }, done(`removed pool ${name} snap ${snap}`))
  },
})
