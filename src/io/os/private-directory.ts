/**
 * Removes all permissions of group and others from a directory and everything in it. Symbolic links in it are not followed, and only files
 * and directories are changed. Entries that are already private are only checked.
 */
import * as E from 'fp-ts/lib/Either.js'
import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  realpathSync,
  statSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { trySystemCall } from './system-error.ts'

interface RestrictedDirectory {
  /** The directory's permissions before the change. */
  readonly mode: number
  /** The number of files and directories inside the directory that were accessible to others. */
  readonly openCount: number
  /** Why an entry, or the directory itself, is still accessible to others. */
  readonly problem: string | undefined
}

const GROUP_AND_OTHER_BITS = 0o077
const PERMISSION_BITS = 0o7777
// If an entry has become a link or a pipe since the check, opening it neither follows the link nor blocks.
const OPEN_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK

const NOTHING_RESTRICTED: RestrictedDirectory = { mode: 0, openCount: 0, problem: undefined }

export const isOpenToOthers = (mode: number): boolean => (mode & GROUP_AND_OTHER_BITS) !== 0

const [GROUP_SEARCH, OTHER_SEARCH] = [0o010, 0o001]

/**
 * Whether the parents of `directory` let other users reach it. The group of this process does not count: with Ceph's packages it has only the
 * daemons' own user, and /var/lib/ceph has mode 0750.
 */
export const isReachableByOthers = (directory: string): boolean => {
  const isOpen = (path: string): boolean => {
    const { mode, gid } = statSync(path)
    const admits = (mode & OTHER_SEARCH) !== 0 || ((mode & GROUP_SEARCH) !== 0 && gid !== process.getegid?.())
    return admits && (dirname(path) === path || isOpen(dirname(path)))
  }
  return E.getOrElse(() => true)(trySystemCall(() => isOpen(dirname(realpathSync(directory)))))
}

/** Removes all permissions of group and others from an open file or directory. Other file types keep their mode. */
export const makePrivate = (file: number): void => {
  const stats = fstatSync(file)
  if (isOpenToOthers(stats.mode) && (stats.isFile() || stats.isDirectory()))
    fchmodSync(file, stats.mode & PERMISSION_BITS & ~GROUP_AND_OTHER_BITS)
}

/** Makes `directory` private, following it if it is a link, and returns its state before the change. */
export const makeDirectoryPrivate = (directory: string): RestrictedDirectory =>
  E.match(
    (why: string): RestrictedDirectory => ({ ...NOTHING_RESTRICTED, problem: `${directory}: ${why}` }),
    makeEntryPrivate,
  )(trySystemCall(() => realpathSync(directory)))

const makeEntryPrivate = (path: string): RestrictedDirectory => {
  const stats = trySystemCall(() => lstatSync(path))
  // The entry was removed in the meantime.
  if (E.isLeft(stats)) return NOTHING_RESTRICTED
  const isDirectory = stats.right.isDirectory()
  if (!isDirectory && !stats.right.isFile()) return NOTHING_RESTRICTED
  const mode = stats.right.mode & PERMISSION_BITS
  const restricted = isOpenToOthers(mode) ? trySystemCall(() => makePathPrivate(path)) : E.right(undefined)
  // A directory that this user cannot list belongs to another user and is already private, such as lost+found.
  const names = isDirectory ? trySystemCall(() => readdirSync(path)) : E.right([])
  const children = E.isLeft(names) ? [] : names.right.map((name) => makeEntryPrivate(join(path, name)))
  return {
    mode,
    openCount: children.reduce((sum, child) => sum + child.openCount + Number(isOpenToOthers(child.mode)), 0),
    problem: E.isLeft(restricted) ? `${path}: ${restricted.left}` : children.find(hasProblem)?.problem,
  }
}

const hasProblem = ({ problem }: RestrictedDirectory): boolean => problem !== undefined

const makePathPrivate = (path: string): void => {
  const file = openSync(path, OPEN_FLAGS)
  try {
    makePrivate(file)
  } finally {
    closeSync(file)
  }
}
