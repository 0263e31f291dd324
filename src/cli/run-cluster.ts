/** `monclave run`: runs monitors and Ceph's own daemons on this machine, in the foreground until Ctrl-C. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellQuote } from '../base/shell-quote.ts'
import { portOf } from '../codec/type/entity-addr.ts'
import { awakeMs } from '../node/os/clock.ts'
import { rocksdbLibrary } from '../node/rocksdb.ts'
import { trySystemCall } from '../node/os/system-error.ts'
import type { DaemonPlan } from '../launch/bring-up.ts'
import { findPrograms } from '../launch/ceph-programs.ts'
import { checkClusterLocation, checkPortsFree } from '../launch/cluster-location.ts'
import {
  createCluster,
  mkfsOptions,
  findCluster,
  portsOf,
  relocateCluster,
  TEMPORARY_OPTIONS,
  type ClusterSpec,
  type LocalCluster,
  type LocalMonitor,
} from '../launch/local-cluster.ts'
import { plannedDaemons, type DaemonCounts, type LocalDaemon } from '../launch/local-daemons.ts'
import type { OsdStore } from '../launch/create-daemons.ts'
import { freePorts, queryMonitorStatus } from '../launch/monitor-process.ts'
import { hasGateway } from '../launch/gateway.ts'
import { saveSettings } from '../launch/settings.ts'
import { launcherPidOf } from '../client/run-file.ts'
import type { Screen } from '../launch/screen.ts'
import { supervise, type SuperviseOptions } from './supervise.ts'

interface RunOptions {
  /** Absolute path of the cluster's directory. */
  readonly directory: string
  /** Number of monitors. Undefined: as many as exist, or three in a new cluster. */
  readonly monitors: number | undefined
  readonly port: number | undefined
  /** The properties of a new cluster; for an existing cluster only `settings` is used. */
  readonly kind: ClusterSpec
  readonly daemons: DaemonCounts
  /** `--ceph-root`: the root file system that contains the Ceph daemons to run. If undefined, the previous run's value is reused. */
  readonly cephRoot: string | undefined
  /** The object store of new OSDs. */
  readonly store: OsdStore
  /** A directory for a trace of each monitor; undefined for none. */
  readonly traceDirectory: string | undefined
  /** The directory for `monclave_recorder`; undefined for no recording. */
  readonly recorderDirectory: string | undefined
  readonly screen: Screen
  readonly isTemporary: boolean
  readonly pools: SuperviseOptions['pools']
  readonly command: SuperviseOptions['command']
  readonly needsAll: SuperviseOptions['needsAll']
  readonly onReady: SuperviseOptions['onReady']
  readonly howToStop: SuperviseOptions['howToStop']
}

const MONITORS_DEFAULT = 3
const PORT_DEFAULT = 3300
const OTHER_PORTS_HINT = 'choose others: --port N --dir DIRECTORY, or PORT=N DIR=DIRECTORY with make'
/** The file in the cluster's directory that stores the value of `--ceph-root`. */
const ROOT_FILE = 'ceph-root'

/** Runs until SIGINT, SIGTERM or SIGHUP, or until the user's command or every monitor has exited; returns the exit code. */
export const runCluster = async (options: RunOptions): Promise<number> => {
  const { traceDirectory, recorderDirectory, screen } = options
  const startedMs = awakeMs()
  const cluster = await prepareCluster(options)
  const daemons = E.isLeft(cluster) ? cluster : plannedDaemons(cluster.right, options.daemons)
  if (E.isLeft(cluster) || E.isLeft(daemons)) {
    screen.print(E.isLeft(cluster) ? cluster.left : E.isLeft(daemons) ? daemons.left : '')
    return 1
  }
  const traceDirectoryCreated = trySystemCall(
    () => traceDirectory === undefined || mkdirSync(traceDirectory, { recursive: true }),
  )
  if (E.isLeft(traceDirectoryCreated)) {
    screen.print(`${traceDirectory ?? ''}: ${traceDirectoryCreated.left}`)
    return 1
  }
  const plan = await prepareDaemonPlan(options, cluster.right, daemons.right)
  if (typeof plan === 'string' && options.needsAll) {
    screen.print(plan)
    return 1
  }
  const { monitors } = cluster.right
  const ports = await freePorts(monitors.length)
  const pages = new Map(monitors.map(({ name }, i) => [name, `127.0.0.1:${ports[i] ?? 0}`]))
  return supervise({
    ...options,
    cluster: cluster.right,
    startedMs,
    plan,
    statusPageAddrs: pages,
    optionsOf: ({ name }) => [
      ...mkfsOptions(cluster.right),
      ...(options.isTemporary ? TEMPORARY_OPTIONS : []),
      ...['--monclave-metrics-addr', pages.get(name) ?? ''],
      ...(traceDirectory === undefined
        ? []
        : ['--monclave-trace', join(traceDirectory, `${name}.trace.ndjson`)]),
      ...(recorderDirectory === undefined ? [] : ['--monclave-recorder', recorderDirectory]),
    ],
  })
}

