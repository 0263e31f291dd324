/** The directory of a temporary cluster. */
import * as E from 'fp-ts/lib/Either.js'
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { trySystemCall } from '../node/os/system-error.ts'
import { SPECIAL_CHARACTERS } from './cluster-location.ts'
import { socketPathBytesMax } from './local-cluster.ts'
import { deleteOnExit } from './watchdog.ts'

export interface TemporaryDirectory {
  readonly path: string
  readonly remove: () => void
  /** After a failed start, deletes all but the logs, to which the error refers. */
  readonly keepLogs: () => void
}

const LONGEST_SOCKET = 'ceph-osd.99.asok'
const REMOVE = { recursive: true, force: true, maxRetries: 10 }

/**
 * Creates a directory in TMPDIR. If sockets or ceph.conf cannot have its path, as in the sandbox of a build system, the cluster uses a
 * link to it in a directory with a short path. Errors: a message for the user.
 */
export const createTemporaryDirectory = (): E.Either<string, TemporaryDirectory> => {
  const created = trySystemCall(() => mkdtempSync(resolve(tmpdir(), 'monclave-')))
  if (E.isLeft(created)) return E.left(`cannot create a directory in ${tmpdir()} (TMPDIR): ${created.left}`)
  const target = created.right
  const isUsable =
    Buffer.byteLength(join(target, LONGEST_SOCKET)) <= socketPathBytesMax(process.platform) &&
    !SPECIAL_CHARACTERS.test(target)
  const link = (isUsable ? [] : ['/tmp', '/var/tmp', '/dev/shm'])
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
    if (others.length === names.length) remove()
    else end(others.map((name) => join(target, name)))
  }
  return E.right({ path: link ?? target, remove, keepLogs })
}
