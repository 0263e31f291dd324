/** Atomic replacement of a small file. */
import { chmodSync, chownSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'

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
