/**
 * Atomic replacement of a file: a reader sees the old content or the whole new one. A symbolic link is followed, and root leaves an existing
 * file to its owner. Both functions throw system errors, and then leave no temporary file.
 */
import { randomInt } from 'node:crypto'
import * as fs from 'node:fs'
import { unlessMissing } from './system-error.ts'

interface ReplaceOptions {
  /** By default, an existing file keeps its mode. */
  readonly mode?: number | undefined
  /** Whether to fsync the new content before the rename. */
  readonly flush?: boolean
}

const temporaryOf = (path: string): string => `${path}.${randomInt(2 ** 32)}`

/** Only root may give a file to another user, and others only to their own groups. */
const mayChown = ({ uid, gid }: fs.Stats): boolean =>
  process.geteuid?.() === 0 || (process.geteuid?.() === uid && process.getgroups?.().includes(gid) === true)

export const replaceFileSync = (
  path: string,
  content: string | Uint8Array,
  options: ReplaceOptions = {},
): void => {
  const old = fs.statSync(path, { throwIfNoEntry: false })
  const target = old === undefined ? path : fs.realpathSync(path)
  const { mode = old?.mode, flush = false } = options
  const temporary = temporaryOf(target)
  try {
    fs.writeFileSync(temporary, content, { flag: 'wx', mode, flush })
    if (old !== undefined && mayChown(old)) fs.chownSync(temporary, old.uid, old.gid)
    if (mode !== undefined) fs.chmodSync(temporary, mode)
    fs.renameSync(temporary, target)
  } catch (error) {
    fs.rmSync(temporary, { force: true })
    throw error
  }
}

/** For a running monitor, which must not wait for a disk. */
export const replaceFile = async (
  path: string,
  content: string | Uint8Array,
  options: ReplaceOptions = {},
): Promise<void> => {
  const { stat, realpath, writeFile, chown, chmod, rename, rm } = fs.promises
  const old = await unlessMissing(stat(path))
  const target = old === undefined ? path : await realpath(path)
  const { mode = old?.mode, flush = false } = options
  const temporary = temporaryOf(target)
  try {
    await writeFile(temporary, content, { flag: 'wx', mode, flush })
    if (old !== undefined && mayChown(old)) await chown(temporary, old.uid, old.gid)
    if (mode !== undefined) await chmod(temporary, mode)
    await rename(temporary, target)
  } catch (error) {
    await rm(temporary, { force: true })
    throw error
  }
}
