/** Starts a Ceph cluster from a program, such as a test. Unless `folder` is set, the cluster's files are deleted when it stops. */
import { resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { hasRocksdb } from '#io/download/rocksdb-file.ts'
import { poolsProblem } from '../launch/daemon/pools.ts'
import { monitorLogPaths, type ClusterSpec } from '../launch/local-cluster.ts'
import { prepareCluster } from '../launch/prepare-cluster.ts'
import { prepareThreads } from '../launch/process/monitor-thread.ts'
import { prepareProcesses } from '../launch/process/reused-process.ts'
import { isConflictWarning } from '../launch/setting/setting-conflict.ts'
import { settingsProblem } from '../launch/setting/settings.ts'
import { createTemporaryDirectory } from '../launch/temporary-directory.ts'
import { runCluster, type ClusterSetup } from './cluster.ts'
import { type ClusterOptions, normalizeOptions } from './cluster-options.ts'
import type { Cluster } from './contract.ts'

const LAUNCHER = {
  defaultPort: undefined,
  optionNames: '`monitors` and `portBase`',
  otherPortsHint: 'choose others with `portBase`, for a new `folder`',
  movePortsHint: '`portBase: 0` moves the cluster to free ports',
  allowsCustomMonData: true,
  print: () => undefined,
}
/** Attempts to start a temporary cluster: another process may take a port between the check and its use. */
const START_ATTEMPTS = 3
const PORT_TAKEN = /^there is no quorum|^rgw has/
/** The options that a temporary cluster of monitors alone can have; it starts sooner without the code for daemons. */
const MONITOR_OPTIONS = ['monitors', 'inProcess', 'portBase']

const WARNING = 'warning: '

/** Prints those of `notes` that are warnings, in the way of Node.js, which a program can intercept or turn off. */
const emitWarnings = (notes: readonly string[]): void => {
  for (const note of notes)
    if (note.startsWith(WARNING)) process.emitWarning(note.slice(WARNING.length), 'MonclaveWarning')
}

/**
 * Starts monitors and, if requested, Ceph's own daemons; resolves when all of them are ready. Rejects with an error message
 * that includes, where applicable, the end of the relevant log, and ends with the directory of the logs.
 */
export const startCluster = async (given: ClusterOptions = {}): Promise<Cluster> => {
  const normalized = normalizeOptions(given)
  if (E.isLeft(normalized)) return Promise.reject(new Error(normalized.left))
  const options = normalized.right
  for (let attempt = 1; ; attempt++) {
    const created = options.folder === undefined ? createTemporaryDirectory() : E.right(undefined)
    if (E.isLeft(created)) return Promise.reject(new Error(created.left))
    const temporary = created.right
    const files = await findOrCreateFiles(temporary?.path ?? resolve(options.folder ?? ''), options)
    if (E.isLeft(files)) {
      temporary?.remove()
      return Promise.reject(new Error(files.left))
    }
    const { warnings, files: cluster } = files.right
    if (attempt === 1) emitWarnings(warnings)
    const result = await runCluster({ ...files.right, temporary }, options)
    if (E.isRight(result)) return result.right
    const hasFreePorts = temporary !== undefined && (options.portBase ?? 0) === 0
    if (hasFreePorts && attempt < START_ATTEMPTS && PORT_TAKEN.test(result.left)) temporary.remove()
    else {
      temporary?.keepLogs()
      const logs = `the daemons' logs are in ${cluster.directory}`
      return Promise.reject(new Error([result.left, ...warnings.filter(isConflictWarning), logs].join('\n')))
    }
  }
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
    const { downloadRocksdb } = await import('#io/download/rocksdb.ts')
    const library = await downloadRocksdb()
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
  const cephMon = request.right?.cephMon
  const onCreate = (count: number): void => {
    if (clusterOptions.folder === undefined && cephMon === undefined)
      preloadMonitors(directory, count, clusterOptions)
  }
  const cluster = {
    directory,
    monitors,
    port: portBase,
    kind: kind.right,
    cephMon,
    gateway: request.right?.gateway,
    pools: clusterOptions.pools ?? [],
  }
  const warnings = request.right?.ceph.notes ?? []
  const prepared = await prepareCluster(cluster, { ...LAUNCHER, onCreate })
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
