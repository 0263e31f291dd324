/**
 * Prepares a monitor's startup: opens its store, and finds its monmap, addresses and keyring.
 *
 * Source: ceph src/ceph_mon.cc main, src/mon/Monitor.cc Monitor::preinit, check_features.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeCompatSet, isWriteableBy, printUnsupportedFeatures } from '#ceph/codec/type/compat-set.ts'
import { parseAddr, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { SUPPORTED_COMPAT } from '#ceph/codec/type/mon-compat.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { ConfFile } from '#ceph/config/conf-file.ts'
import type { Options } from '#ceph/config/options.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import { describeStoreError, type StoreError } from '#ceph/store/store-error.ts'
import { StoreView } from '#ceph/store/view.ts'
import { now } from '#io/os/clock.ts'
import { localAddresses } from '#io/os/interfaces.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { loadMonmap } from '#monitor/start.ts'
import { buildMonMap, ownAddrs, ownMonAddrs } from '../conf/initial-monmap.ts'
import { readMonKeyring } from '../conf/mon-keyring.ts'
import type { Logger } from '../log/logger.ts'
import { hostMetadata } from '../metadata.ts'
import type { MonitorSetup } from '../setup.ts'
import { STORE, STORE_MAGIC, storedFsid } from '../store/new-store.ts'
import { openCheckedKv } from '../store/open-checked-kv.ts'
import { problem, type StartProblem } from './check-directory.ts'
import { readCreatedBy } from './created-by.ts'
import { discoverCluster } from './first-start.ts'
import { UNFINISHED_STORE } from './mkfs.ts'
import { detectNewAddrs } from './new-address.ts'
import { withPublicAddr } from './public-network.ts'

/** An open store, and the view of its content. */
export interface OpenStore {
  readonly kv: Kv
  readonly store: StoreView
}

/** Opens the store of the data directory; checks its magic string, and that it needs no unsupported on-disk features. */
export const openStore = (options: Options, logger: Logger): TE.TaskEither<StartProblem, OpenStore> => {
  const directory = options.string('mon_data')
  return pipe(
    openCheckedKv(join(directory, STORE), logger.error),
    TE.mapLeft((error) => openProblem(error, directory)),
    TE.flatMap((kv) => {
      const store = StoreView.over(kv.disk)
      const storeProblem = checkStore(store)
      if (storeProblem === undefined) return TE.right({ kv, store })
      return pipe(
        kv.close,
        TE.match(
          () => storeProblem,
          () => storeProblem,
        ),
        TE.fromTask,
        TE.flatMap(TE.left),
      )
    }),
  )
}

export const openProblem = (error: StoreError, directory: string): StartProblem => ({
  ...problem(
    `error opening mon data directory at '${directory}': ${describeStoreError(error)}${remedyFor(error, directory)}`,
  ),
  isCrash: error._tag === 'StoreFailed',
})

const remedyFor = ({ _tag }: StoreError, directory: string): string => {
  if (_tag !== 'StoreMissing') return ''
  return existsSync(join(directory, UNFINISHED_STORE))
    ? "; its 'mkfs' was interrupted: run it again"
    : ": have you run 'mkfs'?"
}

export const checkStore = (store: StoreView): StartProblem | undefined => {
  const magic = store.get('monitor', 'magic')?.toString() ?? ''
  if (magic === '')
    return problem(
      "unable to read magic from mon data; its 'mkfs' was interrupted: empty the directory and run it again",
    )
  if (magic !== STORE_MAGIC)
    return problem(`mon fs magic '${magic.trimEnd()}' != current '${STORE_MAGIC.trimEnd()}'`)
  const features = store.get('monitor', 'feature_set')
  const onDiskFeatures = features === undefined ? undefined : decodeFrom(decodeCompatSet, features)
  if (
    onDiskFeatures === undefined ||
    E.isLeft(onDiskFeatures) ||
    isWriteableBy(onDiskFeatures.right, SUPPORTED_COMPAT)
  )
    return undefined
  return problem(
    `ERROR: on disk data includes unsupported features: ${printUnsupportedFeatures(onDiskFeatures.right, SUPPORTED_COMPAT)}\n` +
      'error checking features: the store was written by a newer release: (1) Operation not permitted',
  )
}

