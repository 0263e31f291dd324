/**
 * The data directory that a restore replaces. A mount point cannot be renamed, and under cephadm it also holds the files that start the
 * monitor's container. So there, only the monitor's own files are replaced.
 */
import {
  existsSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { COPIED_FILES } from '#daemon/backup/back-up.ts'
import { DIRECTORY_MODE, fsyncPath, makeDirectory, preservedPath } from '#daemon/backup/files.ts'
import { STORE } from '#daemon/store/new-store.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { getOrThrow } from '../errors.ts'
import type { Scope } from '../scope.ts'

const PARENT_MODE = 0o755

/** Resolves symbolic links, even dangling ones, so that the restore replaces the data directory itself and preserves a link to it. */
export const resolveLinks = (path: string): string => {
  if (statSync(path, { throwIfNoEntry: false }) !== undefined) return realpathSync(path)
  const isLink = lstatSync(path, { throwIfNoEntry: false }) !== undefined
  return isLink ? resolveLinks(resolve(realpathSync(dirname(path)), readlinkSync(path))) : resolve(path)
}

/** Does not detect a bind mount from the parent's own file system. */
const isMountPoint = (path: string): boolean =>
  existsSync(path) && statSync(path).dev !== statSync(dirname(path)).dev

/**
 * Creates the working directory on the target's file system, so that renames complete the restore. Removes the files that a killed restore
 * has left there.
 */
export const makeWorkspace = async (scope: Scope, target: string): Promise<string> => {
  const path = `${isMountPoint(target) ? join(target, STORE) : target}.restoring`
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true) rmSync(path)
  await makeDirectory(dirname(path), PARENT_MODE)
  await makeDirectory(path, DIRECTORY_MODE)
  if (!scope.lock(join(path, 'lock'))) throw new Error(`another restore of ${target} is running`)
  for (const name of readdirSync(path)) if (name !== 'lock') rmSync(join(path, name), { recursive: true })
  return scope.temporary(path)
}

interface Replacement {
  /** For the plan. */
  readonly text: string
  /** Moves a prepared data directory in the workspace to the target. */
  readonly apply: (newDirectory: string) => Promise<void>
}

/** The start of the error message that `trySystemCall` returns for EBUSY. */
const EBUSY_PREFIX = '(16)'
const MOUNT_POINT_HINT =
  '. This bind mount cannot be replaced: unmount it, or restore into the directory that it shows.'

const rename = (from: string, to: string): void =>
  getOrThrow(
    trySystemCall(() => renameSync(from, to)),
    (why) => `${from}: ${why}${why.startsWith(EBUSY_PREFIX) ? MOUNT_POINT_HINT : ''}`,
  )

/** The store leaves first and arrives last, so that after an interruption no monitor starts with the keyring of another store. */
const replaceFiles = async (target: string, newDirectory: string, preserved: string): Promise<void> => {
  const names = [STORE, ...COPIED_FILES].filter((name) => existsSync(join(newDirectory, name)))
  await makeDirectory(preserved, DIRECTORY_MODE)
  for (const name of names.filter((one) => existsSync(join(target, one))))
    rename(join(target, name), join(preserved, name))
  await fsyncPath(preserved)
  for (const name of names.toReversed()) {
    await fsyncPath(target)
    rename(join(newDirectory, name), join(target, name))
  }
  await fsyncPath(target)
}

export const planReplacement = (target: string): Replacement => {
  if (isMountPoint(target)) {
    const preserved = preservedPath(join(target, 'data'))
    return {
      text: `${target} is a mount point: its store and keyring are replaced, and kept in ${preserved}`,
      apply: (newDirectory) => replaceFiles(target, newDirectory, preserved),
    }
  }
  const preserved = existsSync(target) ? preservedPath(target) : undefined
  return {
    text:
      preserved === undefined ? `${target} is created` : `${target} is replaced, and kept as ${preserved}`,
    apply: async (newDirectory) => {
      if (preserved !== undefined) rename(target, preserved)
      rename(newDirectory, target)
      await fsyncPath(dirname(target))
    },
  }
}
