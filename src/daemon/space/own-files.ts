/** Lists the backups, traces, recordings and crash reports that this monitor has written. Files of other origin are never listed. */
import * as E from 'fp-ts/lib/Either.js'
import * as J from 'fp-ts/lib/Json.js'
import * as t from 'io-ts'
import { promises as fs } from 'node:fs'
import { join } from 'node:path'
import { parseNumberedFile } from '#base/numbered-file.ts'
import type { Options } from '#ceph/config/options.ts'
import { TRACE_SUFFIX } from '#consensus/trace/effect.ts'
import { unlessMissing } from '#io/os/system-error.ts'
import type { OwnFileKind } from '#service/health/disk.ts'
import { listBackupFiles } from '../backup/manifest.ts'
import { listRemovable, listUnfinished, removeBackup, removeTree } from '../backup/remove.ts'
import { RECORDING_SUFFIX } from '../replay/file.ts'
import { traceDirectory } from '../trace/rotating-trace.ts'
import { BLOCK_BYTES } from './measure.ts'
import type { Inode, OwnFile } from './plan.ts'

export interface RemovableFile extends OwnFile {
  readonly path: string
  readonly remove: () => Promise<void>
}

export interface Owner {
  readonly options: Options
  readonly fsid: string
  readonly isBackingUp: () => boolean
}

interface Place {
  readonly directory: string
  readonly list: () => Promise<readonly RemovableFile[]>
}

interface Entry {
  readonly path: string
  /** The time of the last modification, if absent. */
  readonly madeMs?: number
}

const inodesOf = async (paths: readonly string[]): Promise<readonly Inode[]> => {
  const inodes: Inode[] = []
  for (const path of paths) {
    const { ino, nlink, blocks } = await fs.lstat(path, { bigint: true })
    inodes.push({ number: ino, links: Number(nlink), bytes: Number(blocks) * BLOCK_BYTES })
  }
  return inodes
}

/** Pre: `entries` are sorted newest first. Their times are made to agree with that order, because the clock may have been set back. */
const describe = async (
  kind: OwnFileKind,
  entries: readonly Entry[],
  remove: (path: string) => Promise<void>,
): Promise<readonly RemovableFile[]> => {
  const files: RemovableFile[] = []
  const add = async ({ path, madeMs }: Entry): Promise<void> => {
    const stats = await fs.lstat(path)
    const names = stats.isDirectory() ? await listBackupFiles(path) : ['']
    const inodes = await inodesOf(names.map((name) => join(path, name)))
    files.push({
      kind,
      path,
      madeMs: Math.min(madeMs ?? stats.mtimeMs, (files.at(-1)?.madeMs ?? Infinity) - 1),
      isNewest: files.length === 0,
      inodes,
      remove: () => remove(path),
    })
  }
  for (const entry of entries) await unlessMissing(add(entry))
  return files
}

const listBackups = async (directory: string, owner: Owner): Promise<readonly RemovableFile[]> => {
  const monitor = owner.options.identity.id
  const complete = await describe('backup', await listRemovable(directory, monitor, owner.fsid), removeBackup)
  const paths = await listUnfinished(directory, monitor)
  const entries = owner.isBackingUp() ? [] : paths.map((path) => ({ path, madeMs: 0 }))
  const unfinished = await describe('backup', entries, removeTree)
  return [...complete, ...unfinished.map((file) => ({ ...file, isNewest: false }))]
}

const listNumbered = async (kind: OwnFileKind, directory: string, monitor: string, suffix: string) => {
  const names = (await fs.readdir(directory)).filter(
    (file) => parseNumberedFile(file, suffix)?.name === monitor,
  )
  const paths = names.map((name) => join(directory, name)).sort()
  return describe(
    kind,
    paths.toReversed().map((path) => ({ path })),
    removeTree,
  )
}

const CrashMeta = t.type({ entity_name: t.string, monclave_version: t.string })

/** All daemons of a machine share the directory. `ceph-crash` moves the reports that it has posted to `posted/`. */
const listCrashReports = async (directory: string, monitor: string): Promise<readonly RemovableFile[]> => {
  const reports: { name: string; path: string }[] = []
  for (const parent of [directory, join(directory, 'posted')])
    for (const name of (await unlessMissing(fs.readdir(parent))) ?? []) {
      // What cannot be read is not a report of this monitor.
      const text = await fs.readFile(join(parent, name, 'meta'), 'utf8').catch(() => '')
      const meta = E.toUnion(J.parse(text))
      if (CrashMeta.is(meta) && meta.entity_name === `mon.${monitor}`)
        reports.push({ name, path: join(parent, name) })
    }
  // A name begins with the time of the crash.
  return describe(
    'crash report',
    reports.sort((a, b) => (a.name < b.name ? 1 : -1)),
    removeTree,
  )
}

/** Returns the directories in which the monitor keeps such files. */
export const placesOf = (owner: Owner): readonly Place[] => {
  const { options } = owner
  const monitor = options.identity.id
  const place = (directory: string, list: (directory: string) => ReturnType<Place['list']>): Place => ({
    directory,
    list: () => list(directory),
  })
  return [
    place(options.string('mon_backup_path'), (path) => listBackups(path, owner)),
    place(traceDirectory(options), (path) => listNumbered('trace file', path, monitor, TRACE_SUFFIX)),
    place(options.string('monclave_recorder'), (path) =>
      listNumbered('recording file', path, monitor, RECORDING_SUFFIX),
    ),
    place(options.string('crash_dir'), (path) => listCrashReports(path, monitor)),
  ].filter(({ directory }) => directory !== '')
}
