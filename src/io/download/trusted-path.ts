/** Checks that only this user and root can change a file, so that it is safe to execute. tools/package/header.sh applies the same rule. */
import * as E from 'fp-ts/lib/Either.js'
import { constants, lstatSync, readlinkSync, realpathSync, statSync, type Stats } from 'node:fs'
import { dirname, resolve } from 'node:path'

const ROOT_UID = 0
/** The sticky bit: in a directory that has it, such as /tmp, users cannot replace each other's entries. */
const STICKY = 0o1000

/** Trusts root, the current user and the owner of `/`, which is the id that root's files have in a user namespace. */
export const isTrustedUser = (uid: number): boolean =>
  uid === ROOT_UID || uid === process.geteuid?.() || uid === statSync('/').uid

/** Whether `gid` is the user's private group (gid equals uid). On systems with such groups, the usual umask grants them write access. */
const isOwnGroup = (gid: number): boolean => gid === process.getegid?.() && gid === process.geteuid?.()

const isWritableByOthers = (stats: Stats): boolean =>
  !(stats.isDirectory() && (stats.mode & STICKY) !== 0) &&
  ((stats.mode & constants.S_IWOTH) !== 0 ||
    ((stats.mode & constants.S_IWGRP) !== 0 && !isOwnGroup(stats.gid)))

/** Checks each directory from `/` down, and the target of each link: anyone who can change one of them can replace the file. */
const firstProblem = (path: string): string | undefined => {
  const parent = dirname(path)
  const parentProblem = parent === path ? undefined : firstProblem(parent)
  if (parentProblem !== undefined) return parentProblem
  const stats = lstatSync(path)
  if (!isTrustedUser(stats.uid)) return `${path} belongs to user ${stats.uid}`
  if (stats.isSymbolicLink()) return firstProblem(resolve(realpathSync(parent), readlinkSync(path)))
  return isWritableByOthers(stats) ? `other users can write to ${path}` : undefined
}

/** Returns why another user could change `path`, or why the path cannot be examined; undefined if the path is trusted. */
export const whyUntrusted = (path: string): string | undefined =>
  // Windows has no such owners and modes.
  process.geteuid === undefined ? undefined : E.toUnion(E.tryCatch(() => firstProblem(resolve(path)), String))
