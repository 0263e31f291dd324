/**
 * Requests from librados to create and delete pools and snapshots.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_pool_op, prepare_pool_op, enforce_pool_op_caps.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { withEntry } from '#base/ordered.ts'
import { mayWritePool } from '#ceph/auth/cap/osd-cap.ts'
import { capsText } from '#ceph/auth/entity-auth.ts'
import { capsOf } from '#ceph/auth/key-server.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { ERRNO } from '#ceph/errno.ts'
import { isPoolInUse } from '#ceph/map/fs-map/fs-map-query.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { type MPoolOp, POOL_OP } from '#ceph/message/pool-op.ts'
import { keysOf } from '#service/auth/keys.ts'
import type {
  RequiredCap,
  QueryResult,
  Request,
  ServiceEffect,
  ServicePendings,
  UpdateResult,
  Context,
} from '#service/contract.ts'
import { isSessionCapable } from '#service/message/access.ts'
import { type MessageHandler, NEEDS_UPDATE } from '#service/message/message-handler.ts'
import { nextPool, withPool } from '#service/osdmap/pending.ts'
import type { OsdmapPending } from '#service/osdmap/state.ts'
import { planNewPool, withNewPool } from '../new-pool.ts'
import {
  addPoolSnap,
  addUnmanagedSnap,
  afterSnapRemoval,
  hasPoolSnaps,
  hasUnmanagedSnaps,
  removePoolSnap,
  snapIdOfName,
} from '../pool-snap.ts'
import { removePool } from '../remove-pool.ts'
import { isRemovedSnap, withRemovedSnaps } from '../removed-snaps.ts'

const replyEffect = (
  context: Context,
  request: Request,
  errno: number,
  epoch = context.services.osdmap.map.epoch,
  response?: Buffer,
): ServiceEffect => ({
  _tag: 'Reply',
  request,
  message: { _tag: 'MPoolOpReply', version: 0n, fsid: context.fsid, code: -errno, epoch, response },
})

type Replied = Extract<QueryResult, { readonly _tag: 'Replied' }>
const replyWithErrno = (context: Context, request: Request, errno: number): Replied => ({
  _tag: 'Replied',
  effects: [replyEffect(context, request, errno)],
})

const isUnmanagedOp = (op: number): boolean =>
  op === POOL_OP.CREATE_UNMANAGED_SNAP || op === POOL_OP.DELETE_UNMANAGED_SNAP

/**
 * Permissions that an operation needs. Operations on unmanaged snapshots can be granted per pool by a command cap; a client that
 * may write the pool's objects needs no other permission for them.
 */
export const POOL_OP_NEEDS: Readonly<Record<'unmanagedSnap' | 'create' | 'any', RequiredCap>> = {
  unmanagedSnap: { service: 'osd', perms: 'w', command: 'osd pool op unmanaged-snap' },
  create: { service: 'osd', perms: 'w', command: 'osd pool create' },
  any: { service: 'osd', perms: 'w' },
}

const isAllowed = (
  context: Context,
  { session }: Request,
  m: MPoolOp,
  poolName: string | undefined,
): boolean => {
  if (!isUnmanagedOp(m.op))
    return isSessionCapable(session, m.op === POOL_OP.CREATE ? POOL_OP_NEEDS.create : POOL_OP_NEEDS.any)
  const args = new Map(poolName === undefined ? [] : [['poolname', poolName]])
  if (isSessionCapable(session, POOL_OP_NEEDS.unmanagedSnap, args)) return true
  const { entityName } = session.identity
  if (entityName === undefined) return false
  const caps = capsOf(keysOf(context), entityName, 'osd')
  const text = caps === undefined ? undefined : capsText(caps)
  return (
    text !== undefined &&
    mayWritePool(text, poolName, session.socketAddr, context.release >= SINCE.namespaceSnaps)
  )
}

/**
 * The refusal of an operation that the session's own capabilities exclude, which needs no current map; undefined for any other. The right
 * to unmanaged snapshots depends on the pool's name and on the entity's stored capabilities.
 */
export const poolOpDenial = (context: Context, request: Request, m: MPoolOp): ServiceEffect | undefined =>
  isUnmanagedOp(m.op) || isAllowed(context, request, m, undefined)
    ? undefined
    : replyEffect(context, request, ERRNO.EPERM)

const query = (context: Context, request: Request, m: MPoolOp): QueryResult => {
  const { map } = context.services.osdmap
  const id = BigInt(m.pool)
  if (!isAllowed(context, request, m, map.poolNames.get(id)))
    return replyWithErrno(context, request, ERRNO.EPERM)
  if (m.fsid !== context.fsid) return replyWithErrno(context, request, ERRNO.EINVAL)
  if (m.op === POOL_OP.CREATE)
    return poolIdOfName(map, m.name) === undefined ? NEEDS_UPDATE : replyWithErrno(context, request, 0)
  const pool = map.pools.get(id)
  if (pool === undefined) return replyWithErrno(context, request, m.op === POOL_OP.DELETE ? 0 : ERRNO.ENOENT)
  const errno = immediateErrno(context, id, pool, m)
  return errno === undefined ? NEEDS_UPDATE : replyWithErrno(context, request, errno)
}

