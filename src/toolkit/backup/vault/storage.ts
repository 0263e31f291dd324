/** The storage backend of a vault: a directory, or a path in an S3-compatible bucket. */
import { closeSync, createReadStream, fstatSync, type Stats, statSync } from 'node:fs'
import { readdir, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DIRECTORY_MODE, FILE_MODE, makeDirectory, fsyncPath, tryLock } from '#daemon/backup/files.ts'

export interface StorageBackend {
  /** Locks the storage before the first write. Rejects if another vault process holds the lock. */
  readonly claim?: () => Promise<void>
  /** Lists the object names that begin with `start`. */
  readonly list: (start: string) => Promise<readonly string[]>
  /** Streams an object in chunks. Nothing is read, and no error is thrown, until the result is iterated. */
  readonly read: (name: string) => AsyncIterable<Uint8Array>
  /** Writes an object atomically: a partial object is never visible, and the object is durable once the promise resolves. */
  readonly write: (name: string, bytes: Uint8Array | AsyncIterable<Uint8Array>) => Promise<void>
  readonly remove: (name: string) => Promise<void>
  /** Aborts the incomplete uploads of objects whose names begin with `start`. Must not be called during a write. */
  readonly abortUploads?: (start: string) => Promise<void>
}

export const isBucket = (location: string): boolean => /^(?:https?|s3):\/\//i.test(location)

export const openStorage = async (location: string, env: NodeJS.ProcessEnv): Promise<StorageBackend> => {
  // The S3 client is large, so it is imported lazily.
  if (isBucket(location)) return (await import('./bucket.ts')).openBucket(location, env)
  if (/^[^/:]+:/.test(location))
    throw new Error(
      `${location} is neither s3://BUCKET/PATH nor https://HOST/BUCKET/PATH; for a local directory, write ./${location}`,
    )
  return directoryStorage(location)
}

const directoryStorage = (directory: string): StorageBackend => {
  const lockPath = join(directory, '.lock')
  let heldLock: { readonly file: number; readonly stats: Stats } | undefined
  const lock = (): void => {
    if (heldLock !== undefined) closeSync(heldLock.file)
    heldLock = undefined
    const file = tryLock(lockPath)
    if (file === undefined)
      throw new Error(`another vault writes to ${directory}: give each a directory of its own`)
    heldLock = { file, stats: fstatSync(file) }
  }
  return {
    claim: () => makeDirectory(directory, DIRECTORY_MODE).then(lock),
    list: async (start) => (await readdir(directory)).filter((name) => name.startsWith(start)),
    async *read(name) {
      yield* createReadStream(join(directory, name))
    },
    write: async (name, bytes) => {
      const lockStats = statSync(lockPath, { throwIfNoEntry: false })
      if (lockStats === undefined)
        throw new Error(`${directory} was removed or unmounted: bring it back, or restart the vault`)
      if (lockStats.ino !== heldLock?.stats.ino || lockStats.dev !== heldLock.stats.dev) lock()
      const stagingPath = join(directory, '.unfinished')
      await writeFile(stagingPath, bytes, { mode: FILE_MODE, flush: true })
      await rename(stagingPath, join(directory, name))
      await fsyncPath(directory)
    },
    remove: (name) => rm(join(directory, name)),
  }
}
