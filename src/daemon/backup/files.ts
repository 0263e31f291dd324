/** File system helpers for backups, vaults and data directories: locking and fsync. */
import koffi from 'koffi'
import { closeSync, promises as fs, openSync, readdirSync } from 'node:fs'
import { constants } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { printErrno } from '#ceph/errno.ts'
import { now } from '#io/os/clock.ts'
import { loadLibrary } from '#io/os/ffi.ts'

export const DIRECTORY_MODE = 0o700
export const FILE_MODE = 0o600

const pathsUnder = (directory: string): readonly string[] =>
  [...readdirSync(directory, { recursive: true, encoding: 'utf8' }), ''].map((name) => join(directory, name))

export const fsyncPath = async (path: string): Promise<void> => {
  const handle = await fs.open(path)
  await handle.sync().finally(() => handle.close())
}

export const syncTree = async (directory: string): Promise<void> => {
  for (const path of pathsUnder(directory)) await fsyncPath(path)
}

/** Like `mkdir -p`, but durable: fsyncs the parent of each directory that it creates. */
export const makeDirectory = async (directory: string, mode: number): Promise<void> => {
  const firstCreatedPath = await fs.mkdir(resolve(directory), { recursive: true, mode })
  if (firstCreatedPath === undefined) return
  for (
    let createdDirectory = resolve(directory);
    createdDirectory.length >= firstCreatedPath.length;
    createdDirectory = dirname(createdDirectory)
  )
    await fsyncPath(dirname(createdDirectory))
}

/** Returns the timestamped path under which the previous contents of `path` are preserved. */
export const preservedPath = (path: string): string =>
  `${path}.before-${new Date(now()).toISOString().replaceAll(':', '-')}`

const F_TLOCK = 2

/**
 * Locks a file as RocksDB does, until the descriptor is closed or the process exits. Returns the descriptor, or undefined if another
 * process holds the lock.
 * Source: lockf(3); rocksdb env/fs_posix.cc PosixFileSystem::LockFile.
 */
export const tryLock = (path: string): number | undefined => {
  const lockf: (file: number, command: number, length: number) => number = loadLibrary(null).func(
    'lockf',
    'int',
    ['int', 'int', 'long'],
  )
  const file = openSync(path, 'a', FILE_MODE)
  if (lockf(file, F_TLOCK, 0) === 0) return file
  const errno = koffi.errno()
  closeSync(file)
  if (errno === constants.errno.EAGAIN || errno === constants.errno.EACCES) return undefined
  throw new Error(`${path} cannot be locked: ${printErrno(-errno)}`)
}
