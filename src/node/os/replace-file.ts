/** Atomic replacement of a small file. */
import * as E from 'fp-ts/lib/Either.js'
import {
  chmodSync,
  chownSync,
  promises as fs,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'

interface ReplaceOptions {
  /** By default, an existing file keeps its mode. */
  readonly mode?: number
  /** Whether to fsync the new contents before the rename. */
  readonly flush?: boolean
}

/**
 * Writes `PATH.new` and renames it to `path`, so that a reader never sees a partial file. A symbolic link is followed. An existing file
 * keeps its owner if this process runs as root. Throws system errors.
 */
export const replaceFileSync = (path: string, text: string, options: ReplaceOptions = {}): void => {
  const existing = statSync(path, { throwIfNoEntry: false })
  const target = existing === undefined ? path : realpathSync(path)
  const temporaryPath = `${target}.new`
  // A file that an interrupted call has left would keep its own mode.
  rmSync(temporaryPath, { force: true })
  const mode = options.mode ?? existing?.mode
  writeFileSync(temporaryPath, text, { ...options, mode, flag: 'wx' })
  if (existing !== undefined && process.geteuid?.() === 0)
    chownSync(temporaryPath, existing.uid, existing.gid)
  // Restores the permissions that the umask has removed.
  if (mode !== undefined) chmodSync(temporaryPath, mode)
  renameSync(temporaryPath, target)
}

const unlessMissing = (error: unknown): undefined | Promise<never> =>
  error instanceof Error && 'code' in error && error.code === 'ENOENT'
    ? undefined
    : Promise.reject(E.toError(error))

/** Like `replaceFileSync`, for a running monitor, which must not wait for a disk. Rejects with system errors. */
export const replaceFile = async (
  path: string,
  text: string,
  options: ReplaceOptions = {},
): Promise<void> => {
  const existing = await fs.stat(path).catch(unlessMissing)
  const target = existing === undefined ? path : await fs.realpath(path)
  const temporaryPath = `${target}.new`
  await fs.rm(temporaryPath, { force: true })
  const mode = options.mode ?? existing?.mode
  await fs.writeFile(temporaryPath, text, { ...options, mode, flag: 'wx' })
  if (existing !== undefined && process.geteuid?.() === 0)
    await fs.chown(temporaryPath, existing.uid, existing.gid)
  if (mode !== undefined) await fs.chmod(temporaryPath, mode)
  await fs.rename(temporaryPath, target)
}
