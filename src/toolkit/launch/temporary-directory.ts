/** The directory of a temporary cluster. */
import * as E from 'fp-ts/lib/Either.js'
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { trySystemCall } from '#io/os/system-error.ts'
import { SPECIAL_CHARACTERS } from './cluster-location.ts'
import { socketPathBytesMax } from './local-cluster.ts'
import { deleteOnExit } from './process/watchdog.ts'

export interface TemporaryDirectory {
  readonly path: string
  readonly remove: () => void
  /** After a failure, deletes all but the logs. Those of older failures are deleted, beyond KEPT_LOGS_MAX. */
  readonly keepLogs: () => void
}

const LONGEST_SOCKET = 'ceph-osd.99.asok'
const PREFIX = 'monclave-'
const LINK_DIRECTORIES = ['/tmp', '/var/tmp', '/dev/shm']
/** More than one, because the failing tests of a suite may each have a cluster. */
export const KEPT_LOGS_MAX = 3
/** The file that tells kept logs from the directory of a running cluster. */
const KEPT_FILE = 'kept-after-failure'
const REMOVE = { recursive: true, force: true, maxRetries: 10 }

/** Deletes this user's kept logs in `parent`, except for the newest. Errors are ignored: another process may be doing the same. */
const removeOldLogs = (parent: string): void => {
  const names = E.getOrElse((): string[] => [])(trySystemCall(() => readdirSync(parent)))
  const kept = names
    .filter((name) => name.startsWith(PREFIX))
    .flatMap((name) => {
      const path = join(parent, name)
      const found = trySystemCall(() => ({ own: lstatSync(path), file: lstatSync(join(path, KEPT_FILE)) }))
      const isKept =
        E.isRight(found) && found.right.own.isDirectory() && found.right.own.uid === process.getuid?.()
      return isKept ? [{ name, path, keptMs: found.right.file.mtimeMs }] : []
    })
  for (const { name, path } of kept.sort((a, b) => b.keptMs - a.keptMs).slice(KEPT_LOGS_MAX)) {
    for (const link of LINK_DIRECTORIES.map((directory) => join(directory, name)))
      trySystemCall(() => readlinkSync(link) === path && rmSync(link))
    trySystemCall(() => rmSync(path, REMOVE))
  }
}

/**
 * Creates a directory in TMPDIR. If sockets or ceph.conf cannot have its path, as in the sandbox of a build system, the cluster uses a
 * link to it in a directory with a short path. Errors: a message for the user.
 */
export const createTemporaryDirectory = (): E.Either<string, TemporaryDirectory> => {
  const created = trySystemCall(() => mkdtempSync(resolve(tmpdir(), PREFIX)))
  if (E.isLeft(created)) return E.left(`cannot create a directory in ${tmpdir()} (TMPDIR): ${created.left}`)
  const target = created.right
  const isUsable =
    Buffer.byteLength(join(target, LONGEST_SOCKET)) <= socketPathBytesMax(process.platform) &&
    !SPECIAL_CHARACTERS.test(target)
  const link = (isUsable ? [] : LINK_DIRECTORIES)
    .map((directory) => join(directory, basename(target)))
    .find((path) => E.isRight(trySystemCall(() => symlinkSync(target, path))))
  const paths = link === undefined ? [] : [link, target]
  const cancels = paths.map(deleteOnExit)
  const end = (removed: readonly string[]): void => {
    for (const path of removed) rmSync(path, REMOVE)
    for (const cancel of cancels) cancel()
  }
  const remove = (): void => end([...paths, target])
  const keepLogs = (): void => {
    const names = E.getOrElse((): string[] => [])(trySystemCall(() => readdirSync(target)))
    const others = names.filter((name) => !name.endsWith('.log'))
    if (others.length === names.length) {
      remove()
      return
    }
    end(others.map((name) => join(target, name)))
    trySystemCall(() => writeFileSync(join(target, KEPT_FILE), ''))
    removeOldLogs(dirname(target))
  }
  return E.right({ path: link ?? target, remove, keepLogs })
}
