/** Opens the store on disk with the RocksDB library of this machine, which is downloaded if necessary. */
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { Kv, StoreError } from '../store/kv.ts'
import type { OpenOptions } from '../store/rocks-db.ts'
import { openRocksKv } from '../store/rocks-kv.ts'
import { rocksdbLibrary } from './rocksdb.ts'
import { LIBRARY_VARIABLE_HINT } from './rocksdb-file.ts'

const withRemedy = (error: StoreError): StoreError =>
  error._tag === 'StoreFailed' && error.cause.message.includes('unsupported format_version')
    ? {
        ...error,
        cause: new Error(
          `${error.cause.message} If a newer RocksDB wrote the store, specify that version's library: ${LIBRARY_VARIABLE_HINT}`,
        ),
      }
    : error

/** Loads the library and opens the store. Errors: as for `openRocksKv`, or `StoreFailed` with the reason if no library is available. */
export const openKv = (path: string, options: OpenOptions): TE.TaskEither<StoreError, Kv> =>
  pipe(
    rocksdbLibrary,
    TE.mapLeft((cause): StoreError => ({ _tag: 'StoreFailed', path, cause })),
    TE.flatMap((library) => openRocksKv(library, path, options)),
    TE.mapLeft(withRemedy),
  )
