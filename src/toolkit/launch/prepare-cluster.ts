/** What `monclave run` and `startCluster` do before they start monitors: create a cluster's files, or check and reuse them. */
import * as E from 'fp-ts/lib/Either.js'
import { shellQuote } from '#base/shell-quote.ts'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { type CephMonitor, createCephMonitors, forCephMon } from './ceph/ceph-monitor.ts'
import { claimDirectory } from './claim.ts'
import {
  checkClusterLocation,
  checkPortsFree,
  directoryNameProblem,
  findFreePortBase,
  PORT_MIN,
} from './cluster-location.ts'
import { lossProblemOfCluster } from './daemon/memstore.ts'
import { type Commands, firstCommandsOf } from './first-commands.ts'
import { moveGateway } from './gateway/gateway-client.ts'
import type { GatewayOptions } from './gateway/gateway-options.ts'
import {
  createCluster,
  findCluster,
  isUnstartedCopy,
  portsOf,
  relocateCluster,
  type ClusterSpec,
  type LocalCluster,
} from './local-cluster.ts'
import { isMoving, moveToFreePorts } from './move-ports.ts'
import { queryMonitorStatus } from './process/monitor-process.ts'
import { addToList } from './remembered-list.ts'
import { saveSettings } from './setting/settings.ts'

export interface ClusterRequest {
  /** Absolute path of the cluster's directory. */
  readonly directory: string
  /** Number of monitors. Undefined: as many as exist, or three in a new cluster. */
  readonly monitors: number | undefined
  /** The first port; 0 for free ports. */
  readonly port: number | undefined
  /** The properties of a new cluster; for an existing cluster only `settings` is used. */
  readonly kind: ClusterSpec
  /** The pools that this start names, as NAME[:APPLICATION]. */
  readonly pools: readonly string[]
  /** Undefined for Monclave's monitors. */
  readonly cephMon: CephMonitor | undefined
  readonly gateway: GatewayOptions | undefined
}

/** How the command line and the library differ. */
interface Launcher {
  /** The first port of a new cluster, unless the request has one; undefined for free ports. */
  readonly defaultPort: number | undefined
  /** What the user calls `monitors` and `port`. */
  readonly optionNames: string
  readonly otherPortsHint: string
  /** The same for a cluster that exists. */
  readonly movePortsHint: string
  readonly allowsCustomMonData: boolean
  readonly print: (text: string) => void
  /** Called before the files of a new cluster are created. */
  readonly onCreate?: (monitors: number) => void
}

export interface PreparedCluster {
  readonly files: LocalCluster
  /** To be sent as soon as there is a quorum. */
  readonly firstCommands: Commands
  /** Permits the next start; to be called when the cluster has stopped. */
  readonly release: () => void
}

export const MONITORS_DEFAULT = 3

/** Errors: a message for the user. The files of a running cluster are not changed. */
export const prepareCluster = async (
  request: ClusterRequest,
  launcher: Launcher,
): Promise<E.Either<string, PreparedCluster>> => {
  const nameProblem = directoryNameProblem(request.directory)
  if (nameProblem !== undefined) return E.left(nameProblem)
  const release = await claimDirectory(request.directory)
  if (release === undefined)
    return E.left(
      runningAlready(
        request.directory,
        'it has not been stopped',
        `To stop it: monclave stop --dir ${shellQuote(request.directory)}`,
      ),
    )
  const found = findCluster(request.directory)
  const files = E.isLeft(found)
    ? found
    : await (found.right === undefined ? create(request, launcher) : reuse(request, launcher, found.right))
  const firstCommands = firstCommandsOf(
    request.kind,
    E.toUnion(found) === undefined,
    request.cephMon !== undefined,
  )
  const listed = E.tap(files, (cluster) => addToList(cluster, 'pools', request.pools))
  const { cephMon } = request
  const ready =
    E.isLeft(listed) || cephMon === undefined
      ? listed
      : E.as(await createCephMonitors(cephMon, listed.right), listed.right)
  if (E.isRight(ready)) return E.right({ files: ready.right, firstCommands, release })
  release()
  return ready
}

const runningAlready = (directory: string, evidence: string, remedy: string): string =>
  `the cluster in ${directory} is running already: ${evidence}.\n${remedy}`

const create = async (
  request: ClusterRequest,
  launcher: Launcher,
): Promise<E.Either<string, LocalCluster>> => {
  const { directory, monitors = MONITORS_DEFAULT, kind } = request
  const port = request.port === 0 ? undefined : (request.port ?? launcher.defaultPort)
  const locationError = checkClusterLocation(directory, monitors, port ?? PORT_MIN)
  if (locationError !== undefined) return E.left(locationError)
  launcher.onCreate?.(monitors)
  const portError = port === undefined ? undefined : await checkPortsFree(portsOf(monitors, port).flat())
  if (portError !== undefined) return E.left(`${portError}; ${launcher.otherPortsHint}`)
  const spec = request.cephMon === undefined ? kind : forCephMon(kind)
  const created = createCluster(directory, monitors, port ?? (await findFreePortBase(monitors)), spec)
  if (E.isRight(created)) launcher.print(`created a cluster of ${monitors} in ${directory}`)
  return created
}

const reuse = async (
  { monitors, port, directory, kind, cephMon, gateway }: ClusterRequest,
  launcher: Launcher,
  cluster: LocalCluster,
): Promise<E.Either<string, LocalCluster>> => {
  const firstPort = cluster.monitors[0]?.port
  const hasOtherPort = port !== undefined && port !== 0 && port !== firstPort
  if ((monitors ?? cluster.monitors.length) !== cluster.monitors.length || hasOtherPort)
    return E.left(
      `${directory} already has a cluster of ${cluster.monitors.length} with ports from ${firstPort ?? 0}; ` +
        `start it without ${launcher.optionNames}, or create another in a different directory`,
    )
  const isCopy = isUnstartedCopy(cluster)
  const statuses = await Promise.all(cluster.monitors.map((monitor) => queryMonitorStatus(monitor)))
  const running = statuses.find((status) => status !== undefined)
  if (running !== undefined) {
    const remedy = `If it does not run in a terminal, stop it with: kill $(cat ${shellQuote(directory)}/mon.*.pid)`
    return E.left(runningAlready(directory, `mon.${running.name} replies`, remedy))
  }
  const loss = await lossProblemOfCluster(cluster)
  if (loss !== undefined) return E.left(loss)
  const portError = await checkPortsFree(cluster.monitors.flatMap(({ addrs }) => addrs.map(portOf)))
  // The ports of a copy may be free only because its original is stopped.
  const mayMove =
    port === 0 || (isCopy && (port ?? launcher.defaultPort) === undefined && portError !== undefined)
  const moves = (mayMove && (isCopy || portError !== undefined)) || isMoving(cluster)
  if (portError !== undefined && !moves) return E.left(`${portError}; ${launcher.movePortsHint}`)
  const separated = isCopy
    ? await moveGateway(cluster, moves ? gateway?.port : undefined)
    : E.right(undefined)
  if (E.isLeft(separated)) return separated
  const formerDirectory = relocateCluster(cluster, launcher)
  if (E.isLeft(formerDirectory)) return formerDirectory
  if (formerDirectory.right !== undefined)
    launcher.print(
      `this cluster was ${isCopy ? 'copied' : 'moved'} from ${formerDirectory.right}; its ceph.conf now uses ${directory}`,
    )
  const saved = saveSettings(cluster.conf, kind.settings ?? [])
  return E.isRight(saved) && moves ? moveToFreePorts(cluster, cephMon) : E.as(saved, cluster)
}
