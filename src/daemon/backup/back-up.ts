/**
 * Creates backups of a monitor's data directory while the monitor runs. A backup is a whole data directory: `ceph-mon` starts from a copy
 * of it. The store is copied as a RocksDB checkpoint, in libuv's thread pool.
 *
 *   a-2026-12-21T22-17-26.123Z/   store.db, keyring, kv_backend, …
 *     backup.json                 the monitor, the cluster, and the sizes and checksums of the files
 *
 * A backup has a temporary name until it is complete and fsynced. So an interrupted backup is never mistaken for a valid backup, and
 * the next attempt removes it.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { promises as fs, type StatsFs } from 'node:fs'
import { dirname, join } from 'node:path'
import { printKeyring } from '#ceph/auth/keyring.ts'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import type { BackupRequest, BackupOutcome, RetentionRules } from '#monitor/operator/backup/state.ts'
import type { MonitorSetup } from '../setup.ts'
import { whyNoRoomForCopy } from '../space/copy.ts'
import { openKv } from '../store/open-kv.ts'
import { DIRECTORY_MODE, FILE_MODE, makeDirectory, fsyncPath, syncTree } from './files.ts'
import { backupName, backupsToKeep } from './keep.ts'
import { type DescribedBackup, listBackupFiles, MANIFEST, type Manifest, sha256Of } from './manifest.ts'
import {
  isRemovable,
  listOwnBackups,
  listUnfinished,
  removeBackup,
  removeTree,
  UNFINISHED_SUFFIX,
} from './remove.ts'

const KEYRING = 'keyring'
/** The files to copy from the data directory besides the store. Not every Ceph release creates all of these files. */
export const COPIED_FILES = [
  KEYRING,
  'kv_backend',
  'min_mon_release',
  'ceph_version_when_created',
  'created_at',
]

type Setup = Pick<MonitorSetup, 'options' | 'kv' | 'monmap' | 'keyring'>

const EMPTY_OUTCOME: BackupOutcome = {
  made: undefined,
  newestMs: undefined,
  kept: 0,
  removed: 0,
  failure: undefined,
}

/** Creates a backup if one is due (`request.make`), and prunes old backups (`request.keep`). Never rejects: see the outcome's `failure`. */
export const backUp = async (setup: Setup, request: BackupRequest, now: number): Promise<BackupOutcome> => {
  const { directory, make, keep, ranks = '' } = request
  const failedWith =
    (known: BackupOutcome) =>
    (why: string): BackupOutcome => ({ ...known, failure: `${directory}: ${why}` })
  const existingBackups = await tryDiskIo(async () => {
    if (make !== undefined) await makeDirectory(directory, DIRECTORY_MODE)
    return ownBackups(setup, directory)
  })()
  if (E.isLeft(existingBackups)) return failedWith(EMPTY_OUTCOME)(existingBackups.left)
  const newest = existingBackups.right.find(({ madeMs }) => madeMs <= now)
  const newestMs = newest?.madeMs
  const hasOtherRanks = (newest?.manifest.ranks ?? '') !== ranks
  let outcome: BackupOutcome = { ...EMPTY_OUTCOME, newestMs }
  if (make !== undefined && (newestMs === undefined || newestMs <= make.unlessSinceMs || hasOtherRanks)) {
    const newBackup = await makeBackup(setup, request, now)()
    if (E.isLeft(newBackup)) return failedWith(outcome)(newBackup.left)
    outcome = { ...outcome, made: newBackup.right, newestMs: now }
  }
  if (keep === undefined) return outcome
  const pruneResult = await tryDiskIo(() => removeOldBackups(setup, directory, keep))()
  return E.isLeft(pruneResult) ? failedWith(outcome)(pruneResult.left) : { ...outcome, ...pruneResult.right }
}

const ownBackups = ({ options, monmap }: Setup, directory: string): Promise<readonly DescribedBackup[]> =>
  listOwnBackups(directory, options.identity.id, monmap.fsid)

const tryDiskIo = <A>(run: () => Promise<A>): TE.TaskEither<string, A> =>
  TE.tryCatch(run, describeSystemError)

const makeBackup = (
  setup: Setup,
  { directory, availMin, ranks = '' }: BackupRequest,
  now: number,
): TE.TaskEither<string, CreatedBackup> => {
  const monitor = setup.options.identity.id
  const path = join(directory, backupName(monitor, now))
  const stagingPath = `${path}${UNFINISHED_SUFFIX}`
  return pipe(
    tryDiskIo(() => removeUnfinished(monitor, directory)),
    TE.flatMap(() => tryDiskIo(() => fs.statfs(directory))),
    TE.flatMapEither(checkFreeSpace(availMin)),
    TE.flatMap(() => tryDiskIo(() => fs.mkdir(stagingPath, { mode: DIRECTORY_MODE }))),
    TE.flatMap(() => checkRoomForStore(setup, stagingPath)),
    TE.flatMap(() => TE.mapLeft(describeStoreError)(setup.kv.checkpoint(join(stagingPath, 'store.db')))),
    TE.flatMap(() => checkOpens(join(stagingPath, 'store.db'))),
    TE.flatMap(() => tryDiskIo(() => finalizeBackup(setup, stagingPath, path, now, ranks))),
    TE.orElse((why) =>
      pipe(
        tryDiskIo(() => removeTree(stagingPath)),
        TE.flatMap(() => TE.left(why)),
      ),
    ),
  )
}

