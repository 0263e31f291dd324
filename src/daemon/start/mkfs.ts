/**
 * Creates a monitor's data directory: `ceph-mon --mkfs`.
 *
 *   store.db     monitor/magic, monitor/feature_set, monitor/cluster_uuid, mkfs/monmap, mkfs/keyring, mkfs/osdmap
 *   keyring      the key that monitors share (`mon.`); all other keys go into the store and from there to the cluster
 *   kv_backend   "rocksdb"
 *   ceph_version_when_created, created_at   from release 18 on; see `createdByFiles`
 *
 * The store is created under another name and renamed as the last step, so a directory with a store.db is complete. The next
 * --mkfs starts over if it finds the files of an interrupted one.
 *
 * Differs (refuses): When the data directory is not empty, `ceph-mon --mkfs` reports an existing monitor and exits with 0 only if
 * the directory has a complete store; it recreates a directory that an interrupted --mkfs has left, and refuses any other. Ceph exits
 * with 0 for every directory that is not empty, even for its own incomplete ones, which its monitor then cannot read.
 *
 * Source: ceph src/ceph_mon.cc main, src/mon/Monitor.cc Monitor::mkfs, extract_save_mon_key, src/mon/MonitorDBStore.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type * as T from 'fp-ts/lib/Task.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isUsableKey, parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, keyMapOf, type KeyMap } from '#ceph/auth/entity-auth.ts'
import { printKeyring } from '#ceph/auth/keyring.ts'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { ENTITY_TYPE, entityNameKey } from '#ceph/codec/type/entity-name.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import type { ConfFile } from '#ceph/config/conf-file.ts'
import type { Options } from '#ceph/config/options.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { decodeMonMap, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { decodeOsdMap } from '#ceph/map/osd-map/codec.ts'
import { configuredInfoOf, releaseOfCluster } from '#ceph/map/release.ts'
import { erase, put, type Op } from '#ceph/store/transaction.ts'
import { now } from '#io/os/clock.ts'
import { localAddresses } from '#io/os/interfaces.ts'
import { makeDirectoryPrivate } from '#io/os/private-directory.ts'
import { readLimited } from '#io/os/read-file.ts'
import { syncDirectory } from '#io/os/sync-directory.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { buildMonMap, monMapOf, withOwnName } from '../conf/initial-monmap.ts'
import { readKeyring } from '../conf/keyring-file.ts'
import { keyringPath } from '../conf/keyring-path.ts'
import { isKeyringRequired } from '../conf/mon-keyring.ts'
import { identityOps, seedMonMapOps, STORE, writeStore } from '../store/new-store.ts'
import { CREATED_BY_FILES, createdByFiles } from './created-by.ts'
import { withCiphersForKeys } from './mkfs-ciphers.ts'
import { addrsTaken, findNeighbours } from './neighbour.ts'
import { withPublicAddr } from './public-network.ts'

/** Name of the store until it is complete. */
export const UNFINISHED_STORE = 'store.db.mkfs'
/** Every RocksDB directory has this file. */
const CURRENT = 'CURRENT'
const KEYRING = 'keyring'
const KV_BACKEND = 'kv_backend'

/** Why no data directory was created: exit code and message. */
interface MkfsExit {
  readonly code: number
  readonly text: string
}

const exitWith = (text: string, code = 1): E.Either<MkfsExit, never> => E.left({ code, text })

const EXIT_NO_FSID = 10
const DIRECTORY_MODE = 0o700
const FILE_MODE = 0o600
const MON_NAME = { type: ENTITY_TYPE.mon, id: '' }

export const hasStore = (options: Options): boolean => existsSync(join(options.string('mon_data'), STORE))

/**
 * Creates the data directory specified by `mon_data`; non-fatal problems are passed to `warn`.
 *
 * Errors: an exit code and a message. The code is 0 if the data directory already has a complete store.
 */
