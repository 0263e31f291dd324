/**
 * Switches to the user and group of the options `setuser` and `setgroup`, so that a daemon started as root does not stay
 * root.
 *
 * Differs (refuses): When this monitor changes its group at the start, it also drops its supplementary groups; Ceph keeps them.
 * Source: ceph src/global/global_init.cc global_init.
 */
import * as E from 'fp-ts/lib/Either.js'
import { execFileSync } from 'node:child_process'
import { statSync } from 'node:fs'
import type { Options } from '#ceph/config/options.ts'
import { describeSystemError } from './system-error.ts'

interface Account {
  /** 0 means that the id is not changed. */
  readonly uid: number
  readonly gid: number
  readonly home?: string
}

/** Switches from root to the user and group in the options. Returns warnings for the user. Errors: a message for the user. */
export const dropPrivileges = (options: Options): E.Either<string, readonly string[]> => {
  const [user, group] = [options.string('setuser'), options.string('setgroup')]
  if (process.getuid?.() !== 0) {
    const ignored = [user === '' ? '' : `--setuser ${user}`, group === '' ? '' : `--setgroup ${group}`]
    return E.right(
      ignored.filter((name) => name !== '').map((name) => `ignoring ${name} since I am not root`),
    )
  }
  const account = E.flatMap(lookUpAccount(user), (found) => withGroup(found, group))
  if (E.isLeft(account)) return account
  const matchPath = options.string('setuser_match_path')
  const owner = matchPath === '' ? E.right(account.right) : ownerOf(matchPath)
  if (E.isLeft(owner)) return owner
  const [{ uid, gid }, requested] = [owner.right, account.right]
  if ((requested.uid !== 0 && requested.uid !== uid) || (requested.gid !== 0 && requested.gid !== gid))
    return E.right([
      `WARNING: will not setuid/gid: ${matchPath} owned by ${uid}:${gid} and not requested ${requested.uid}:${requested.gid}`,
    ])
  return switchTo(requested)
}

const lookUpAccount = (user: string): E.Either<string, Account> => {
  if (user === '') return E.right({ uid: 0, gid: 0 })
  const [, , uid, gid, , home] = lookUpEntry('passwd', user) ?? []
  // A numeric user id need not have an account.
  if (/^[1-9]\d*$/.test(user))
    return E.right({ uid: Number(user), gid: 0, ...(home === undefined ? {} : { home }) })
  return uid === undefined
    ? E.left(`unable to look up user '${user}'`)
    : E.right({ uid: Number(uid), gid: Number(gid), ...(home === undefined ? {} : { home }) })
}

const withGroup = (account: Account, group: string): E.Either<string, Account> => {
  if (group === '') return E.right(account)
  const gid = /^[1-9]\d*$/.test(group) ? group : lookUpEntry('group', group)?.[2]
  return gid === undefined
    ? E.left(`unable to look up group '${group}'`)
    : E.right({ ...account, gid: Number(gid) })
}

// Looks up a user or group with `getent`, because Node.js has no getpwnam.
const lookUpEntry = (database: 'passwd' | 'group', key: string): readonly string[] | undefined => {
  try {
    return execFileSync('getent', [database, key], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })
      .trim()
      .split(':')
  } catch {
    return undefined
  }
}

const ownerOf = (path: string): E.Either<string, Account> =>
  E.tryCatch(
    () => statSync(path),
    (error) => `unable to stat setuser_match_path ${path}: ${describeSystemError(error)}`,
  )

const switchTo = ({ uid, gid, home }: Account): E.Either<string, readonly string[]> =>
  E.tryCatch(
    () => {
      if (gid !== 0) {
        process.setgroups?.([gid])
        process.setgid?.(gid)
      }
      if (uid !== 0) process.setuid?.(uid)
      if (home !== undefined) process.env['HOME'] = home
      return []
    },
    (error) => `unable to setuid ${uid}, setgid ${gid}: ${describeSystemError(error)}`,
  )
