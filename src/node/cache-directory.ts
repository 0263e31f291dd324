/** The cache of downloaded files: see download.ts. One for all projects of a user, and one for all users of the machine. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'

/** Where root saves files, for all users. */
const OF_MACHINE = '/var/cache/monclave'
const ROOT = 0

interface CacheUser {
  readonly xdgCacheHome: string | undefined
  /** Undefined for a daemon without one. */
  readonly home: string | undefined
  readonly isRoot: boolean
}

const thisUser = (): CacheUser => {
  const home = E.tryCatch(homedir, String)
  return {
    xdgCacheHome: process.env['XDG_CACHE_HOME'],
    home: E.isRight(home) ? home.right : undefined,
    isRoot: process.getuid?.() === ROOT,
  }
}

/**
 * Directories that may have a downloaded file. New files are saved in the first one that can be written: `$XDG_CACHE_HOME/monclave`
 * where that variable is set; for root the machine's cache, which every user can read; else the user's own. The last one is
 * that of the package.
 *
 * Source: the XDG base directory specification, which says that a relative path must be ignored.
 */
export const cacheDirectories = (
  name: string,
  { xdgCacheHome = '', home = '', isRoot }: CacheUser = thisUser(),
): readonly string[] => {
  const named = isAbsolute(xdgCacheHome) ? [join(xdgCacheHome, 'monclave')] : []
  const own = isAbsolute(home) ? [join(home, '.cache', 'monclave')] : []
  return [
    ...named,
    ...(isRoot ? [OF_MACHINE, ...own] : [...own, OF_MACHINE]),
    join(import.meta.dirname, '..', '..', '.cache', name),
  ]
}

/** The path of a file in the cache; undefined when it is not there. */
export const cached = (directories: readonly string[], file: string): string | undefined =>
  directories.map((directory) => join(directory, file)).find((path) => existsSync(path))
