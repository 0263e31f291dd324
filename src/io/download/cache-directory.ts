/**
 * The cache of downloaded files (download.ts) and of compiled code (compiled-script.ts). There is one cache for all projects of a user,
 * and one for all users of the machine. The files are executable code, so files that another user could have changed are not used.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, isAbsolute, join } from 'node:path'
import { inPackage } from '../package-path.ts'
import { whyUntrusted } from './trusted-path.ts'

/** The machine-wide cache, in which root saves files for all users. */
const MACHINE_CACHE = '/var/cache/monclave'
const PACKAGE_CACHE = inPackage('.cache')
const ROOT_UID = 0

interface CacheUser {
  readonly xdgCacheHome: string | undefined
  /** Undefined for a daemon without a home directory. */
  readonly home: string | undefined
  readonly isRoot: boolean
}

const currentUser = (): CacheUser => {
  const home = E.tryCatch(homedir, String)
  return {
    xdgCacheHome: process.env['XDG_CACHE_HOME'],
    home: E.isRight(home) ? home.right : undefined,
    isRoot: process.getuid?.() === ROOT_UID,
  }
}

/**
 * Returns the directories that may contain a downloaded file. New files are saved in the first writable directory:
 * `$XDG_CACHE_HOME/monclave` if that variable is set; for root the machine-wide cache, which every user can read; otherwise the user's own
 * cache. The package's cache comes last.
 *
 * Source: the XDG base directory specification, which says that a relative path must be ignored.
 */
export const cacheDirectories = (
  name: string,
  { xdgCacheHome = '', home = '', isRoot } = currentUser(),
): readonly string[] => {
  const xdgCache = isAbsolute(xdgCacheHome) ? [join(xdgCacheHome, 'monclave')] : []
  const homeCache = isAbsolute(home) ? [join(home, '.cache', 'monclave')] : []
  return [
    ...xdgCache,
    ...(isRoot ? [MACHINE_CACHE, ...homeCache] : [...homeCache, MACHINE_CACHE]),
    join(PACKAGE_CACHE, name),
  ]
}

/** The package's own cache is always trusted, because anyone who can change it can also change the package's programs. */
const isInPackageCache = (path: string): boolean => path.startsWith(`${PACKAGE_CACHE}/`)

const whyCacheFileUntrusted = (path: string): string | undefined =>
  isInPackageCache(path) ? undefined : whyUntrusted(path)

/** Returns the reason why no file may be saved in `directory`, which need not exist yet; undefined if saving is allowed. */
export const whyCacheDirectoryUntrusted = (directory: string): string | undefined => {
  if (isInPackageCache(directory)) return undefined
  const parent = dirname(directory)
  return parent === directory || existsSync(directory)
    ? whyUntrusted(directory)
    : whyCacheDirectoryUntrusted(parent)
}

const copiesOf = (directories: readonly string[], file: string): readonly string[] =>
  directories.map((directory) => join(directory, file)).filter((path) => existsSync(path))

/** Returns the path of a cached file; undefined if the file is missing or another user can change every copy of it. */
export const cachedPath = (directories: readonly string[], file: string): string | undefined =>
  copiesOf(directories, file).find((path) => whyCacheFileUntrusted(path) === undefined)

/** Returns a warning for each copy of a file that `cachedPath` ignores. */
export const ignoredCopies = (directories: readonly string[], file: string): readonly string[] =>
  copiesOf(directories, file).flatMap((path) => {
    const why = whyCacheFileUntrusted(path)
    return why === undefined ? [] : [`${path} is not used: ${why}`]
  })