export const mkfs = (
  options: Options,
  conf: ConfFile,
  osdmapPath: string | undefined,
  warn: (text: string) => void,
): TE.TaskEither<MkfsExit, void> => {
  const directory = options.string('mon_data')
  return pipe(
    TE.fromEither(prepareDirectory(directory, warn)),
    TE.bind('seed', () => seedMonMap(options, conf, warn)),
    TE.bind('osdmap', () => TE.fromEither(seedOsdMap(osdmapPath))),
    TE.bind('keyring', () => TE.fromEither(seedKeyring(options))),
    TE.bind('monmap', ({ seed, keyring }) =>
      TE.fromEither(
        E.mapLeft((text: string): MkfsExit => ({ code: 1, text: `ceph-mon: ${text}` }))(
          withCiphersForKeys(seed, keyring, options, warn),
        ),
      ),
    ),
    TE.tap(({ monmap, osdmap, keyring }) =>
      TE.mapLeft((text: string): MkfsExit => ({ code: 1, text }))(
        writeStore(join(directory, UNFINISHED_STORE), [
          ...identityOps(monmap.fsid),
          ...seedMonMapOps(monmap),
          mkfsKeyOp('osdmap', osdmap),
          mkfsKeyOp('keyring', keyring === undefined ? undefined : Buffer.from(printClusterKeys(keyring))),
        ]),
      ),
    ),
    TE.flatMapEither(({ keyring, monmap }) =>
      finishDirectory(
        directory,
        keyring,
        createdByFiles(configuredInfoOf(releaseOfCluster({ ...monmap, epoch: 0 }, options), options), now()),
      ),
    ),
  )
}

// Returns the operation that sets a key under `mkfs`. Without a value it erases the key, which an earlier attempt may have written.
const mkfsKeyOp = (key: string, value: Buffer | undefined): Op =>
  value === undefined ? erase('mkfs', key) : put('mkfs', key, value)

const prepareDirectory = (directory: string, warn: (text: string) => void): E.Either<MkfsExit, object> => {
  if (!existsSync(directory)) {
    const created = trySystemCall(() => mkdirSync(directory, { mode: DIRECTORY_MODE }))
    return E.isLeft(created) ? exitWith(`mkdir(${directory}) : ${created.left}`) : E.right({})
  }
  const names = trySystemCall(() => readdirSync(directory))
  if (E.isLeft(names)) return exitWith(`error opening '${directory}': ${names.left}`)
  if (names.right.every((name) => name === KV_BACKEND)) return restrictDirectory(directory, warn)
  if (existsSync(join(directory, STORE, CURRENT)))
    return exitWith(`'${directory}' already exists and is not empty: monitor may already exist`, 0)
  if (!isUnfinished(names.right))
    return exitWith(
      `'${directory}' is not empty and does not contain a monitor: empty it and run 'mkfs' again`,
    )
  warn(`an earlier 'mkfs' of '${directory}' was interrupted: starting it again`)
  return restrictDirectory(directory, warn)
}

// Removes other users' access to a pre-existing directory, and to any files that an earlier attempt left in it.
const restrictDirectory = (directory: string, warn: (text: string) => void): E.Either<MkfsExit, object> => {
  const { problem } = makeDirectoryPrivate(directory)
  if (problem !== undefined) warn(`others may read the keys in '${directory}': ${problem}`)
  return E.right({})
}

const MKFS_FILES: readonly string[] = [UNFINISHED_STORE, KEYRING, KV_BACKEND, ...CREATED_BY_FILES]

const isUnfinished = (names: readonly string[]): boolean =>
  names.includes(UNFINISHED_STORE) && names.every((name) => MKFS_FILES.includes(name))

const readInput = (path: string): E.Either<string, Buffer> =>
  E.mapLeft((why: string) => `can't open ${path}: ${why}`)(readLimited(path, 'input'))

const seedMonMap = (
  options: Options,
  conf: ConfFile,
  warn: (text: string) => void,
): TE.TaskEither<MkfsExit, MonMap> => {
  const path = options.string('monmap')
  const map =
    path === ''
      ? TE.flatMap((optionsWithAddr: Options) =>
          TE.fromTask<MonMap, MkfsExit>(generateMonMap(optionsWithAddr, conf, warn)),
        )(
          TE.fromEither(
            E.mapLeft((text: string): MkfsExit => ({ code: 1, text }))(
              withPublicAddr(options, localAddresses()),
            ),
          ),
        )
      : TE.fromEither(importMonMap(path))
  return TE.flatMapEither((seed: MonMap): E.Either<MkfsExit, MonMap> => {
    const fsid = options.string('fsid')
    const withFsid = fsid === UUID_ZERO ? seed : { ...seed, fsid }
    if (withFsid.fsid === UUID_ZERO)
      return exitWith("ceph-mon: generated monmap has no fsid; use '--fsid <uuid>'", EXIT_NO_FSID)
    return E.right(withFsid)
  })(map)
}