/** Collects everything that the runtime needs to start the monitor, except the logger. */
export const loadMonitorSetup = (
  { kv, store }: OpenStore,
  options: Options,
  conf: ConfFile,
): TE.TaskEither<StartProblem, Omit<MonitorSetup, 'logger'>> =>
  pipe(
    TE.Do,
    TE.bind('monmap', () => TE.fromEither(E.mapLeft(problem)(loadMonmap(store)))),
    TE.tap(({ monmap }) => TE.fromEither(checkFsid(store, monmap))),
    TE.tap(({ monmap }) => TE.fromEither(checkMembership(monmap, store, options))),
    TE.bind('listed', ({ monmap }) => addrsOf(monmap, options, conf)),
    TE.bind('known', ({ monmap, listed }) =>
      TE.mapLeft(problem)(discoverCluster(monmap, listed, store, options, conf)),
    ),
    TE.bind('keyring', () =>
      TE.fromEither(E.mapLeft((text: string) => problem(text))(readMonKeyring(options))),
    ),
    TE.bind('moved', ({ known: { monmap, hosts }, listed }) =>
      store.u64('monitor', 'joined') !== 0n && monmap.mons.has(options.identity.id)
        ? TE.fromTask(() => detectNewAddrs(listed, hosts, options))
        : TE.right(undefined),
    ),
    TE.map(({ known, listed, moved, keyring }) => {
      const addrs = moved ?? listed
      const bind = parseAddr(options.string('public_bind_addr'), 'any')
      return {
        options,
        kv,
        store,
        ...known,
        addrs,
        movedFrom: moved === undefined ? undefined : listed,
        bindAddrs: bind === undefined ? addrs : ownMonAddrs(bind),
        keyring,
        metadata: new Map([...hostMetadata(addrs), ...readCreatedBy(options.string('mon_data'))]),
      }
    }),
  )

/** Fails if this monitor was removed from the cluster, unless `mon_force_quorum_join` is set. */
const checkMembership = (
  monmap: MonMap,
  store: StoreView,
  options: Options,
): E.Either<StartProblem, undefined> => {
  const wasMember = store.u64('monitor', 'joined') !== 0n
  return !wasMember || monmap.mons.has(options.identity.id) || options.bool('mon_force_quorum_join')
    ? E.right(undefined)
    : E.left(
        problem(
          'not in monmap and have been in a quorum before; must have been removed\n' +
            'to let it join again, start it with --mon-force-quorum-join\nfailed to initialize',
        ),
      )
}

// Fails if the monmap's fsid differs from the store's, as when another cluster's monmap was injected. Source: ceph src/mon/Monitor.cc
// Monitor::check_fsid.
const checkFsid = (store: StoreView, { fsid }: MonMap): E.Either<StartProblem, void> => {
  const stored = storedFsid(store)
  return stored === undefined || stored === fsid
    ? E.right(undefined)
    : E.left(problem(`error: cluster_uuid file exists with value ${stored}, != our uuid ${fsid}`))
}

// Returns this monitor's addresses in the monmap; a monitor that is not in the monmap yet takes them from its options. If an
// entry has one of those addresses, all of that entry's apply, as bootstrap would restart the monitor for them.
const addrsOf = (
  monmap: MonMap,
  options: Options,
  conf: ConfFile,
): TE.TaskEither<StartProblem, EntityAddrvec> => {
  const name = options.identity.id
  const member = monmap.mons.get(name)
  if (member !== undefined) return TE.right(member.publicAddrs)
  const optionsWithAddr = withPublicAddr(options, localAddresses())
  if (E.isLeft(optionsWithAddr)) return TE.left(problem(optionsWithAddr.left))
  const configuredAddrs = ownAddrs(optionsWithAddr.right)
  if (configuredAddrs.length > 0)
    return TE.right(monOfAddrs(monmap, configuredAddrs)?.publicAddrs ?? configuredAddrs)
  const noAddressMessage = `no public_addr or public_network specified, and mon.${name} not present in monmap or ceph.conf`
  return pipe(
    buildMonMap(options, conf, utimeOfMs(now())),
    TE.map((map) => map.mons.get(name)?.publicAddrs),
    TE.flatMap((addrs) => (addrs === undefined ? TE.left(noAddressMessage) : TE.right(addrs))),
    TE.mapLeft(problem),
  )
}
