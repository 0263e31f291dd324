/** Finds and removes a monitor's own backups. The retention rules and a lack of space may remove the same backup at the same time. */
import { promises as fs } from 'node:fs'
import { join } from 'node:path'
import { unlessMissing } from '#io/os/system-error.ts'
import { backupsOf } from './keep.ts'
import { type DescribedBackup, listBackupFiles, listBackups, MANIFEST, type Manifest } from './manifest.ts'

export const UNFINISHED_SUFFIX = '.unfinished'

/** Lists a monitor's backups, newest first. Filters by fsid, because a monitor of another cluster may use the same name and directory. */
export const listOwnBackups = async (
  directory: string,
  monitor: string,
  fsid: string,
): Promise<readonly DescribedBackup[]> =>
  (await listBackups(directory, monitor)).described.filter(({ manifest }) => manifest.fsid === fsid)

/**
 * Whether the directory contains only the files in its manifest. False for a symbolic link, and for a backup with extra files, as when a
 * monitor has run in it.
 */
export const isRemovable = async (path: string, { files }: Manifest): Promise<boolean> =>
  (await unlessMissing(fs.lstat(path)))?.isDirectory() === true &&
  (await unlessMissing(listBackupFiles(path)))?.every((name) => name === MANIFEST || name in files) === true

/** Lists those of a monitor's backups that it may remove, newest first. */
export const listRemovable = async (directory: string, monitor: string, fsid: string) => {
  const removable: { readonly path: string; readonly madeMs: number }[] = []
  for (const { name, madeMs, manifest } of await listOwnBackups(directory, monitor, fsid))
    if (await isRemovable(join(directory, name), manifest))
      removable.push({ path: join(directory, name), madeMs })
  return removable
}

/** Returns the paths of the backups that are being created or removed, or whose creation or removal was interrupted. */
export const listUnfinished = async (directory: string, monitor: string): Promise<readonly string[]> => {
  const names = (await fs.readdir(directory)).filter((name) => name.endsWith(UNFINISHED_SUFFIX))
  const stems = names.map((name) => name.slice(0, -UNFINISHED_SUFFIX.length))
  return backupsOf(monitor, stems).map(({ name }) => join(directory, `${name}${UNFINISHED_SUFFIX}`))
}

export const removeTree = (path: string): Promise<void> => fs.rm(path, { recursive: true, force: true })

/** Deletes a backup. Renames it first, so that a partly deleted backup is not mistaken for a complete one. */
export const removeBackup = async (path: string): Promise<void> => {
  // A full disk may have no room for the longer name. Without its manifest, the rest is no backup either.
  const renamed = await fs.rename(path, `${path}${UNFINISHED_SUFFIX}`).then(
    () => `${path}${UNFINISHED_SUFFIX}`,
    () => fs.rm(join(path, MANIFEST), { force: true }).then(() => path),
  )
  await removeTree(renamed)
}
