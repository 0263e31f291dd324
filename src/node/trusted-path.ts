/** Whether only this user and root can change a file, so that its code may run. tools/package/header.sh has the same rule. */
import * as E from 'fp-ts/lib/Either.js'
import { constants, lstatSync, readlinkSync, realpathSync, statSync, type Stats } from 'node:fs'
import { dirname, resolve } from 'node:path'

const ROOT = 0
/** In a directory with this bit, such as /tmp, only the owner of an entry can replace it. */
const STICKY = 0o1000

/** In a user namespace, root's files have another id: that of the owner of `/`. */
export const isTrustedUser = (uid: number): boolean =>
  uid === ROOT || uid === process.geteuid?.() || uid === statSync('/').uid

/** Where each user has a group of their own, with the same id, the usual umask lets that group write. */
const isOwnGroup = (gid: number): boolean => gid === process.getegid?.() && gid === process.geteuid?.()

const isOpen = (stats: Stats): boolean =>
  !(stats.isDirectory() && (stats.mode & STICKY) !== 0) &&
  ((stats.mode & constants.S_IWOTH) !== 0 ||
    ((stats.mode & constants.S_IWGRP) !== 0 && !isOwnGroup(stats.gid)))

/** Looks at each directory from `/` on, and at the target of each link: whoever can change one can replace the file. */
const firstProblem = (path: string): string | undefined => {
  const parent = dirname(path)
  const above = parent === path ? undefined : firstProblem(parent)
  if (above !== undefined) return above
  const stats = lstatSync(path)
  if (!isTrustedUser(stats.uid)) return `${path} belongs to user ${stats.uid}`
  if (stats.isSymbolicLink()) return firstProblem(resolve(realpathSync(parent), readlinkSync(path)))
  return isOpen(stats) ? `other users can write to ${path}` : undefined
}

/** Why another user could change `path`, or why it cannot be examined; undefined when none can. */
export const whyUntrusted = (path: string): string | undefined =>
  // Windows has no such owners and modes.
  process.geteuid === undefined ? undefined : E.toUnion(E.tryCatch(() => firstProblem(resolve(path)), String))
