/**
 * MonmapMonitor: the cluster's monitors. The first version turns the mkfs monmap into epoch 1, with the release's persistent features.
 *
 * Keys: monmap/N = MonMap; monitor/cluster_fingerprint, written with the first version.
 * Source: ceph src/mon/MonmapMonitor.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { publicBytes } from '#ceph/auth/entropy.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeMonMetadata } from '#ceph/codec/type/mon-metadata.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { withRaisedRelease } from '#ceph/map/mon-map/edit.ts'
import { decodeMonMap, monMapBytes, monMapBytesFor } from '#ceph/map/mon-map/mon-map.ts'
import { printMonMapSummary } from '#ceph/map/mon-map/print.ts'
import { newMonFeatures } from '#ceph/map/release.ts'
import { put, type Op } from '#ceph/store/transaction.ts'
import type { PaxosService, Context } from '../contract.ts'
import { dispatchMessages } from '../message/message-handler.ts'
import { putHealth, putVersion } from '../proposal/encode.ts'
import { ciphersOf } from './ciphers.ts'
import { checkMonMapHealth } from './health.ts'
import { preprocessJoin, prepareJoin } from './join.ts'
import { proposeAddrChanges } from './moved.ts'
import { applyMonFeatures, warnOfBlockedRelease } from './release.ts'
import { INITIAL_MONMAP_STATE, type MonmapPending, type MonmapState } from './state.ts'

const readMetadata = (state: MonmapState, bytes: Buffer | undefined): MonmapState => {
  if (bytes === undefined || bytes.equals(state.metadataBytes)) return state
  const metadata = decodeFrom(decodeMonMetadata, bytes)
  return E.isRight(metadata) ? { ...state, metadata: metadata.right, metadataBytes: bytes } : state
}

const updateFromPaxos = (context: Context, state: MonmapState): MonmapState => {
  const { store } = context
  const lastCommitted = store.u64('monmap', 'last_committed')
  const withMetadata = readMetadata(state, store.get('monitor_store', 'last_metadata'))
  if (lastCommitted === 0n && state.lastCommitted === 0n) return withMetadata
  const bytes = store.get('monmap', lastCommitted.toString())
  invariant(bytes !== undefined, `monmap ${lastCommitted} is committed, but missing in the store`)
  const map = decodeFrom(decodeMonMap, bytes)
  invariant(E.isRight(map), `monmap ${lastCommitted} in the store cannot be decoded`)
  // A commit can replace an injected monmap of the same epoch.
  if (lastCommitted === state.lastCommitted && monMapBytes(map.right).equals(monMapBytes(state.map)))
    return withMetadata
  return {
    ...withMetadata,
    firstCommitted: store.u64('monmap', 'first_committed'),
    lastCommitted,
    map: map.right,
  }
}

const createInitial = (context: Context): MonmapPending => {
  const { monmap, release, now } = context
  const ciphers = ciphersOf(context)
  const lastChanged = utimeOfMs(now)
  const monsWithTimeAdded = new Map(
    [...monmap.mons].map(([name, mon]) => [name, { timeAdded: lastChanged, ...mon }]),
  )
  const first = {
    ...monmap,
    epoch: 1,
    lastChanged,
    ...(ciphers === undefined ? {} : { ciphers, mons: monsWithTimeAdded }),
  }
  const hasNoInitialFeatures = context.options.bool('mon_debug_no_initial_persistent_features')
  const features = hasNoInitialFeatures ? 0n : newMonFeatures(first, release, context.options)
  return { map: withRaisedRelease(first, release, features), isChanged: false }
}

const createPending = (context: Context): MonmapPending => {
  const { map } = context.services.monmap
  // Ceph's monitors shift their connectivity scores for each removed rank of each new epoch, so a rank must be listed only once.
  // Source: ceph src/mon/Monitor.cc notify_new_monmap.
  const removedRanks = new Set<number>()
  return {
    map: { ...map, epoch: map.epoch + 1, lastChanged: utimeOfMs(context.now), removedRanks },
    isChanged: false,
  }
}

const FINGERPRINT_BYTES = 16

const encodePending = (context: Context, { map }: MonmapPending): readonly Op[] => [
  ...putVersion(context, 'monmap', BigInt(map.epoch), monMapBytes(map)),
  ...(context.store.has('monitor', 'cluster_fingerprint')
    ? []
    : [
        put(
          'monitor',
          'cluster_fingerprint',
          publicBytes(context.entropy, 'cluster fingerprint', FINGERPRINT_BYTES),
        ),
      ]),
  putHealth('monmap', checkMonMapHealth(map)),
]

export const monmapService: PaxosService<'monmap'> = {
  name: 'monmap',
  initial: INITIAL_MONMAP_STATE,
  reads: ['monmap', 'monitor_store'],
  updateFromPaxos,
  createInitial,
  createPending,
  encodePending,
  ...dispatchMessages({ MMonJoin: { query: preprocessJoin, update: prepareJoin } }),
  onActive: (context, pendings) => applyMonFeatures(context, pendings) ?? warnOfBlockedRelease(context),
  tick: (context, pendings) => proposeAddrChanges(context, pendings) ?? applyMonFeatures(context, pendings),
  describe: ({ monmap }) => `monmap ${printMonMapSummary(monmap)}`,
  subscriptions: new Map([['monmap', []]]),
  subscribe: (context, { features }, { start }) => {
    // Before the first commit there is only the mkfs monmap, and clients must not mistake it for the cluster's.
    const epoch = BigInt(context.monmap.epoch)
    return epoch === 0n || epoch < start
      ? undefined
      : {
          messages: [{ _tag: 'MMonMap', monmapBytes: monMapBytesFor(context.monmap, features) }],
          next: epoch + 1n,
        }
  },
}
