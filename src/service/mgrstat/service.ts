/**
 * MgrStatMonitor: the PGMap digest, service map and progress events from the active manager. Until the first report
 * all values are zero.
 *
 * Keys: mgrstat/N = PGMapDigest, ServiceMap, map string → ProgressEvent, from release 20 on map u64 pool → its availability.
 * Source: ceph src/mon/MgrStatMonitor.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodePoolAvailabilities, encodePoolAvailabilities } from '#ceph/codec/type/pool-availability.ts'
import { decodeProgressEvents, encodeProgressEvents } from '#ceph/codec/type/progress-event.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import {
  decodePgMapDigest,
  encodePgMapDigest,
  type PgMapDigest,
} from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { encodePoolStat } from '#ceph/map/pg-map-digest/pool-stat.ts'
import { usedRaw } from '#ceph/map/pg-map-digest/store-statfs.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { decodeServiceMap, encodeServiceMap } from '#ceph/map/service-map.ts'
import type { MGetPoolStats } from '#ceph/message/get-pool-stats.ts'
import type { Message } from '#ceph/message/message.ts'
import type { MStatfs } from '#ceph/message/statfs.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { PaxosService, QueryResult, Request, Context } from '../contract.ts'
import { storedHealth } from '../health/gather.ts'
import { READ_MON } from '../message/access.ts'
import { dispatchMessages } from '../message/message-handler.ts'
import { ignoreRequest } from '../proposal/effects.ts'
import { putHealth, putVersion } from '../proposal/encode.ts'
import { withFirstCommitted } from '../proposal/trimmed.ts'
import { freeSpace, isPerPool } from './pool-usage.ts'
import { preprocessReport, prepareReport } from './report.ts'
import { INITIAL_MGRSTAT_STATE, type MgrstatPending, type MgrstatState } from './state.ts'

const updateFromPaxos = ({ store }: Context, state: MgrstatState): MgrstatState => {
  const lastCommitted = store.u64('mgrstat', 'last_committed')
  if (lastCommitted === state.lastCommitted) return withFirstCommitted(store, 'mgrstat', state)
  const bytes = store.get('mgrstat', lastCommitted.toString())
  invariant(bytes !== undefined, `mgrstat ${lastCommitted} is committed, but missing in the store`)
  const value = decodeFrom(
    (r) => ({
      digest: decodePgMapDigest(r),
      serviceMap: decodeServiceMap(r),
      progressEvents: r.remaining === 0 ? new Map() : decodeProgressEvents(r),
      ...(r.remaining === 0 ? {} : { poolAvailability: decodePoolAvailabilities(r) }),
    }),
    bytes,
  )
  invariant(E.isRight(value), `mgrstat ${lastCommitted} in the store cannot be decoded`)
  return { firstCommitted: store.u64('mgrstat', 'first_committed'), lastCommitted, ...value.right }
}

const createPending = ({ services, store }: Context): MgrstatPending => {
  const { firstCommitted: _, lastCommitted, ...value } = services.mgrstat
  return {
    ...value,
    version: lastCommitted + 1n,
    healthChecks: storedHealth(store, 'mgrstat'),
  }
}

/** Returns the digest with the fields of `release`; managers of other releases report more or fewer fields. */
const digestForRelease = (release: number, { unavailablePgs, ...digest }: PgMapDigest): PgMapDigest =>
  release >= SINCE.poolAvailability ? { ...digest, unavailablePgs: unavailablePgs ?? new Map() } : digest

const encodePending = (context: Context, pending: MgrstatPending): readonly Op[] => {
  const { release } = context
  const bytes = toBytes((w) => {
    encodePgMapDigest(w, digestForRelease(release, pending.digest))
    encodeServiceMap(w, pending.serviceMap)
    encodeProgressEvents(w, pending.progressEvents)
    if (release >= SINCE.poolAvailability) encodePoolAvailabilities(w, pending.poolAvailability ?? new Map())
  })
  return [
    ...putVersion(context, 'mgrstat', pending.version, bytes),
    putHealth('mgrstat', pending.healthChecks),
  ]
}

const KB = 1024n

const replyWith = (request: Request, message: Message): QueryResult => ({
  _tag: 'Replied',
  effects: [{ _tag: 'Reply', request, message }],
})
/** Replies with the usage and free space of the whole cluster, or of one pool. */
const handleStatfs = (context: Context, request: Request, m: MStatfs): QueryResult => {
  const { digest, lastCommitted } = context.services.mgrstat
  const { map } = context.services.osdmap
  const pool = m.pool === undefined ? undefined : map.pools.get(m.pool)
  // The reply has no field for an error, so a request for a removed pool gets no reply.
  if (m.fsid !== context.fsid || (m.pool !== undefined && pool === undefined)) return ignoreRequest(request)
  const head = { _tag: 'MStatfsReply', fsid: context.fsid, version: lastCommitted } as const
  const sum = m.pool === undefined ? undefined : digest.poolSums.get(Number(m.pool))?.stats
  if (pool !== undefined && sum !== undefined) {
    const kbUsed = sum.numBytes / KB
    const kbAvail = freeSpace(map, digest, pool) / KB
    return replyWith(request, { ...head, kb: kbUsed + kbAvail, kbUsed, kbAvail, objectCount: sum.numObjects })
  }
  const { statfs } = digest.osdSum
  return replyWith(request, {
    ...head,
    kb: statfs.total / KB,
    kbUsed: usedRaw(statfs) / KB,
    kbAvail: statfs.available / KB,
    objectCount: digest.pgSum.stats.numObjects,
  })
}

/** Replies with the statistics of the requested pools; unknown pools are omitted. */
const handleGetPoolStats = (context: Context, request: Request, m: MGetPoolStats): QueryResult => {
  const { digest, lastCommitted } = context.services.mgrstat
  if (m.fsid !== context.fsid) return ignoreRequest(request)
  const poolStats = m.pools.flatMap((name) => {
    const id = poolIdOfName(context.services.osdmap.map, name)
    const stat = id === undefined ? undefined : digest.poolSums.get(Number(id))
    return stat === undefined ? [] : [[name, toBytes((w) => encodePoolStat(w, stat))] as const]
  })
  return replyWith(request, {
    _tag: 'MGetPoolStatsReply',
    version: lastCommitted,
    fsid: context.fsid,
    poolStats: new Map(poolStats),
    perPool: isPerPool(digest),
  })
}

const VERSIONS_KEPT = 5n

export const mgrstatService: PaxosService<'mgrstat'> = {
  name: 'mgrstat',
  initial: INITIAL_MGRSTAT_STATE,
  reads: ['mgrstat'],
  updateFromPaxos,
  createInitial: (context) => ({
    ...createPending(context),
    serviceMap: { epoch: 1, modified: utimeOfMs(context.now), services: new Map() },
  }),
  createPending,
  encodePending,
  ...dispatchMessages({
    MStatfs: { query: handleStatfs },
    MGetPoolStats: { query: handleGetPoolStats },
    MMonMgrReport: { query: preprocessReport, update: prepareReport },
  }),
  subscriptions: new Map([['servicemap', [READ_MON]]]),
  subscribe: (context, _session, { start }) => {
    const { serviceMap } = context.services.mgrstat
    return BigInt(serviceMap.epoch) < start
      ? undefined
      : {
          messages: [{ _tag: 'MServiceMap', serviceMap }],
          next: BigInt(serviceMap.epoch) + 1n,
        }
  },
  trimTo: ({ services }) =>
    services.mgrstat.lastCommitted > VERSIONS_KEPT ? services.mgrstat.lastCommitted - VERSIONS_KEPT : 0n,
}
