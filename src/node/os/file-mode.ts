/**
 * Only the monitor's own user may read the files that it writes. The umask of the process ensures that, as RocksDB creates
 * files at any time, from its own threads. The few files that others may read get their mode when they are created.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, fchmodSync, openSync } from 'node:fs'
import { systemError } from './system-error.ts'

const PRIVATE_UMASK = 0o077

/** The umask with which the process was started; undefined while it is still in effect. */
let inherited: number | undefined

/**
 * From now on only the process's own user may read what it writes. A monitor in a thread of another program cannot change that
 * program's umask; its data directory as a whole is inaccessible to others.
 */
export const keepFilesPrivate = (): void => {
  const before = systemError(() => process.umask(PRIVATE_UMASK))
  if (E.isRight(before)) inherited = before.right
}

/** The mode to set on a file that others may read; undefined when the system applies the right umask itself. */
export const sharedMode = (mode: number): number | undefined =>
  inherited === undefined ? undefined : mode & ~inherited

/** Opens a file that others may read; one that exists keeps its mode. */
export const openShared = (path: string, mode: number): number => {
  const isNew = !existsSync(path)
  const file = openSync(path, 'w', mode)
  const shared = sharedMode(mode)
  if (isNew && shared !== undefined) fchmodSync(file, shared)
  return file
}
