/** The file `backup.json`, which marks a directory as a backup, and identifies its monitor and cluster. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { createHash } from 'node:crypto'
import { promises as fs } from 'node:fs'
import { join, relative } from 'node:path'
import { type Backup, backupsOf } from './keep.ts'

export const MANIFEST = 'backup.json'

const Manifest = t.intersection([
  t.type({
    monitor: t.string,
    fsid: t.string,
    /** The creation time, in ISO 8601 format. */
    made: t.string,
    /** Path within the backup → size in bytes. */
    files: t.record(t.string, t.number),
  }),
  // Older backups lack the following fields.
  t.partial({
    /** A number that increases with each backup of the monitor in the directory, even if the clock was set back. */
    sequence: t.number,
    /** The number of MDS ranks of each file system, such as `home=2`, from the BackupRequest. */
    ranks: t.string,
    /** Path within the backup → checksum, for all files except RocksDB's SST files, which have checksums of their own. */
    sha256: t.record(t.string, t.string),
  }),
])
export type Manifest = t.TypeOf<typeof Manifest>

/** Reads and validates a backup's manifest. On failure, returns a message for the user. */
export const readManifest = async (backup: string): Promise<E.Either<string, Manifest>> => {
  const file = join(backup, MANIFEST)
  try {
    const json: unknown = JSON.parse(await fs.readFile(file, 'utf8'))
    return Manifest.is(json) && !Number.isNaN(Date.parse(json.made))
      ? E.right(json)
      : E.left(`${file} does not describe a backup`)
  } catch (error) {
    return E.left(`${file} cannot be read: ${E.toError(error).message}`)
  }
}

export const sha256Of = async (file: string): Promise<string> =>
  createHash('sha256')
    .update(await fs.readFile(file))
    .digest('hex')

/** Returns the relative paths of all entries in a backup, except directories. */
export const listBackupFiles = async (backup: string): Promise<readonly string[]> =>
  (await fs.readdir(backup, { recursive: true, withFileTypes: true }))
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(backup, join(parentPath, name)))
    .sort()

export interface DescribedBackup extends Backup {
  readonly manifest: Manifest
}

/**
 * Lists the backups of monitors with this name, newest first, and the entries that are named like backups but have no readable manifest.
 */
export const listBackups = async (directory: string, monitor: string) => {
  const described: DescribedBackup[] = []
  const unreadable: (Backup & { readonly why: string })[] = []
  for (const backup of backupsOf(monitor, await fs.readdir(directory))) {
    const manifest = await readManifest(join(directory, backup.name))
    if (E.isLeft(manifest)) unreadable.push({ ...backup, why: manifest.left })
    else if (manifest.right.monitor === monitor) described.push({ ...backup, manifest: manifest.right })
  }
  described.sort((a, b) => (b.manifest.sequence ?? 0) - (a.manifest.sequence ?? 0))
  return { described, unreadable }
}
