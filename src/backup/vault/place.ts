/** Where a vault is kept: a directory, or a path in an S3-compatible bucket. */
import { closeSync, createReadStream, fstatSync, type Stats, statSync } from 'node:fs'
import { readdir, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DIRECTORY_MODE, FILE_MODE, makeDirectory, sync, tryLock } from '../files.ts'

export interface Place {
  /** Called before the first write. Rejects if another vault writes here. */
  readonly claim?: () => Promise<void>
  /** The names that begin with `start`. */
  readonly list: (start: string) => Promise<readonly string[]>
  /** The object in chunks. Reading begins with the iteration, which also throws the errors. */
  readonly read: (name: string) => AsyncIterable<Uint8Array>
  /** When it resolves, the whole object survives a power failure; before that, nobody sees a part of it. */
  readonly write: (name: string, bytes: Uint8Array | AsyncIterable<Uint8Array>) => Promise<void>
  readonly remove: (name: string) => Promise<void>
  /** Discards the parts that interrupted writes have left of names that begin with `start`. No write may be under way. */
  readonly abortUploads?: (start: string) => Promise<void>
}

export const isBucket = (where: string): boolean => /^(?:https?|s3):\/\//i.test(where)

export const placeAt = async (where: string, env: NodeJS.ProcessEnv): Promise<Place> => {
  // The client is large, and loaded only here.
  if (isBucket(where)) return (await import('./bucket.ts')).bucketAt(where, env)
  if (/^[^/:]+:/.test(where))
    throw new Error(
      `${where} is neither s3://BUCKET/PATH nor https://HOST/BUCKET/PATH; for a local directory, write ./${where}`,
    )
  return directoryAt(where)
}

const directoryAt = (directory: string): Place => {
  const path = join(directory, '.lock')
  let held: { readonly file: number; readonly stats: Stats } | undefined
  const lock = (): void => {
    if (held !== undefined) closeSync(held.file)
    held = undefined
    const file = tryLock(path)
    if (file === undefined)
      throw new Error(`another vault writes to ${directory}: give each a directory of its own`)
    held = { file, stats: fstatSync(file) }
  }
  return {
    claim: () => makeDirectory(directory, DIRECTORY_MODE).then(lock),
    list: async (start) => (await readdir(directory)).filter((name) => name.startsWith(start)),
    async *read(name) {
      yield* createReadStream(join(directory, name))
    },
    write: async (name, bytes) => {
      const found = statSync(path, { throwIfNoEntry: false })
      if (found === undefined)
        throw new Error(`${directory} was removed or unmounted: bring it back, or restart the vault`)
      if (found.ino !== held?.stats.ino || found.dev !== held.stats.dev) lock()
      const unfinished = join(directory, '.unfinished')
      await writeFile(unfinished, bytes, { mode: FILE_MODE, flush: true })
      await rename(unfinished, join(directory, name))
      await sync(directory)
    },
    remove: (name) => rm(join(directory, name)),
  }
}
