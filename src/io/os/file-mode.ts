/**
 * Only the monitor's own user may read the files that it writes. The umask of the process ensures that, as RocksDB creates
 * files at any time, from its own threads. The few files that others may read get their mode when they are created.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, fchmodSync, openSync } from 'node:fs'
import { trySystemCall } from './system-error.ts'

const PRIVATE_UMASK = 0o077

/** The umask with which the process was started; undefined while it is still in effect. */
let inheritedUmask: number | undefined

/**
 * Sets a umask that makes all new files private to the process's user. A monitor in a worker thread cannot change the host program's umask;
 * in that case its whole data directory is inaccessible to others.
 */
export const keepFilesPrivate = (): void => {
  const before = trySystemCall(() => process.umask(PRIVATE_UMASK))
  if (E.isRight(before)) inheritedUmask = before.right
}

/** Returns the mode to set on a file that others may read; undefined if the inherited umask is still in effect. */
export const sharedMode = (mode: number): number | undefined =>
  inheritedUmask === undefined ? undefined : mode & ~inheritedUmask

/** Opens a file that others may read, for writing. An existing file keeps its mode. */
export const openShared = (path: string, mode: number): number => {
  const isNewFile = !existsSync(path)
  const file = openSync(path, 'w', mode)
  const shared = sharedMode(mode)
  if (isNewFile && shared !== undefined) fchmodSync(file, shared)
  return file
}