// Returns the errno (0 for success) if the request needs no change to the map; otherwise undefined.
const immediateErrno = (context: Context, id: bigint, pool: Pool, m: MPoolOp): number | undefined => {
  const exists = snapIdOfName(pool, m.name) !== undefined
  switch (m.op) {
    case POOL_OP.CREATE_SNAP:
      if (hasUnmanagedSnaps(pool) || pool.tierOf >= 0n) return ERRNO.EINVAL
      return exists ? 0 : undefined
    case POOL_OP.DELETE_SNAP:
      if (hasUnmanagedSnaps(pool)) return ERRNO.EINVAL
      return exists ? undefined : 0
    case POOL_OP.CREATE_UNMANAGED_SNAP:
      return hasPoolSnaps(pool) ? ERRNO.EINVAL : undefined
    case POOL_OP.DELETE_UNMANAGED_SNAP:
      if (hasPoolSnaps(pool)) return ERRNO.EINVAL
      return isRemovedSnap(context, id, m.snapId) ? 0 : undefined
    case POOL_OP.DELETE:
      return poolIdOfName(context.services.osdmap.map, m.name) === undefined ? undefined : 0
    default:
      return ERRNO.EOPNOTSUPP
  }
}

interface PoolOpChange {
  readonly pending: OsdmapPending
  readonly response?: Buffer
}

const update = (context: Context, pendings: ServicePendings, request: Request, m: MPoolOp): UpdateResult => {
  if (m.op === POOL_OP.DELETE) return deletePool(context, pendings, request, m)
  if (m.op === POOL_OP.CREATE) return createPool(context, pendings, request, m)
  // The metadata servers allocate the snapshot ids of CephFS pools, so the monitor must not create snapshots in those pools.
  const isNewSnap = m.op === POOL_OP.CREATE_SNAP || m.op === POOL_OP.CREATE_UNMANAGED_SNAP
  if (isNewSnap && isPoolInUse(pendings.mdsmap.map, BigInt(m.pool)))
    return replyWithErrno(context, request, ERRNO.EOPNOTSUPP)
  const change = changeSnaps(context, pendings.osdmap, m)
  if (typeof change === 'number') return replyWithErrno(context, request, change)
  return proposeChange(context, request, change)
}

const proposeChange = (
  context: Context,
  request: Request,
  { pending, response }: PoolOpChange,
): UpdateResult => ({
  _tag: 'Prepared',
  pendings: { osdmap: pending },
  effects: [],
  afterCommit: [replyEffect(context, request, 0, pending.inc.epoch, response)],
})

const createPool = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  m: MPoolOp,
): UpdateResult => {
  const rule = m.crushRule < 0 ? '' : context.services.osdmap.map.crush.ruleNames.get(m.crushRule)
  if (rule === undefined) return replyWithErrno(context, request, ERRNO.ENOENT)
  // The message cannot name an erasure code profile, so osd_pool_default_type does not apply.
  const newPool = planNewPool(context, { pool: m.name, pool_type: 'replicated', rule })
  if (E.isLeft(newPool)) return replyWithErrno(context, request, -newPool.left.code)
  return proposeChange(context, request, {
    pending: withNewPool(pendings.osdmap, context, m.name, newPool.right),
  })
}

const deletePool = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  m: MPoolOp,
): UpdateResult => {
  const removal = removePool(context, pendings, BigInt(m.pool), false)
  if (E.isRight(removal)) return proposeChange(context, request, { pending: removal.right })
  return replyWithErrno(context, request, -removal.left.code)
}

const changeSnaps = (context: Context, pending: OsdmapPending, m: MPoolOp): PoolOpChange | number => {
  const id = BigInt(m.pool)
  const pool = nextPool(context, pending, id)
  const { epoch } = pending.inc
  switch (m.op) {
    case POOL_OP.CREATE_SNAP:
      return { pending: withPool(pending, id, addPoolSnap(pool, m.name, utimeOfMs(context.now), epoch)) }
    case POOL_OP.DELETE_SNAP: {
      const snap = expectDefined(snapIdOfName(pool, m.name), 'the snapshot that the query has found')
      return {
        pending: withRemovedSnaps(
          withPool(pending, id, removePoolSnap(pool, snap, epoch, context.release)),
          id,
          [snap],
        ),
      }
    }
    case POOL_OP.CREATE_UNMANAGED_SNAP: {
      const updatedPool = addUnmanagedSnap(pool, epoch)
      const response = toBytes((w) => {
        w.u64(updatedPool.snapSeq)
      })
      return { pending: withPool(pending, id, updatedPool), response }
    }
    default:
      return removeUnmanagedSnap(context, pending, id, pool, m.snapId)
  }
}

// Removes an unmanaged snapshot. This may consume an id that belongs to no snapshot; that id is recorded as purged, to keep the purged
// ids contiguous.
const removeUnmanagedSnap = (
  { release }: Context,
  pending: OsdmapPending,
  id: bigint,
  pool: Pool,
  snap: bigint,
): PoolOpChange | number => {
  if (!hasUnmanagedSnaps(pool)) return ERRNO.ENOTSUP
  const { inc } = pending
  if (pending.pseudoPurgedSnaps.get(id)?.has(snap) === true) return { pending }
  if (snap > pool.snapSeq) return ERRNO.ENOENT
  const updatedPool = afterSnapRemoval(pool, inc.epoch, release)
  const consumedIds = new Set(pending.pseudoPurgedSnaps.get(id)).add(updatedPool.snapSeq)
  const pendingWithRemoval = withRemovedSnaps(withPool(pending, id, updatedPool), id, [snap])
  if (updatedPool.snapSeq === pool.snapSeq) return { pending: pendingWithRemoval }
  return {
    pending: {
      ...pendingWithRemoval,
      pseudoPurgedSnaps: withEntry(pendingWithRemoval.pseudoPurgedSnaps, id, consumedIds),
    },
  }
}

export const poolOp: MessageHandler<MPoolOp> = { query, update }
