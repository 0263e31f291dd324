/** Finds the backup or vault to restore, and checks that it is complete, without changing it. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, promises as fs, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isUsableKey } from '#ceph/auth/crypto-key.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { DIRECTORY_MODE, FILE_MODE } from '#daemon/backup/files.ts'
import { listBackups, MANIFEST, type Manifest, readManifest, sha256Of } from '#daemon/backup/manifest.ts'
import { readKeyring } from '#daemon/conf/keyring-file.ts'
import { keyringPath } from '#daemon/conf/keyring-path.ts'
import { isKeyringRequired } from '#daemon/conf/mon-keyring.ts'
import { STORE } from '#daemon/store/new-store.ts'
import type { Owner } from '#daemon/store/owner.ts'
import { readVerifiedContents, readStoreContents } from '../contents.ts'
import { messageOf, getOrThrow } from '../errors.ts'
import type { OriginStore, CommandContext } from '../preflight.ts'
import { inScope } from '../scope.ts'
import { batchesOf } from '../vault/object.ts'
import { type ReadVaultOptions, readVault } from '../vault/read.ts'

const REBUILD_HINT = 'If no backup exists, monclave rebuild creates a monitor from the OSDs'

export interface Source extends OriginStore {
  readonly madeMs: number
  readonly owner: Owner | undefined
  /** Later stores of the cluster, whose versions and global ids must not be used again. */
  readonly later: readonly StoreView[]
  /** Writes the source as a data directory. */
  readonly copyTo: (directory: string) => Promise<void>
}

/**
 * Returns the directory with this monitor's backups. Unless mon_backup_path is set, they may also be in the data directory, where the
 * image for cephadm and Rook has them written (docs/deploy/replace-ceph-mon). The place with the newest backup is chosen.
 */
export const defaultLocation = async ({ request: { id }, options }: CommandContext): Promise<string> => {
  const configured = options.string('mon_backup_path')
  if (options.levelOf('mon_backup_path') !== 'default') return configured
  const places = [configured, join(options.string('mon_data'), 'backups')]
  const existing = places.filter((place) => existsSync(place))
  const times = await Promise.all(
    existing.map(async (place) => (await listBackups(place, id)).described[0]?.madeMs ?? 0),
  )
  const newest = existing[times.indexOf(Math.max(...times))]
  if (newest === undefined)
    throw new Error(
      `there are no backups in ${places.join(' or ')}: name a backup, a directory with backups, or a vault. ${REBUILD_HINT}`,
    )
  return newest
}

/** Returns `id` if `directory` has backups of that monitor, otherwise the monitor of this cluster with the newest backup there. */
const monitorWithBackups = async (
  directory: string,
  id: string,
  isOfCluster: (manifest: Manifest) => boolean,
): Promise<string> => {
  const { described, unreadable } = await listBackups(directory, id)
  if (unreadable.length > 0 || described.some(({ manifest }) => isOfCluster(manifest))) return id
  const manifests: Manifest[] = []
  for (const name of await fs.readdir(directory)) {
    const manifest = await readManifest(join(directory, name))
    if (E.isRight(manifest) && isOfCluster(manifest.right)) manifests.push(manifest.right)
  }
  return manifests.sort((a, b) => Date.parse(b.made) - Date.parse(a.made))[0]?.monitor ?? id
}

/**
 * Returns `location` if it is a data directory, otherwise this monitor's newest backup under `location`. If it has none, as after Rook has
 * replaced a monitor under a new name, another monitor's backup is taken.
 */
export const findBackup = async (
  { request: { id }, options }: CommandContext,
  location: string,
): Promise<string> => {
  if (existsSync(join(location, STORE))) return location
  if (!location.includes('://') && !existsSync(location))
    throw new Error(`${location} does not exist. ${REBUILD_HINT}`)
  const names = location.includes('://') ? undefined : await fs.readdir(location)
  if (names === undefined || names.some((name) => name.endsWith('.age')))
    throw new Error(`${location} is a vault: specify its private key with --key FILE`)
  const fsid = options.string('fsid')
  const isOfCluster = (manifest: Manifest): boolean => fsid === UUID_ZERO || manifest.fsid === fsid
  const { described, unreadable } = await listBackups(
    location,
    await monitorWithBackups(location, id, isOfCluster),
  )
  const clusterBackups = described.filter(({ manifest }) => isOfCluster(manifest))
  const clusters = [...new Set(clusterBackups.map(({ manifest }) => manifest.fsid))]
  if (clusters.length > 1)
    throw new Error(
      `${location} contains backups of several clusters (${clusters.join(', ')}): set fsid in ceph.conf to choose one`,
    )
  const [newest] = clusterBackups
  const damaged = unreadable.find(({ madeMs }) => madeMs > (newest?.madeMs ?? 0))
  if (damaged !== undefined)
    throw new Error(
      `${damaged.why}${newest === undefined ? '' : `. To restore the previous backup, specify ${join(location, newest.name)}`}`,
    )
  if (newest !== undefined) return join(location, newest.name)
  const cluster = fsid === UUID_ZERO ? '' : ` of cluster ${fsid}`
  throw new Error(
    `${location} has no backup of mon.${id}${cluster}; it contains: ${names.sort().join(' ') || 'nothing'}. ${REBUILD_HINT}`,
  )
}

