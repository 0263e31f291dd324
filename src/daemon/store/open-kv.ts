/** Opens the store on disk with the RocksDB library of this machine, which is downloaded if necessary. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { StoreError } from '#ceph/store/store-error.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { LIBRARY_VARIABLE_HINT } from '#io/download/rocksdb-file.ts'
import { whyForeignLayout } from '#io/rocksdb/foreign-layout.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { openRocksKv } from '#io/rocksdb/rocks-kv.ts'
import type { OpenOptions } from '#io/rocksdb/rocks-open.ts'

const withRemedy = (error: StoreError): StoreError =>
  error._tag === 'StoreFailed' && error.cause.message.includes('unsupported format_version')
    ? {
        ...error,
        cause: new Error(
          `${error.cause.message} If a newer RocksDB wrote the store, specify that version's library: ${LIBRARY_VARIABLE_HINT}`,
        ),
      }
    : error

/** Fails for a store that would be read only in part. */
export const checkLayout = (path: string): E.Either<StoreError, void> =>
  pipe(
    E.tryCatch(() => whyForeignLayout(path), E.toError),
    E.flatMap((why) => (why === undefined ? E.right(undefined) : E.left(new Error(why)))),
    E.mapLeft((cause): StoreError => ({ _tag: 'StoreFailed', path, cause })),
  )

/** Loads the library and opens the store. Errors: as for `openRocksKv`, or `StoreFailed` with the reason if no library is available. */
export const openKv = (path: string, options: OpenOptions): TE.TaskEither<StoreError, Kv> =>
  pipe(
    rocksdbLibrary,
    TE.mapLeft((cause): StoreError => ({ _tag: 'StoreFailed', path, cause })),
    TE.tapEither(() => (options.create ? E.right(undefined) : checkLayout(path))),
    TE.flatMap((library) => openRocksKv(library, path, options)),
    TE.mapLeft(withRemedy),
  )
