/**
 * Finds the RocksDB library that the store uses, and downloads it on first use.
 *
 * Search order: the file specified by MONCLAVE_ROCKSDB; the cache; Maven Central.
 *
 * The library is not part of the package, because each platform needs a different file of 3 to 5 MB. No npm package is suitable as a
 * dependency: `rocksdb-native` is the only one whose files export RocksDB's C interface, and it contains RocksDB 10 for all platforms, in
 * 60 MB.
 *
 * The system's own library is used only if MONCLAVE_ROCKSDB points to it. A later version may write files that Ceph cannot read, and
 * Debian's 7.8 is built with assertions, one of which aborts the process when the disk is full.
 */
import * as E from 'fp-ts/lib/Either.js'
import type * as TE from 'fp-ts/lib/TaskEither.js'
import { loadRocksdb, type RocksdbLibrary } from '../rocksdb/rocksdb-library.ts'
import { cachedPath, cacheDirectories } from './cache-directory.ts'
import { LIBRARY_VARIABLE_HINT, FILES, type JarFile, cacheNameOf, platformName } from './rocksdb-file.ts'

type Fetch = (file: JarFile) => Promise<E.Either<Error, string>>

const unknownPlatform = (): Error =>
  new Error(`there is no RocksDB library for ${platformName()}: build one and set ${LIBRARY_VARIABLE_HINT}`)

/**
 * Loads the library; `fetch` downloads it and returns its path when it is not in the cache. Errors: what was tried, and what the user can
 * do.
 */
export const rocksdbFrom =
  (fetch: Fetch): TE.TaskEither<Error, RocksdbLibrary> =>
  async () => {
    const userPath = process.env['MONCLAVE_ROCKSDB']
    if (userPath !== undefined && userPath !== '')
      return E.mapLeft(
        ({ message }: Error) => new Error(`MONCLAVE_ROCKSDB=${userPath} cannot be used: ${message}`),
      )(loadRocksdb(userPath))
    const file = FILES[platformName()]
    if (file === undefined) return E.left(unknownPlatform())
    const cachedLibrary = cachedPath(cacheDirectories('rocksdb'), cacheNameOf(file))
    const library = cachedLibrary === undefined ? undefined : loadRocksdb(cachedLibrary)
    if (library !== undefined && E.isRight(library)) return library
    return E.flatMap(loadRocksdb)(await fetch(file))
  }

// Imported lazily, to keep startup fast.
const fetchInChild: Fetch = async (file) => (await import('./fetch-in-child.ts')).fetchInChild(file)

/** Loads the library for a program or a monitor; a child process downloads it if necessary. */
export const rocksdbLibrary = rocksdbFrom(fetchInChild)

/** Gets the library without loading it, for `startCluster`: once koffi has loaded a library, its caller could no longer configure koffi. */
export const downloadRocksdb = async (): Promise<E.Either<Error, string>> => {
  const file = FILES[platformName()]
  return file === undefined ? E.left(unknownPlatform()) : fetchInChild(file)
}