const checkRoomForStore = (setup: Setup, stagingPath: string): TE.TaskEither<string, void> =>
  pipe(
    tryDiskIo(async () => {
      const backups = await ownBackups(setup, dirname(stagingPath))
      const sizes = backups.flatMap(({ manifest }) => Object.values(manifest.files))
      const backupBytes = sizes.reduce((sum, bytes) => sum + bytes, 0)
      return whyNoRoomForCopy(setup.options.string('mon_data'), setup.kv, stagingPath, backupBytes)
    }),
    TE.flatMapEither((why) => (why === undefined ? E.right(undefined) : E.left(why))),
  )

/** Verifies that RocksDB can open the checkpoint, so that one with a missing MANIFEST or SST file never displaces a good backup. */
const checkOpens = (store: string): TE.TaskEither<string, void> =>
  pipe(
    openKv(store, { create: false, readOnly: true }),
    TE.flatMap((kv) => kv.close),
    TE.mapLeft(describeStoreError),
  )

type CreatedBackup = NonNullable<BackupOutcome['made']>

const removeUnfinished = async (monitor: string, directory: string): Promise<void> => {
  for (const path of await listUnfinished(directory, monitor)) await removeTree(path)
}

const checkFreeSpace =
  (availMin: number) =>
  ({ blocks, bavail }: StatsFs): E.Either<string, void> => {
    const percent = Math.floor((bavail / Math.max(blocks, 1)) * 100)
    const remedy = 'free some space or remove old backups'
    return percent > availMin
      ? E.right(undefined)
      : E.left(`only ${percent} % of the disk is free, and mon_backup_min_avail is ${availMin}: ${remedy}`)
  }

/** Adds the other files of the data directory and the manifest, and renames the backup to its final name. */
const finalizeBackup = async (
  setup: Setup,
  stagingPath: string,
  path: string,
  now: number,
  ranks: string,
): Promise<CreatedBackup> => {
  await copyFiles(setup, stagingPath)
  const files: Manifest['files'] = {}
  const sha256: Manifest['sha256'] = {}
  for (const name of await listBackupFiles(stagingPath)) {
    files[name] = (await fs.stat(join(stagingPath, name))).size
    if (!name.endsWith('.sst')) sha256[name] = await sha256Of(join(stagingPath, name))
  }
  const [newest] = await ownBackups(setup, dirname(path))
  const manifest: Manifest = {
    monitor: setup.options.identity.id,
    fsid: setup.monmap.fsid,
    made: new Date(now).toISOString(),
    sequence: (newest?.manifest.sequence ?? 0) + 1,
    ranks,
    files,
    sha256,
  }
  await writePrivateFile(join(stagingPath, MANIFEST), `${JSON.stringify(manifest, undefined, 2)}\n`)
  // Fsync every file: RocksDB before 9.4 may link a write-ahead log without an fsync (github.com/facebook/rocksdb/pull/12731).
  await syncTree(stagingPath)
  await fs.rename(stagingPath, path)
  await fsyncPath(dirname(path))
  return { path, bytes: Object.values(files).reduce((sum, bytes) => sum + bytes, 0) }
}

const copyFiles = async ({ options, keyring }: Setup, target: string): Promise<void> => {
  const source = options.string('mon_data')
  const names = new Set(await fs.readdir(source))
  for (const name of COPIED_FILES)
    if (names.has(name)) await writePrivateFile(join(target, name), await fs.readFile(join(source, name)))
  // Include the keyring even if it is kept outside the data directory, so that the backup is self-contained.
  if (keyring.size > 0 && !names.has(KEYRING))
    await writePrivateFile(join(target, KEYRING), printKeyring(keyring))
}

const writePrivateFile = (path: string, text: string | Buffer): Promise<void> =>
  fs.writeFile(path, text, { mode: FILE_MODE, flush: true })

/**
 * Removes the backups that the retention rules do not keep. Removes the oldest first, so that an interruption leaves the newest backups.
 */
const removeOldBackups = async (
  setup: Setup,
  directory: string,
  rules: RetentionRules,
): Promise<Pick<BackupOutcome, 'kept' | 'removed'>> => {
  const all = await ownBackups(setup, directory)
  const kept = backupsToKeep(all, rules)
  let removed = 0
  for (const backup of all.toReversed()) {
    const path = join(directory, backup.name)
    if (kept.includes(backup) || !(await isRemovable(path, backup.manifest))) continue
    await removeBackup(path)
    removed++
  }
  return { kept: all.length - removed, removed }
}
