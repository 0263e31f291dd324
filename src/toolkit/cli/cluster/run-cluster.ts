/** `monclave run`: runs monitors and Ceph's own daemons on this machine, in the foreground until Ctrl-C. */
import * as E from 'fp-ts/lib/Either.js'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { awakeMs } from '#io/os/clock.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { startCephMonitor } from '#toolkit/launch/ceph/ceph-monitor.ts'
import { checkPortsFree } from '#toolkit/launch/cluster-location.ts'
import { type DaemonRequest, prepareDaemonPlan } from '#toolkit/launch/daemon/daemon-plan.ts'
import {
  mkfsOptions,
  MONITORS_MAX,
  portsOf,
  LOCAL_DEFAULTS,
  TEST_OPTIONS,
} from '#toolkit/launch/local-cluster.ts'
import {
  type ClusterRequest,
  MONITORS_DEFAULT,
  prepareCluster,
  type PreparedCluster,
} from '#toolkit/launch/prepare-cluster.ts'
import { startMonitorProcess } from '#toolkit/launch/process/monitor-process.ts'
import { chooseStatusPages, type StatusPage } from './status-pages.ts'
import { supervise, type SuperviseOptions } from './supervise.ts'

interface RunOptions extends ClusterRequest, DaemonRequest {
  /** A directory for a trace of each monitor; undefined for none. */
  readonly traceDirectory: string | undefined
  /** The directory for `monclave_recorder`; undefined for no recording. */
  readonly recorderDirectory: string | undefined
  readonly screen: SuperviseOptions['screen']
  readonly isTemporary: boolean
  readonly ancestors: SuperviseOptions['ancestors']
  readonly command: SuperviseOptions['command']
  readonly needsAll: SuperviseOptions['needsAll']
  readonly onReady: SuperviseOptions['onReady']
  readonly onFailure: SuperviseOptions['onFailure']
  readonly howToStop: SuperviseOptions['howToStop']
}

const DEFAULT_PORT = 3300
const LAUNCHER = {
  optionNames: '--monitors and --port (N and PORT of make)',
  otherPortsHint:
    'choose others: --port N --dir DIRECTORY (0 for free ones), or PORT=N DIR=DIRECTORY with make',
  movePortsHint: '--port 0 (PORT=0 with make) moves the cluster to free ports',
  allowsCustomMonData: false,
}

/** A command finds its cluster through CEPH_CONF, so it gets free ports if the usual ones are taken, as with a temporary cluster. */
const defaultPortOf = async ({
  command,
  port,
  monitors = MONITORS_DEFAULT,
}: RunOptions): Promise<number | undefined> => {
  if (command === undefined || port !== undefined) return DEFAULT_PORT
  const ports = portsOf(Math.min(monitors, MONITORS_MAX), DEFAULT_PORT).flat()
  return (await checkPortsFree(ports)) === undefined ? DEFAULT_PORT : undefined
}

/** Runs until SIGINT, SIGTERM or SIGHUP, or until the user's command or every monitor has exited; returns the exit code. */
export const runCluster = async (options: RunOptions): Promise<number> => {
  const { print, printError } = options.screen
  const startedMs = awakeMs()
  // The RocksDB library is downloaded here, so that the user sees the progress, and only once for all monitors.
  const library = await rocksdbLibrary()
  const prepared = E.isLeft(library)
    ? E.left(library.left.message)
    : await prepareCluster(options, { ...LAUNCHER, defaultPort: await defaultPortOf(options), print })
  if (E.isRight(prepared))
    return runPrepared(options, prepared.right, startedMs).finally(prepared.right.release)
  printError(prepared.left)
  return 1
}

const runPrepared = async (
  options: RunOptions,
  { files: cluster, firstCommands }: PreparedCluster,
  startedMs: number,
): Promise<number> => {
  const { traceDirectory, recorderDirectory, screen } = options
  const traceDirectoryCreated = trySystemCall(
    () => traceDirectory === undefined || mkdirSync(traceDirectory, { recursive: true }),
  )
  if (E.isLeft(traceDirectoryCreated)) {
    screen.printError(`${traceDirectory ?? ''}: ${traceDirectoryCreated.left}`)
    return 1
  }
  const plan = E.toUnion(prepareDaemonPlan(options, cluster))
  if (typeof plan === 'string' && options.needsAll) {
    screen.printError(plan)
    return 1
  }
  const { cephMon } = options
  const pages = cephMon === undefined ? await chooseStatusPages(cluster) : new Map<string, StatusPage>()
  const testOptions = options.command === undefined ? [] : TEST_OPTIONS
  const optionsOf = (name: string): readonly string[] => [
    ...mkfsOptions(cluster),
    ...LOCAL_DEFAULTS,
    ...testOptions,
    ...['--monclave-metrics-addr', pages.get(name)?.address ?? ''],
    ...(traceDirectory === undefined
      ? []
      : ['--monclave-trace', join(traceDirectory, `${name}.trace.ndjson`)]),
    ...(recorderDirectory === undefined ? [] : ['--monclave-recorder', recorderDirectory]),
  ]
  return supervise({
    ...options,
    cluster,
    startedMs,
    plan,
    firstCommands,
    statusPages: pages,
    startMonitor: (monitor, onLine) =>
      cephMon === undefined
        ? startMonitorProcess(
            cluster,
            monitor,
            onLine,
            optionsOf(monitor.name),
            pages.get(monitor.name)?.secretOptions,
          )
        : startCephMonitor(cephMon, cluster, monitor, testOptions),
  })
}
