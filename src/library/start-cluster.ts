/** Starts a Ceph cluster from a program, such as a test. Unless `folder` is set, the cluster's files are deleted when it stops. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { monitorLogPaths, type ClusterSpec } from '../launch/local-cluster.ts'
import { prepareThreads } from '../launch/monitor-thread.ts'
import { prepareCluster, type PreparedCluster } from '../launch/prepare-cluster.ts'
import { prepareProcesses } from '../launch/reused-process.ts'
import { CRYPTO_TYPE } from '../codec/type/crypto-type.ts'
import { poolsProblem } from '../launch/pools.ts'
import { settingsProblem } from '../launch/settings.ts'
import { hasRocksdb } from '../node/rocksdb-file.ts'
import { runCluster, type Cluster, type BaseClusterOptions } from './cluster.ts'

export interface ClusterOptions extends BaseClusterOptions {
  /** Number of monitors, from 1 to 9; the default is 3. */
  readonly monitors?: number
  /** Additional options for the cluster's ceph.conf, by Ceph option name. */
  readonly options?: Readonly<Record<string, string | number | boolean>>
  /**
   * The cluster's directory. It is kept, and the next start continues with its data. Without it the cluster is in the system's
   * temporary directory, and is deleted when the cluster stops.
   */
  readonly folder?: string
  /** The first port; each monitor uses two. By default free ports are chosen. */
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

/**
 * Starts monitors and, if requested, Ceph's own daemons; resolves when all of them are ready. Rejects with an error message
 * that includes, where applicable, the end of the relevant log.
 */
export const startCluster = async (options: ClusterOptions = {}): Promise<Cluster> => {
  const isTemporary = options.folder === undefined
  let lastError = ''
  for (let tries = 0; tries < (isTemporary && options.portBase === undefined ? START_ATTEMPTS : 1); tries++) {
    const directory = isTemporary ? mkdtempSync(join(tmpdir(), 'monclave-')) : resolve(options.folder)
    const files = await findOrCreateFiles(directory, options)
    const startResult = E.isLeft(files) ? files : await runCluster(files.right, isTemporary, options)
    if (E.isRight(startResult)) return startResult.right
    if (isTemporary) rmSync(directory, { recursive: true, force: true })
    lastError = startResult.left
    if (E.isLeft(files)) break
  }
  return Promise.reject(new Error(lastError))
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
): Promise<E.Either<string, PreparedCluster>> => {
  const { monitors, options = {}, portBase } = clusterOptions
  if (!hasRocksdb()) {
    // Fetch RocksDB once for all monitors. The import is lazy, as the calling program may use koffi (the FFI library) itself.
    const { rocksdbLibrary } = await import('../node/rocksdb.ts')
    const library = await rocksdbLibrary()
    if (E.isLeft(library)) return E.left(library.left.message)
  }
  const settings = Object.entries(options).map(([name, value]) => [name, String(value)] as const)
  const problem = settingsProblem(settings) ?? poolsProblem(clusterOptions.pools ?? [])
  if (problem !== undefined) return E.left(problem)
  const kind = await addSimulation(
    directory,
    { release: undefined, keyType: CRYPTO_TYPE.aes, settings },
    clusterOptions,
  )
  if (E.isLeft(kind)) return kind
  const onCreate = (count: number): void => {
    if (clusterOptions.folder === undefined) preloadMonitors(directory, count, clusterOptions)
  }
  return prepareCluster({ directory, monitors, port: portBase, kind: kind.right }, { ...LAUNCHER, onCreate })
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
  return withSimulation(directory, kind, options, { osd, mgr, mds, rgw })
}
