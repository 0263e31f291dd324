/**
 * Reads backups that RocksDB's own BackupEngine has created, such as those of Ceph 21: `meta/N`, `private/N/`, `shared_checksum/`.
 * Source: rocksdb include/rocksdb/c.h; ceph src/kv/RocksDBStore.cc of release 21.
 */
import * as E from 'fp-ts/lib/Either.js'
import type * as TE from 'fp-ts/lib/TaskEither.js'
import { expectDefined } from '#base/assert.ts'
import { callAsync, resultOrError } from './rocksdb-call.ts'
import type { ErrorOut, Pointer, RocksdbLibrary } from './rocksdb-library.ts'

interface EngineBackup {
  readonly id: number
  /** When the backup was created, in ms since 1970. */
  readonly madeMs: number
}

/** Restores the newest backup in `directory` as a database to the directory `path`, verifying all checksums. */
export const extractNewestBackup =
  (library: RocksdbLibrary, directory: string, path: string): TE.TaskEither<Error, EngineBackup> =>
  async () => {
    const { backupEngine } = library
    const options = library.optionsCreate()
    const error: ErrorOut = [null]
    const opened = resultOrError(library, error, backupEngine.open(options, directory, error))
    library.optionsDestroy(options)
    if (E.isLeft(opened)) return opened
    const engine = expectDefined(opened.right ?? undefined, 'a backup engine')
    const newest = newestBackup(library, engine)
    const extracted =
      newest === undefined ? E.left(NO_COMPLETE_BACKUP) : await restoreNewestBackup(library, engine, path)
    backupEngine.close(engine)
    return newest === undefined ? E.left(NO_COMPLETE_BACKUP) : E.map(() => newest)(extracted)
  }

const NO_COMPLETE_BACKUP = new Error('it has no complete backup')

const newestBackup = ({ backupEngine }: RocksdbLibrary, engine: Pointer): EngineBackup | undefined => {
  const list = backupEngine.list(engine)
  const last = backupEngine.listCount(list) - 1
  const newest =
    last < 0
      ? undefined
      : { id: backupEngine.listId(list, last), madeMs: Number(backupEngine.listTime(list, last)) * 1000 }
  backupEngine.listDestroy(list)
  return newest
}

/** Restores the newest backup to `path`. The engine verifies the checksum of each file that it copies. */
const restoreNewestBackup = async (
  library: RocksdbLibrary,
  engine: Pointer,
  path: string,
): Promise<E.Either<Error, void>> => {
  const { backupEngine } = library
  const options = backupEngine.restoreOptions()
  const extracted: E.Either<Error, void> = await callAsync(library, (error, done) => {
    backupEngine.restoreNewest.async(engine, path, path, options, error, done)
  })
  backupEngine.restoreOptionsDestroy(options)
  return extracted
}
