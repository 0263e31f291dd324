/**
 * Metadata servers allocate snapshot ids themselves, and report to the monitor which of them OSDs may trim.
 *
 * Limits: SNAP_ID_MAX, because the pool's next snapshot gets a greater id than any that was removed.
 * Differs (refuses): When a metadata server removes snapshots, Ceph accepts any id, and mixes unmanaged snapshots into a pool
 *          that has pool snapshots. This monitor skips such ids and pools, and removes the others.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_remove_snaps, prepare_remove_snaps.
 */
import { FEATURE } from '#ceph/codec/type/feature.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { MRemoveSnaps } from '#ceph/message/remove-snaps.ts'
import type { Request, ServiceEffect, Context } from '#service/contract.ts'
import { type MessageHandler, NEEDS_UPDATE } from '#service/message/message-handler.ts'
import { nextPool, withPool } from '#service/osdmap/pending.ts'
import type { OsdmapPending } from '#service/osdmap/state.ts'
import { hasPoolSnaps } from '../pool-snap.ts'
import { isRemovedSnap, withRemovedSnaps } from '../removed-snaps.ts'

const SNAP_ID_MAX = 1n << 63n

/** Pool → the snapshots that are still to be removed. */
const findUnremovedSnaps = (
  context: Context,
  { snaps }: MRemoveSnaps,
): ReadonlyMap<bigint, readonly bigint[]> => {
  const { pools } = context.services.osdmap.map
  const snapsByPool = new Map<bigint, readonly bigint[]>()
  for (const [key, ids] of snaps) {
    const id = BigInt(key)
    const pool = pools.get(id)
    if (pool === undefined || hasPoolSnaps(pool)) continue
    const unremovedIds = ids.filter(
      (snap) => snap >= 1n && snap <= SNAP_ID_MAX && !isRemovedSnap(context, id, snap),
    )
    if (unremovedIds.length > 0) snapsByPool.set(id, unremovedIds)
  }
  return snapsByPool
}

// Returns the effects that acknowledge the message. Senders before Octopus do not expect a reply.
const ackEffects = (request: Request, { snaps }: MRemoveSnaps): readonly ServiceEffect[] =>
  (request.session.features & FEATURE.SERVER_OCTOPUS) === FEATURE.SERVER_OCTOPUS
    ? [{ _tag: 'Reply', request, message: { _tag: 'MRemoveSnaps', version: 0n, snaps } }]
    : [{ _tag: 'NoReply', request }]

const withoutSnaps = (
  context: Context,
  pending: OsdmapPending,
  id: bigint,
  ids: readonly bigint[],
): OsdmapPending => {
  const { epoch } = pending.inc
  const pool = nextPool(context, pending, id)
  const pendingWithPool = withPool(pending, id, {
    ...pool,
    flags: pool.flags | POOL_FLAG.SELFMANAGED_SNAPS,
    snapSeq: ids.reduce((max, snap) => (snap > max ? snap : max), pool.snapSeq),
    snapEpoch: epoch,
  })
  return withRemovedSnaps(pendingWithPool, id, ids)
}

export const removeSnaps: MessageHandler<MRemoveSnaps> = {
  query: (context, request, m) =>
    findUnremovedSnaps(context, m).size === 0
      ? { _tag: 'Replied', effects: ackEffects(request, m) }
      : NEEDS_UPDATE,
  update: (context, pendings, request, m) => {
    const osdmap = [...findUnremovedSnaps(context, m)].reduce<OsdmapPending>(
      (pending, [id, ids]) => withoutSnaps(context, pending, id, ids),
      pendings.osdmap,
    )
    return { _tag: 'Prepared', pendings: { osdmap }, effects: [], afterCommit: ackEffects(request, m) }
  },
}