const checkFiles = async (path: string, { files, sha256 = {} }: Manifest): Promise<void> => {
  for (const [name, bytes] of Object.entries(files)) {
    const file = join(path, name)
    if (statSync(file, { throwIfNoEntry: false })?.size !== bytes)
      throw new Error(`${file} is missing or has the wrong size (expected ${bytes} bytes)`)
    if (name in sha256 && sha256[name] !== (await sha256Of(file)))
      throw new Error(`${file} is damaged: its checksum differs`)
  }
}

/** Checks the keyring that the restored monitor will find. */
const checkKeyring = ({ options }: CommandContext, path: string): void => {
  if (!isKeyringRequired(options)) return
  const backupKeyring = join(path, 'keyring')
  const file = existsSync(backupKeyring) ? backupKeyring : keyringPath(options)
  // A keyring in the old data directory does not count, because the restore renames that directory.
  const isKept = file === backupKeyring || file?.startsWith(join(options.string('mon_data'), '/')) === false
  const keys = file !== undefined && isKept ? readKeyring(file) : undefined
  const remedy = `${backupKeyring} is missing or damaged: put a keyring with the key of mon. at that path`
  if (keys !== undefined && E.isLeft(keys)) throw new Error(`${remedy} (${keys.left})`)
  const auth = keys && entryOf(keys.right, MON_ENTITY)
  if (auth === undefined || !isUsableKey(auth.key)) throw new Error(remedy)
}

const openStore = ({ scope, request, say }: CommandContext, store: string, isStrict: boolean) =>
  scope.open(store, { isStrict }).catch(async (error: unknown) => {
    const kv = await scope.open(store)
    const why = `the write-ahead log is damaged, and the commits after that point are lost: ${messageOf(error)}`
    if (!request.acceptLoss) throw new Error(`${why}. To continue without these commits, add --accept-loss`)
    say(why)
    return kv
  })

/** Opens and verifies a backup, or a copy of a data directory. */
export const openDirectorySource = async (context: CommandContext, givenPath: string): Promise<Source> => {
  const path = await fs.realpath(givenPath)
  const manifest = existsSync(join(path, MANIFEST)) ? getOrThrow(await readManifest(path)) : undefined
  if (manifest !== undefined) await checkFiles(path, manifest)
  checkKeyring(context, path)
  // A checkpoint's write-ahead log may end in the middle of a later commit (github.com/facebook/rocksdb/pull/12671).
  // So a truncated log is tolerated if the manifest's checksums have shown that the files are intact.
  const isStrict = manifest?.sha256 === undefined
  const store = StoreView.over((await openStore(context, join(path, STORE), isStrict)).disk)
  const contents = readVerifiedContents(store, path)
  // Estimate the store's age from its maps, because file times only show when the directory was last copied.
  const lastMapChangeAtMs = Math.max(
    msOfUtime(contents.osdmap.modified),
    msOfUtime(contents.monmap.lastChanged),
  )
  // LOCK is not copied: closing any descriptor of that file would release this process's lock on it.
  const filter = (file: string): boolean => ![MANIFEST, 'LOCK'].includes(basename(file))
  return {
    name: path,
    store,
    contents,
    madeMs: manifest === undefined ? lastMapChangeAtMs : Date.parse(manifest.made),
    owner: statSync(path),
    later: [],
    copyTo: (directory) => fs.cp(path, directory, { recursive: true, dereference: true, filter }),
  }
}

/** A commit copies its transaction in memory, so a large store is written in transactions of about this size. */
const TRANSACTION_BYTES = 16 * 2 ** 20

/** Creates a store. The caller fsyncs its files. */
const writeInBatches = (path: string, ops: readonly Op[]): Promise<void> =>
  inScope(async ({ open }) => {
    const kv = await open(path, { create: true, readOnly: false })
    for (const batch of batchesOf(ops, TRANSACTION_BYTES))
      getOrThrow(await kv.commit(transactionOf(batch), { sync: false })(), describeStoreError)
  })

export const writeDataDirectory = async (
  directory: string,
  store: StoreView,
  keyring: string,
): Promise<void> => {
  await fs.mkdir(directory, { mode: DIRECTORY_MODE })
  await writeInBatches(
    join(directory, STORE),
    [...store.after(undefined)].map((entry) => put(...entry)),
  )
  for (const [name, text] of Object.entries({ keyring, kv_backend: 'rocksdb\n' }))
    await fs.writeFile(join(directory, name), text, { mode: FILE_MODE })
}

/** Reads a vault and decrypts it in memory; only `copyTo` writes its contents to disk. */
export const openVaultSource = async (
  { say }: CommandContext,
  readOptions: ReadVaultOptions,
): Promise<Source> => {
  const { store, osdmaps, mark, later, timelineAmbiguity } = await readVault(readOptions, say)
  if (timelineAmbiguity !== undefined) throw new Error(timelineAmbiguity)
  return {
    name: readOptions.where,
    store,
    osdmaps,
    contents: readStoreContents(store),
    madeMs: mark.atMs,
    owner: undefined,
    later,
    copyTo: (directory) => writeDataDirectory(directory, store, mark.keyring),
  }
}