const importMonMap = (path: string): E.Either<MkfsExit, MonMap> => {
  const bytes = readInput(path)
  if (E.isLeft(bytes)) return exitWith(`ceph-mon: error reading ${path}: ${bytes.left}`)
  const map = decodeFrom(decodeMonMap, bytes.right)
  return E.isLeft(map)
    ? exitWith(`ceph-mon: error decoding monmap ${path}: ${describeDecodeError(map.left)}`)
    : map
}

// Builds the initial monmap from the configuration. If that monmap is empty, the monitor waits for bootstrap peer hints on its admin
// socket.
const generateMonMap =
  (options: Options, conf: ConfFile, warn: (text: string) => void): T.Task<MonMap> =>
  async () => {
    const time = utimeOfMs(now())
    const built = await buildMonMap(options, conf, time)()
    if (E.isLeft(built)) warn(built.left)
    const takenAddrs = addrsTaken(
      await findNeighbours(options, options.string('fsid'))(),
      options.identity.id,
    )
    const localIps = localAddresses().map(({ ip }) => ip)
    const map = E.isLeft(built)
      ? monMapOf(options, [], time)
      : withOwnName(built.right, options, localIps, takenAddrs)
    if (map.mons.size === 0)
      warn('ceph-mon: warning: no initial monitors; must use admin socket to feed hints')
    return map
  }

const seedOsdMap = (path: string | undefined): E.Either<MkfsExit, Buffer | undefined> => {
  if (path === undefined) return E.right(undefined)
  const bytes = readInput(path)
  if (E.isLeft(bytes)) return exitWith(`ceph-mon: error reading ${path}: ${bytes.left}`)
  const map = decodeFrom(decodeOsdMap, bytes.right)
  return E.isLeft(map)
    ? exitWith(`error decoding provided osdmap: ${describeDecodeError(map.left)}`)
    : E.right(bytes.right)
}

const seedKeyring = (options: Options): E.Either<MkfsExit, KeyMap | undefined> => {
  if (!isKeyringRequired(options)) return E.right(undefined)
  const path = keyringPath(options)
  if (path === undefined) return keyringOfKey(options)
  const keyring = readKeyring(path)
  return E.isLeft(keyring)
    ? exitWithCreateError(`unable to load initial keyring ${keyring.left}`, ERRNO.EIO)
    : keyring
}

const keyringOfKey = (options: Options): E.Either<MkfsExit, KeyMap> => {
  const key = parseCryptoKey(options.string('key'))
  return key !== undefined && isUsableKey(key)
    ? E.right(keyMapOf([{ name: MON_NAME, auth: { key, caps: capsMapOf({ mon: 'allow *' }) } }]))
    : exitWithCreateError(
        `unable to find a keyring on ${options.string('keyring')}: ${printErrno(ERRNO.ENOENT)}`,
        ERRNO.ENOENT,
      )
}

const exitWithCreateError = (text: string, errno: number): E.Either<MkfsExit, never> =>
  exitWith(`${text}\nceph-mon: error creating monfs: ${printErrno(errno)}`)

const MON_ENTITY_KEY = entityNameKey(MON_NAME)

// Formats the keys to import into the cluster: all except the `mon.` key, which stays in the data directory's keyring file.
const printClusterKeys = (keyring: KeyMap): string =>
  printKeyring(new Map([...keyring].filter(([name]) => name !== MON_ENTITY_KEY)))

/** Writes the files beside the store, then gives the store its final name. */
const finishDirectory = (
  directory: string,
  keyring: KeyMap | undefined,
  extraFiles: readonly (readonly [name: string, text: string])[],
): E.Either<MkfsExit, void> => {
  const monKeyEntry = keyring?.get(MON_ENTITY_KEY)
  const done = trySystemCall(() => {
    if (monKeyEntry === undefined) rmSync(join(directory, KEYRING), { force: true })
    else writeDurably(join(directory, KEYRING), printKeyring(new Map([[MON_ENTITY_KEY, monKeyEntry]])))
    for (const [name, text] of [[KV_BACKEND, 'rocksdb\n'] as const, ...extraFiles])
      writeDurably(join(directory, name), text)
    renameSync(join(directory, UNFINISHED_STORE), join(directory, STORE))
    syncDirectory(directory)
  })
  return E.isLeft(done) ? exitWith(`ceph-mon: error creating monfs: ${done.left}`) : E.right(undefined)
}

const writeDurably = (path: string, text: string): void => {
  writeFileSync(path, text, { mode: FILE_MODE, flush: true })
}
