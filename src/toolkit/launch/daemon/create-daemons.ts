/**
 * Prepares new daemons: an OSD needs a store and an entry in the osdmap, and every daemon needs a key. The keyring is
 * written last, so a directory with a keyring is complete. If this is interrupted, the next start finishes the work.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { startDaemon, type CephPrograms } from '../ceph/ceph-programs.ts'
import { type Commands, moduleOptionCommand, muteCommand, runCommands } from '../first-commands.ts'
import { type ClusterFiles, HOST } from '../local-cluster.ts'
import { exitLogLines, type ProcessGroup } from '../process/process-group.ts'
import { confValue } from '../setting/settings.ts'
import { hasSimulation } from '../simulation.ts'
import type { DaemonKind, LocalDaemon } from './local-daemons.ts'
import { pidFileOf } from './memstore.ts'
import { hasStore, isMemstore, type OsdStore, SIZE_FILE, storeSizeOf } from './osd-store.ts'

const SECRET_MODE = 0o600
const DIRECTORY_MODE = 0o700
/** The number of replicas of each object, when there are enough OSDs. */
const POOL_SIZE = 3
const TEN_YEARS_S = 3650 * 86_400
/** A size that is sufficient for BlueStore. Ceph 16 aborts with 256 MiB, as it allocates 282 MiB for BlueStore's log. */
const BLUESTORE_BYTES_ENOUGH = 1n << 30n

const CAPS: Readonly<Record<DaemonKind, readonly string[]>> = {
  mgr: ['mon', 'allow profile mgr', 'osd', 'allow *', 'mds', 'allow *'],
  osd: ['mon', 'allow profile osd', 'mgr', 'allow profile osd', 'osd', 'allow *'],
  mds: ['mon', 'allow profile mds', 'mgr', 'allow profile mds', 'osd', 'allow *', 'mds', 'allow *'],
}

export const isProvisioned = ({ keyring }: LocalDaemon): boolean => existsSync(keyring)

/** Creates the store of an OSD that has none; this does not need the monitors. Errors: a message for the user. */
export const createOsdStore = async (
  programs: CephPrograms,
  cluster: ClusterFiles,
  group: ProcessGroup,
  osd: LocalDaemon,
  { kind, bytes }: OsdStore,
): Promise<E.Either<string, void>> => {
  if (hasStore(osd)) return E.right(undefined)
  const uuid = trySystemCall(() => {
    // Keeps the UUID, as the osdmap may already contain the OSD with this UUID.
    const osdUuid = readOrGenerateUuid(osd)
    rmSync(osd.directory, { recursive: true, force: true })
    mkdirSync(osd.directory, { mode: DIRECTORY_MODE })
    writeFileSync(uuidFile(osd), `${osdUuid}\n`)
    writeFileSync(join(osd.directory, SIZE_FILE), String(bytes))
    return osdUuid
  })
  if (E.isLeft(uuid)) return E.left(`${osd.directory}: ${uuid.left}`)
  // Only defaults are changed here and below, so that the user's ceph.conf takes precedence.
  const child = startDaemon(programs, cluster, osd, [
    ...['--mkfs', '--no-mon-config', '--osd-uuid', uuid.right, `--default-osd-objectstore=${kind}`],
    ...[`--default-bluestore-block-size=${bytes}`, '--default-bluestore-fsck-on-mkfs=false'],
  ])
  if (await group.run({ name: osd.name, log: osd.log, child })) return E.right(undefined)
  return E.left(
    [
      `${osd.name} could not be created; from ${osd.log}:`,
      ...exitLogLines(osd.log).map((line) => `  ${line}`),
      ...storeRemedy({ kind, bytes }),
    ].join('\n'),
  )
}

/** Lines of advice for the user when a store could not be created. */
export const storeRemedy = ({ kind, bytes }: OsdStore): readonly string[] => {
  if (kind === 'memstore') return []
  return [
    bytes < BLUESTORE_BYTES_ENOUGH
      ? `A size of ${bytes} bytes may be too small for BlueStore: give --osd-size 1G (OSD_SIZE of make) or more, or`
      : 'Its directory must be on a file system with direct and asynchronous I/O: choose another with --dir (DIR of make), or',
    'keep the data in memory with --osd-store memstore (OSD_STORE; in the library: osdStore).',
  ]
}

const uuidFile = ({ directory }: LocalDaemon): string => join(directory, 'fsid')

const readOrGenerateUuid = (osd: LocalDaemon): string =>
  existsSync(uuidFile(osd)) ? readFileSync(uuidFile(osd), 'utf8').trim() : randomUUID()

/**
 * An OSD would exit when a test has paused it six times. Only connections that begin with a delay type can be made slow later. With the
 * type `osd`, an OSD of 20.2.4 fails the assertion `delay_state->ready()` of ProtocolV2.cc when it reconnects after a pause.
 */
const FOR_FAULTS = { 'osd-max-markdown-count': 1000, 'ms-inject-delay-type': 'client' }
/** An OSD would wait for up to 5 s between the batches in which it deletes the objects of a removed pool. */
const FOR_RESETS = Object.fromEntries(['hdd', 'ssd', 'hybrid'].map((type) => [`osd-delete-sleep-${type}`, 0]))

