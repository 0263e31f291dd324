/**
 * Extracts or replaces the monmap of a stopped monitor, for when addresses have changed and there is no quorum that could
 * change the monmap. Source: ceph src/ceph_mon.cc main, obtain_monmap.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { closeSync, readFileSync, writeFileSync } from 'node:fs'
import { describeDecodeError } from '../codec/error.ts'
import { decodeFrom } from '../codec/reader.ts'
import { decodeMonMap, type MonMap, monMapBytes } from '../map/mon-map/mon-map.ts'
import { loadMonmap } from '../monitor/start.ts'
import { openShared } from '../node/os/file-mode.ts'
import { describeStoreError } from '../store/kv.ts'
import { erase, type Op, transactionOf, type Transaction } from '../store/transaction.ts'
import type { StoreView } from '../store/view.ts'
import type { OpenStore } from './open-monitor.ts'
import { trySystemCall } from '../node/os/system-error.ts'
import { newMonMapOps } from '../monitor/quorum/monmap/injected-monmap.ts'
import { END_ABSTENTION_OP, seedMarkerOp } from '../monitor/quorum/admission/marker.ts'
import { isSyncIncomplete } from '../monitor/commit/sync/drop.ts'
import { PAXOS_PREFIX } from '../paxos/state.ts'

/** Writes the monmap that the monitor would start with to `path`. Errors: a message for the user. */
export const extractMonMap = (store: StoreView, path: string): E.Either<string, void> =>
  pipe(
    loadMonmap(store),
    E.mapLeft((why) => `unable to obtain a monmap: ${why}`),
    E.flatMap((map) =>
      E.mapLeft((why: string) => `error writing monmap to ${path}: ${why}`)(
        trySystemCall(() => {
          // The file is world-readable: the monmap has no secrets, and the user who edits it need not be the monitor's user.
          const file = openShared(path, 0o644)
          writeFileSync(file, monMapBytes(map))
          closeSync(file)
        }),
      ),
    ),
  )

/** Stores the monmap in `path` as the latest monmap, with the next epoch. Errors: a message for the user. */
export const injectMonMap = ({ kv, store }: OpenStore, path: string): TE.TaskEither<string, void> =>
  pipe(
    trySystemCall(() => readFileSync(path)),
    E.mapLeft((why) => `unable to read monmap from ${path}: can't open ${path}: ${why}`),
    E.flatMap((bytes) => buildInjectTransaction(store, bytes)),
    TE.fromEither,
    TE.flatMap((transaction) => TE.mapLeft(describeStoreError)(kv.commit(transaction, { sync: true }))),
  )

const buildInjectTransaction = (store: StoreView, bytes: Buffer): E.Either<string, Transaction> =>
  E.bimap(describeDecodeError, (map: MonMap) => transactionOf(injectOps(store, map)))(
    decodeFrom(decodeMonMap, bytes),
  )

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
