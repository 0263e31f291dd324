/**
 * `osd pool force-remove-snap`: makes OSDs re-trim the snapshots in [lower, upper) that are not recorded as purged. This cleans up
 * snapshots that clients have lost track of.
 *
 * Differs (refuses): `osd pool force-remove-snap` takes at most 10,000 snapshots at once. Ceph has no limit.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { lookUpPool } from '../pool-name.ts'
import { hasPoolSnaps, hasUnmanagedSnaps } from '../pool-snap.ts'
import { withRemovedSnaps } from '../removed-snaps.ts'
import { purgedRangeOf } from '../snap-key.ts'

const SNAPS_MAX = 10_000

export const poolForceRemoveSnap = serviceCommand({
  service: 'osdmap',
  since: RELEASE.quincy,
  signature:
    'osd pool force-remove-snap name=pool,type=CephPoolname name=lower_snapid_bound,type=CephInt,range=0,req=false name=upper_snapid_bound,type=CephInt,range=0,req=false name=dry_run,type=CephBool,req=false',
  help: 'Forces removal of snapshots in the range [lower_snapid_bound, upper_snapid_bound) on pool <pool> in order to cause OSDs to re-trim them.',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const namedPool = lookUpPool(context.services.osdmap.map, args.pool)
    if (E.isLeft(namedPool)) return namedPool
    const { id, pool } = namedPool.right
    if (!hasPoolSnaps(pool) && !hasUnmanagedSnaps(pool))
      return replied(request, failed(ERRNO.EINVAL, `pool ${args.pool} invalid snaps mode`))
    const lastSnapId = Number(pool.snapSeq)
    const {
      lower_snapid_bound: lower = 1,
      upper_snapid_bound: upper = lastSnapId,
      dry_run: isDryRun = false,
    } = args
    if (lower > upper)
      return replied(request, failed(ERRNO.ENOENT, "error, lower bound can't be higher than higher bound"))
    const end = Math.min(upper, lastSnapId)
    const count = Math.max(end - lower, 0)
    if (count > SNAPS_MAX)
      return replied(request, failed(ERRNO.EINVAL, `at most ${SNAPS_MAX} snapshots can be removed at once`))
    const snaps = Array.from({ length: count }, (_, i) => BigInt(lower + i))
    const isPurged = (snap: bigint): boolean => purgedRangeOf(context.store, id, snap) !== undefined
    const snapsToRemove = snaps.filter((snap) => !isPurged(snap))
    const purgedSnaps = snaps.filter(isPurged)
    const reply = done(
      `${isDryRun ? 'Dry run: ' : ''}force removing snap ids in the range of [${lower},${end}) from pool ${id}. ` +
        purgedSnaps.map((snap) => `snapids: ${snap} was already marked as purged. `).join('') +
        (snapsToRemove.length === 0
          ? 'no snapshots were removed'
          : `removed snapids: ${snapsToRemove.join(',')}`),
    )
    if (isDryRun) return replied(request, reply)
    const { osdmap } = pendings
    const next = { ...pool, snapEpoch: osdmap.inc.epoch }
    const stamped = withPool(osdmap, id, next)
    const nextPending = snapsToRemove.length === 0 ? stamped : withRemovedSnaps(stamped, id, snapsToRemove)
    return prepared(request, { osdmap: nextPending }, reply)
  },
})
