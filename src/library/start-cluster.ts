/** Starts a Ceph cluster from a program, such as a test. Unless `folder` is set, the cluster's files are deleted when it stops. */
import { resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { monitorLogPaths, type ClusterSpec } from '../launch/local-cluster.ts'
import { prepareThreads } from '../launch/monitor-thread.ts'
import { prepareCluster } from '../launch/prepare-cluster.ts'
import { prepareProcesses } from '../launch/reused-process.ts'
import { CRYPTO_TYPE } from '../codec/type/crypto-type.ts'
import { poolsProblem } from '../launch/pools.ts'
import { isConflictWarning } from '../launch/setting-conflict.ts'
import { settingsProblem } from '../launch/settings.ts'
import { createTemporaryDirectory } from '../launch/temporary-directory.ts'
import { hasRocksdb } from '../node/rocksdb-file.ts'
import { runCluster, type Cluster, type ClusterSetup, type BaseClusterOptions } from './cluster.ts'

export interface ClusterOptions extends BaseClusterOptions {
  /** Number of monitors, from 1 to 9; the default is 3. */
  readonly monitors?: number
  /** Additional options for the cluster's ceph.conf, by Ceph option name, and those of manager modules, as `mgr/MODULE/OPTION`. */
  readonly options?: Readonly<Record<string, string | number | boolean>>
  /**
   * The cluster's directory. It is kept, and the next start continues with its data. Without it the cluster is in the system's
   * temporary directory, and is deleted when the cluster stops.
   */
  readonly folder?: string
  /** The first port; each monitor uses two. By default, or with 0, free ports are chosen. */
  readonly portBase?: number
}

const LAUNCHER = {
  defaultPort: undefined,
  optionNames: '`monitors` and `portBase`',
  otherPortsHint: 'choose others with `portBase`, for a new `folder`',
  allowsCustomMonData: true,
  print: () => undefined,
}
/** Attempts to start a temporary cluster: another process may take a port between the check and its use. */
const START_ATTEMPTS = 3
const SLOW_START_MS = 5000
const PORT_TAKEN = /^there is no quorum|^rgw has/
/** The options that a temporary cluster of monitors alone can have; it starts sooner without the code for daemons. */
const MONITOR_OPTIONS = ['monitors', 'inProcess', 'portBase']

/**
 * Starts monitors and, if requested, Ceph's own daemons; resolves when all of them are ready. Rejects with an error message
 * that includes, where applicable, the end of the relevant log.
 */
export const startCluster = async (options: ClusterOptions = {}): Promise<Cluster> => {
  for (let attempt = 1; ; attempt++) {
    const created = options.folder === undefined ? createTemporaryDirectory() : E.right(undefined)
    if (E.isLeft(created)) return Promise.reject(new Error(created.left))
    const temporary = created.right
    const files = await findOrCreateFiles(temporary?.path ?? resolve(options.folder ?? ''), options)
    const result = E.isLeft(files) ? files : await runAndWarn({ ...files.right, temporary }, options)
    if (E.isRight(result)) return result.right
    const hasFreePorts = temporary !== undefined && (options.portBase ?? 0) === 0
    const isRetried = hasFreePorts && attempt < START_ATTEMPTS && PORT_TAKEN.test(result.left)
    if (isRetried || E.isLeft(files)) temporary?.remove()
    else temporary?.keepLogs()
    if (!isRetried) return Promise.reject(new Error(result.left))
  }
}

/** A caller gets `warnings` only with the cluster, so those that explain a start which fails or does not end are reported here. */
const runAndWarn = async (
  setup: ClusterSetup,
  options: ClusterOptions,
): Promise<E.Either<string, Cluster>> => {
  const conflicts = setup.warnings.filter(isConflictWarning)
  const timer = setTimeout(
    () => conflicts.forEach((text) => process.emitWarning(text)),
    SLOW_START_MS,
  ).unref()
  const result = await runCluster(setup, options).finally(() => clearTimeout(timer))
  return E.mapLeft((why: string) => [why, ...conflicts].join('\n'))(result)
}

/** Starts processes or threads that load the monitors' code while the files are created. */
const preloadMonitors = (
  directory: string,
  monitors: number,
  { inProcess = false }: ClusterOptions,
): void => {
  const logs = monitorLogPaths(directory, monitors)
  if (inProcess) prepareThreads(logs.length)
  else prepareProcesses(logs)
}

/** The cluster's files, which are created if they do not exist. */
const findOrCreateFiles = async (
  directory: string,
  clusterOptions: ClusterOptions,
): Promise<E.Either<string, Omit<ClusterSetup, 'temporary'>>> => {
  const { monitors, options = {}, portBase } = clusterOptions
  if (!hasRocksdb()) {
    // Fetch RocksDB once for all monitors. The import is lazy, as this is needed only on first use.
    const { rocksdbLibrary } = await import('../node/rocksdb.ts')
    const library = await rocksdbLibrary()
    if (E.isLeft(library)) return E.left(library.left.message)
  }
  const settings = Object.entries(options).map(([name, value]) => [name, String(value)] as const)
  const problem = settingsProblem(settings) ?? poolsProblem(clusterOptions.pools ?? [])
  if (problem !== undefined) return E.left(problem)
  const request = Object.keys(clusterOptions).every((name) => MONITOR_OPTIONS.includes(name))
    ? E.right(undefined)
    : await (await import('./daemons.ts')).requestDaemons(directory, clusterOptions, settings)
  if (E.isLeft(request)) return request
  const { release, keyType = CRYPTO_TYPE.aes } = request.right?.ceph ?? {}
  const kind = await addSimulation(directory, { release, keyType, settings }, clusterOptions)
  if (E.isLeft(kind)) return kind
  const onCreate = (count: number): void => {
    if (clusterOptions.folder === undefined) preloadMonitors(directory, count, clusterOptions)
  }
  const cluster = { directory, monitors, port: portBase, kind: kind.right }
  const warnings = [...(request.right?.ceph.notes ?? [])]
  const onMismatch = (warning: string): void => void warnings.push(warning)
  const prepared = await prepareCluster(cluster, { ...LAUNCHER, onCreate, onMismatch })
  return E.isLeft(prepared) ? prepared : E.right({ ...prepared.right, request: request.right, warnings })
}

/** Adds the requested simulation to `kind`. The code for simulations is loaded only when needed. */
const addSimulation = async (
  directory: string,
  kind: ClusterSpec,
  options: ClusterOptions,
): Promise<E.Either<string, ClusterSpec>> => {
  const { simulate, like, osds: osd, managers: mgr, metadataServers: mds, rgw = false } = options
  if (simulate === undefined && like === undefined) return E.right(kind)
  const { withSimulation } = await import('../launch/simulated-kind.ts')
  return withSimulation(directory, kind, options, { osd, mgr, mds, rgw: Boolean(rgw) })
}
