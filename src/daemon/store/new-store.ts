/** Creates the store of a data directory outside a running monitor, for `--mkfs`, `restore` and `recover`. */
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { dirname } from 'node:path'
import { encodeCompatSet } from '#ceph/codec/type/compat-set.ts'
import { INITIAL_COMPAT } from '#ceph/codec/type/mon-compat.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { seedMarkerOp } from '#monitor/quorum/admission/marker.ts'
import { openKv } from './open-kv.ts'

export const STORE_MAGIC = 'ceph mon volume v012\n'

export const STORE = 'store.db'

/** The writes that mark a store as belonging to a monitor of cluster `fsid`. */
export const identityOps = (fsid: string): readonly Op[] => [
  put('monitor', 'magic', Buffer.from(STORE_MAGIC)),
  put(
    'monitor',
    'feature_set',
    toBytes((w) => encodeCompatSet(w, INITIAL_COMPAT)),
  ),
  put('monitor', 'cluster_uuid', Buffer.from(`${fsid}\n`)),
]

/** Returns the cluster to which a store belongs. */
export const storedFsid = (store: StoreView): string | undefined =>
  store.get('monitor', 'cluster_uuid')?.toString().split('\n')[0]

/** The writes that store the monmap of `--mkfs`. Its epoch is reset, because this store has committed nothing yet. */
export const seedMonMapOps = (map: MonMap): readonly Op[] => [
  put('mkfs', 'monmap', monMapBytes({ ...map, epoch: 0 })),
  seedMarkerOp(map),
]

/** Creates a store at `path`, commits `ops` and closes the store. Errors: a message for the user. */
export const writeStore = (path: string, ops: readonly Op[]): TE.TaskEither<string, void> =>
  pipe(
    openKv(path, { create: true }),
    TE.flatMap((kv) =>
      pipe(
        kv.commit(transactionOf(ops), { sync: true }),
        TE.flatMap(() => kv.close),
      ),
    ),
    TE.mapLeft(
      (error) =>
        `ceph-mon: error opening mon data directory at '${dirname(path)}': ${describeStoreError(error)}`,
    ),
  )
