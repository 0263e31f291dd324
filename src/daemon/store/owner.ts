/**
 * Keeps a data directory usable by its owner when root writes in it. The monitor's files are private, so a single file that root has
 * created in the store would prevent the next start as the service's user.
 *
 * Differs (safe): Files that root creates in another user's data directory are given to that user. Ceph leaves them to root, readable
 * for all.
 */
import * as E from 'fp-ts/lib/Either.js'
import {
  closeSync,
  constants,
  existsSync,
  lchownSync,
  lstatSync,
  openSync,
  readdirSync,
  realpathSync,
  fstatSync,
  watch,
} from 'node:fs'
import { join } from 'node:path'
import { trySystemCall } from '#io/os/system-error.ts'
import { STORE } from './new-store.ts'

const ROOT = 0
const DIRECTORY_FLAGS = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW

export interface Owner {
  readonly uid: number
  readonly gid: number
}

/** Whether this process may change the owners of files. */
export const isRoot = (): boolean => process.geteuid?.() === ROOT

/**
 * Calls `visit` with a path to the directory that stays valid if the directory is replaced meanwhile. Its owner could otherwise
 * substitute a symbolic link, and be given the files to which that leads.
 */
const withDirectory = <A>(path: string, visit: (stablePath: string, owner: Owner) => A): A => {
  const file = openSync(path, DIRECTORY_FLAGS)
  try {
    const stablePath = `/proc/self/fd/${file}`
    return visit(existsSync(stablePath) ? stablePath : path, fstatSync(file))
  } finally {
    closeSync(file)
  }
}

/** Returns the entries that could not be changed. Opens no file, as closing the store's LOCK would release the lock. */
const chownEntries = (directory: string, shownPath: string, owner: Owner): readonly string[] =>
  readdirSync(directory).flatMap((name) => {
    const [path, shown] = [join(directory, name), join(shownPath, name)]
    const problems = trySystemCall(() => {
      const stats = lstatSync(path)
      if (stats.uid === ROOT) lchownSync(path, owner.uid, owner.gid)
      return stats.isDirectory() ? withDirectory(path, (inner) => chownEntries(inner, shown, owner)) : []
    })
    // RocksDB may have removed the entry meanwhile.
    return E.getOrElse((why: string): readonly string[] => (existsSync(path) ? [`${shown}: ${why}`] : []))(
      problems,
    )
  })

/** The data directory and its store, each of which may be a symbolic link or a mount point. */
const treesOf = (directory: string): readonly string[] => [directory, join(directory, STORE)]

/**
 * Gives root's files in a data directory to the directory's owner. Does nothing unless this process is root, and the directory has a
 * store. Errors: a message about the first file that root still owns.
 */
export const restoreOwner = (directory: string): E.Either<string, void> => {
  if (!isRoot() || !existsSync(join(directory, STORE))) return E.right(undefined)
  const [problem] = treesOf(directory).flatMap((tree) =>
    E.getOrElse((why: string): readonly string[] => [`${tree}: ${why}`])(
      trySystemCall(() =>
        withDirectory(realpathSync(tree), (path, owner) =>
          owner.uid === ROOT ? [] : chownEntries(path, tree, owner),
        ),
      ),
    ),
  )
  return problem === undefined
    ? E.right(undefined)
    : E.left(`unable to give root's files to the owner of the data directory: ${problem}`)
}

/**
 * Runs `work`, which writes in a data directory, and restores the owner afterwards; a failure of that is passed to `warn`. The owner is
 * also restored whenever a file appears, because the process may be killed.
 */
export const keepingOwner = async <A>(
  directory: string,
  warn: (text: string) => void,
  work: () => Promise<A>,
): Promise<A> => {
  if (!isRoot()) return work()
  const onEvent = (event: string): void => {
    if (event === 'rename') restoreOwner(directory)
  }
  // A directory that cannot be watched, or does not exist yet, is only handled at the end.
  const watchers = treesOf(directory).flatMap((tree) =>
    E.getOrElseW(() => [])(
      trySystemCall(() =>
        lstatSync(realpathSync(tree)).uid === ROOT
          ? []
          : [
              watch(tree, onEvent).on('error', (error) =>
                warn(`${tree} is no longer watched: ${error.message}`),
              ),
            ],
      ),
    ),
  )
  try {
    return await work()
  } finally {
    for (const watcher of watchers) watcher.close()
    const restored = restoreOwner(directory)
    if (E.isLeft(restored)) warn(restored.left)
  }
}