/**
 * Returns the plan for starting Ceph's daemons; undefined when there are no daemons, and an error message when their programs are missing.
 */
const prepareDaemonPlan = async (
  { cephRoot, store, daemons: counts }: RunOptions,
  cluster: LocalCluster,
  daemons: readonly LocalDaemon[],
): Promise<DaemonPlan | string | undefined> => {
  if (daemons.length === 0) return undefined
  const rootFile = join(cluster.directory, ROOT_FILE)
  const saved = trySystemCall(() => cephRoot === undefined || writeFileSync(rootFile, cephRoot))
  if (E.isLeft(saved)) return `${rootFile}: ${saved.left}`
  const root = existsSync(rootFile) ? readFileSync(rootFile, 'utf8') : undefined
  const kinds = [...new Set(daemons.map(({ kind }) => kind))]
  const rgw = counts.rgw === true || hasGateway(cluster)
  const programs = await findPrograms(root, kinds, rgw)
  return E.isLeft(programs) ? programs.left : { programs: programs.right, daemons, store, rgw }
}

const prepareCluster = async (options: RunOptions): Promise<E.Either<string, LocalCluster>> => {
  const found = findCluster(options.directory)
  if (E.isLeft(found)) return found
  // The RocksDB library is downloaded here, so that the user sees the progress, and only once for all monitors.
  const library = await rocksdbLibrary()
  if (E.isLeft(library)) return E.left(library.left.message)
  return found.right === undefined ? createNewCluster(options) : reuseCluster(options, found.right)
}

const createNewCluster = async ({
  directory,
  monitors: count = MONITORS_DEFAULT,
  port = PORT_DEFAULT,
  kind,
  screen,
}: RunOptions): Promise<E.Either<string, LocalCluster>> => {
  const locationError = checkClusterLocation(directory, count, port)
  if (locationError !== undefined) return E.left(locationError)
  const portError = await checkPortsFree(portsOf(count, port).flat())
  if (portError !== undefined) return E.left(`${portError}; ${OTHER_PORTS_HINT}`)
  const created = createCluster(directory, count, port, kind)
  if (E.isLeft(created)) return created
  screen.print(`created a cluster of ${count} in ${directory}`)
  return created
}

const reuseCluster = async (
  { monitors, port, directory, screen, kind }: RunOptions,
  cluster: LocalCluster,
): Promise<E.Either<string, LocalCluster>> => {
  const firstPort = cluster.monitors[0]?.port
  if ((monitors ?? cluster.monitors.length) !== cluster.monitors.length || (port ?? firstPort) !== firstPort)
    return E.left(
      `${directory} already has a cluster of ${cluster.monitors.length} with ports from ${firstPort ?? 0}; ` +
        'start it without --monitors and --port (N and PORT of make), or create another in a different directory',
    )
  const running = await findRunningMonitor(cluster)
  if (running !== undefined)
    return E.left(
      `the cluster in ${directory} is running already: mon.${running.name} replies.\n` +
        (launcherPidOf(directory) === undefined
          ? `If it does not run in a terminal, stop it with: kill $(cat ${shellQuote(directory)}/mon.*.pid)`
          : `To stop it: monclave stop --dir ${shellQuote(directory)}`),
    )
  const portError = await checkPortsFree(cluster.monitors.flatMap(({ addrs }) => addrs.map(portOf)))
  if (portError !== undefined) return E.left(`${portError}; ${OTHER_PORTS_HINT}`)
  const formerDirectory = relocateCluster(cluster)
  if (E.isLeft(formerDirectory)) return formerDirectory
  if (formerDirectory.right !== undefined)
    screen.print(`this cluster was moved from ${formerDirectory.right}; its ceph.conf now uses ${directory}`)
  return E.as(saveSettings(cluster.conf, kind.settings ?? []), cluster)
}

const findRunningMonitor = async (cluster: LocalCluster): Promise<LocalMonitor | undefined> => {
  const statuses = await Promise.all(cluster.monitors.map(queryMonitorStatus))
  return cluster.monitors.find((_, i) => statuses[i] !== undefined)
}
