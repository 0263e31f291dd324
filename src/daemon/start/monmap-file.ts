/**
 * Extracts or replaces the monmap of a stopped monitor, for when addresses have changed and there is no quorum that could
 * change the monmap. Source: ceph src/ceph_mon.cc main, obtain_monmap.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { describeInjection, mergeInjected } from '#ceph/map/mon-map/injection.ts'
import { decodeMonMap, type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { erase, type Op, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { readLimited } from '#io/os/read-file.ts'
import { writeOutput } from '#io/os/write-output.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'
import { END_ABSTENTION_OP, seedMarkerOp } from '#monitor/quorum/admission/marker.ts'
import { newMonMapOps } from '#monitor/quorum/monmap/injected-monmap.ts'
import { incompleteMap } from '#monitor/quorum/monmap/unknown-format.ts'
import { loadMonmap } from '#monitor/start.ts'
import { storedFsid } from '../store/new-store.ts'
import type { OpenStore } from './open-monitor.ts'

const refuseIncomplete = (map: MonMap): E.Either<string, MonMap> =>
  incompleteMap(map) === undefined
    ? E.right(map)
    : E.left(
        `the monmap has fields that Monclave does not know, and would lose: use a ceph-mon of release ${map.minMonRelease}`,
      )

/** Writes the monmap that the monitor would start with to `path`. Errors: a message for the user. */
export const extractMonMap = (store: StoreView, path: string): E.Either<string, void> =>
  pipe(
    loadMonmap(store),
    E.flatMap(refuseIncomplete),
    E.mapLeft((why) => `unable to obtain a monmap: ${why}`),
    E.flatMap((map) =>
      E.mapLeft((why: string) => `error writing monmap to ${path}: ${why}`)(
        // The file is world-readable: the monmap has no secrets, and the user who edits it need not be the monitor's user.
        writeOutput(path, monMapBytes(map), { mode: 0o644 }),
      ),
    ),
  )

/**
 * Stores the monmap in `path` as the latest monmap, with the next epoch. Returns lines about the settings that were kept or changed.
 * Errors: a message for the user.
 */
export const injectMonMap = (
  { kv, store }: OpenStore,
  path: string,
): TE.TaskEither<string, readonly string[]> =>
  pipe(
    readLimited(path, 'input'),
    E.mapLeft((why) => `unable to read monmap from ${path}: can't open ${path}: ${why}`),
    E.flatMap((bytes) => E.mapLeft(describeDecodeError)(decodeFrom(decodeMonMap, bytes))),
    E.flatMap(refuseIncomplete),
    E.flatMap((file) => planInjection(store, file)),
    TE.fromEither,
    TE.tap(({ map }) =>
      TE.mapLeft(describeStoreError)(kv.commit(transactionOf(injectOps(store, map)), { sync: true })),
    ),
    TE.map(({ lines }) => lines),
  )

/**
 * Returns the monmap to store, and what to tell the operator. Errors: a message for the user.
 *
 * Differs (refuses): `--inject-monmap` refuses a map from `monmaptool --create` with another fsid, which the tool invents unless it is
 * given one. Ceph stores it, and the monitor then no longer starts.
 */
export const planInjection = (
  store: StoreView,
  file: MonMap,
): E.Either<string, { readonly map: MonMap; readonly lines: readonly string[] }> => {
  const fsid = storedFsid(store) ?? file.fsid
  if (file.epoch === 0 && file.fsid !== fsid)
    return E.left(
      `the monmap has fsid ${file.fsid}, but this monitor belongs to cluster ${fsid}: give monmaptool --fsid ${fsid}`,
    )
  const own = loadMonmap(store)
  // An injection is also the remedy for a monmap that is damaged or belongs to another cluster.
  if (E.isLeft(own) || own.right.fsid !== file.fsid)
    return E.right({
      map: file,
      lines: ['the store has no monmap of this cluster, so all settings are taken from the file'],
    })
  const map = mergeInjected(file, own.right)
  return E.right({ map, lines: describeInjection(file, own.right, map) })
}

/**
 * The writes of `--inject-monmap`. A monmap of one monitor is the operator's decision to continue with this store, whatever it has
 * lost. In a store without values, any other monmap has the effect that it has in `--mkfs`.
 */
export const injectOps = (store: StoreView, map: MonMap): readonly Op[] => {
  const ops = newMonMapOps(map, store.u64('monmap', 'last_committed') + 1n)
  if (isSyncIncomplete(store)) return ops
  const isEmpty = store.u64(PAXOS_PREFIX, 'last_committed') === 0n
  const markerOps = map.mons.size === 1 ? [END_ABSTENTION_OP] : isEmpty ? [seedMarkerOp(map)] : []
  return [...ops, erase('mon_sync', 'latest_monmap'), ...markerOps]
}