/** Options for running a daemon, as opposed to creating it. */
export const runOptions = ({ release }: CephPrograms, daemon: LocalDaemon): readonly string[] => {
  const bytes = storeSizeOf(daemon)
  // Memstore would recover snapshots with wrong data: docs/reference/findings.md.
  const memstore = { 'memstore-device-bytes': bytes, 'osd-recover-clone-overlap': 'false' }
  // The benchmark writes 400 MiB before the OSD boots. Source: ceph src/osd/OSD.cc maybe_override_max_osd_capacity_for_qos.
  const mclock = release >= RELEASE.quincy ? { 'osd-mclock-skip-benchmark': 'true' } : {}
  const defaults = {
    // The monitors learn the states of the PGs at these ticks, which are 2 s apart.
    mgr: { 'mgr-tick-period': 1 },
    // An OSD would listen for other OSDs on all interfaces.
    osd: {
      'cluster-addr': HOST,
      ...FOR_FAULTS,
      ...FOR_RESETS,
      ...mclock,
      ...(isMemstore(daemon) ? memstore : {}),
    },
    // The root directory of a new file system belongs to the user.
    mds: { 'mds-root-ino-uid': process.getuid?.(), 'mds-root-ino-gid': process.getgid?.() },
  }[daemon.kind]
  const entries = Object.entries<string | number | undefined>(defaults)
  return [
    '-f',
    // Not defaults: the objects depend on them.
    ...(isMemstore(daemon) ? ['--osd-fast-shutdown=false', `--pid-file=${pidFileOf(daemon)}`] : []),
    ...entries.flatMap(([name, value]) => (value === undefined ? [] : `--default-${name}=${value}`)),
  ]
}

/** Makes the manager's modules listen only on this machine, unless the user has chosen an address. */
const moduleAddressCommands = async ({ directory }: ClusterFiles): Promise<Commands> => {
  const names = ['dashboard', 'prometheus'].map((module) => `mgr/${module}/server_addr`)
  const commands = names.map(async (name) =>
    E.isRight(await runQuorumCommand(directory, ['config-key', 'exists', `config/mgr/${name}`]))
      ? []
      : [moduleOptionCommand(name, HOST)],
  )
  return (await Promise.all(commands)).flat()
}

/** Adapts the size of pools, and the number of reports that mark an OSD down, to `osdCount` OSDs on one host. */
const osdCountCommands = (osdCount: number): Commands => {
  const size = Math.min(osdCount, POOL_SIZE)
  const settings = [['global', 'osd_pool_default_size', String(size)]]
  if (osdCount > 1)
    settings.push(
      ['mon', 'mon_osd_reporter_subtree_level', 'osd'],
      ['mon', 'mon_osd_min_down_reporters', String(Math.min(2, osdCount - 1))],
      // Each pause of a test would lengthen the grace of the next.
      ['mon', 'mon_osd_adjust_heartbeat_grace', 'false'],
    )
  if (size === 1)
    settings.push(
      ['mon', 'mon_allow_pool_size_one', 'true'],
      ['mon', 'mon_warn_on_pool_no_redundancy', 'false'],
    )
  return settings.map((words) => ['config', 'set', ...words])
}

/**
 * Adapts the cluster to its new daemons. It is healthy with any choice of them: the warning about missing managers or OSDs is off until
 * the first one is added. Errors: a message for the user.
 */
export const configureForDaemons = async (
  cluster: ClusterFiles,
  programs: CephPrograms,
  daemons: readonly LocalDaemon[],
): Promise<E.Either<string, void>> => {
  const osds = daemons.filter(({ kind }) => kind === 'osd')
  const managers = daemons.filter(({ kind }) => kind === 'mgr')
  const areFirst = (some: readonly LocalDaemon[]): boolean => some.length > 0 && !some.some(isProvisioned)
  const whileNone = (some: readonly LocalDaemon[], who: string, name: string, value: string): Commands => {
    if (areFirst(daemons)) return some.length === 0 ? [['config', 'set', who, name, value]] : []
    return areFirst(some) ? [['config', 'rm', who, name]] : []
  }
  const release = releaseOfName(confValue(cluster, 'monclave_release') ?? '') ?? RELEASE.pacific
  return runCommands(cluster, [
    ...(osds.every(isProvisioned) ? [] : osdCountCommands(osds.length)),
    ...(areFirst(managers) ? await moduleAddressCommands(cluster) : []),
    ...whileNone(managers, 'mon', 'mon_mgr_mkfs_grace', String(TEN_YEARS_S)),
    ...(hasSimulation(cluster.directory) ? [] : whileNone(osds, 'mgr', 'mon_warn_on_too_few_osds', 'false')),
    ...(areFirst(osds) && programs.release > release ? [muteCommand('OSD_UPGRADE_FINISHED')] : []),
  ])
}

/** Registers a new daemon with the monitors. Errors: a message for the user. */
export const registerDaemon = async (
  cluster: ClusterFiles,
  daemon: LocalDaemon,
): Promise<E.Either<string, void>> => {
  if (isProvisioned(daemon)) return E.right(undefined)
  const [entry, key] = await Promise.all([
    runCommands(
      cluster,
      daemon.kind === 'osd' ? [['osd', 'new', readOrGenerateUuid(daemon), daemon.id]] : [],
    ),
    runQuorumCommand(cluster.directory, ['auth', 'get-or-create', daemon.name, ...CAPS[daemon.kind]]),
  ])
  if (E.isLeft(entry)) return entry
  if (E.isLeft(key)) return key
  return trySystemCall(() => {
    mkdirSync(daemon.directory, { recursive: true, mode: DIRECTORY_MODE })
    writeFileSync(daemon.keyring, key.right, { mode: SECRET_MODE })
  })
}
