/** Brings up the Ceph daemons of a local cluster: creates the new ones, starts all of them, and waits until they are ready. */
import * as E from 'fp-ts/lib/Either.js'
import { setTimeout as sleep } from 'node:timers/promises'
import { awakeMs } from '#io/os/clock.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { hasTriedRespawn, startDaemon, type CephPrograms } from '../ceph/ceph-programs.ts'
import { runCommands } from '../first-commands.ts'
import { beginTls, type GatewayOwner, startGateway } from '../gateway/gateway.ts'
import { externalUrlOf, portOf, previousGateway } from '../gateway/gateway-client.ts'
import type { GatewayOptions } from '../gateway/gateway-options.ts'
import { type ClusterFiles, HOST } from '../local-cluster.ts'
import { rememberingStatus, type Screen } from '../screen.ts'
import { confValue } from '../setting/settings.ts'
import { sendSimulationRequest, hasSimulation, startSimulation } from '../simulation.ts'
import {
  type ClusterState,
  describeStep,
  isStepComplete,
  simulationSteps,
  queryClusterState,
  type StartupStep,
  stepsOf,
} from './cluster-state.ts'
import {
  isProvisioned,
  runOptions,
  createOsdStore,
  registerDaemon,
  configureForDaemons,
} from './create-daemons.ts'
import { createFileSystem } from './file-system.ts'
import type { DaemonKind, LocalDaemon } from './local-daemons.ts'
import { lossProblem, startMarked } from './memstore.ts'
import { readOsdmap, upOsdsOf } from './osd-dump.ts'
import { restoreRatios } from './osd-faults.ts'
import { isMemstore, type OsdStore } from './osd-store.ts'
import { createPools } from './pools.ts'

/** The planned daemons of a cluster. */
export interface DaemonPlan {
  readonly programs: CephPrograms
  readonly daemons: readonly LocalDaemon[]
  /** The object store of new OSDs. */
  readonly store: OsdStore
  /** The pools to create, as NAME[:APPLICATION]. */
  readonly pools?: readonly string[]
  readonly rgw?: GatewayOptions | undefined
}

interface BringUpContext {
  readonly launcher: GatewayOwner
  readonly screen: Pick<Screen, 'print' | 'setStatus'>
  /** When the startup began, as a value of `awakeMs()`. */
  readonly startedMs: number
}

const POLL_MS = 150
/** A simulation is polled less often: each query makes the manager count all PGs. */
const SIMULATION_POLL_MS = 500
/** After this time without progress, the wait for the daemons fails and reports what is not ready. */
const WAIT_MS = 180_000
/** How long to wait for health warnings to clear once all startup steps are done. After that, the cluster counts as ready anyway. */
const WARNING_WAIT_MS = 30_000
const REPORT_INTERVAL_MS = 20_000

const secondsSince = (startedMs: number): string => `${((awakeMs() - startedMs) / 1000).toFixed(1)} s`

/**
 * Begins to create the OSDs' stores and the certificates, which needs no monitors. Call the returned function once there is a quorum: it registers and starts
 * the daemons, and waits for them. It fails with a message that says which step failed or which daemons are not ready.
 */
export const bringUpDaemons = (
  given: BringUpContext,
  plan: DaemonPlan,
): (() => Promise<E.Either<string, void>>) => {
  const context = { ...given, screen: rememberingStatus(given.screen) }
  const { launcher, screen } = context
  const { cluster, group } = launcher
  const { programs, daemons, store, pools = [], rgw } = plan
  const osds = daemons.filter(({ kind }) => kind === 'osd')
  const keptDaemons = daemons.filter(isProvisioned)
  const mkfsPromises = new Map(osds.map((osd) => [osd, createOsdStore(programs, cluster, group, osd, store)]))
  const tls = rgw && beginTls(programs, cluster, rgw)
  const start = async (daemon: LocalDaemon): Promise<E.Either<string, void>> => {
    const mkfsResult = await mkfsPromises.get(daemon)
    if (mkfsResult !== undefined && E.isLeft(mkfsResult)) return mkfsResult
    const registration = await registerDaemon(cluster, daemon)
    if (E.isLeft(registration) || group.isStopping()) return registration
    keepDaemon(context, plan, daemon)
    return registration
  }
  const serveS3 = async (options: GatewayOptions): Promise<E.Either<string, void>> => {
    screen.setStatus('waiting for the S3 gateway, which needs active PGs')
    const previous = previousGateway(cluster)
    const access = await startGateway(programs, launcher, options, tls)
    if (E.isLeft(access)) return access
    const { url, address = HOST } = access.right
    const externalUrl = externalUrlOf(access.right) ?? address
    if (previous !== undefined && portOf(previous) !== portOf(access.right))
      screen.print(`S3 is no longer at ${previous.url}`)
    screen.print(`S3 at ${url} after ${secondsSince(context.startedMs)}`)
    if (address !== HOST) screen.print(`S3 also at ${externalUrl}, for everyone who can reach ${address}`)
    return E.right(undefined)
  }
  const bringUp = async (): Promise<E.Either<string, void>> => {
    const managers = daemons.filter(({ kind }) => kind === 'mgr')
    if (managers.length > 0 && (confValue(cluster, 'mgr_disabled_modules', 'mgr') ?? '') !== '')
      screen.print('manager modules for external systems are left out; --set mgr_disabled_modules= loads all')
    screen.setStatus('creating and starting the daemons')
    const configured = await configureForDaemons(cluster, programs, daemons)
    if (E.isLeft(configured)) return configured
    const restored = await endLastRun(cluster, keptDaemons)
    if (E.isLeft(restored)) return restored
    const simulationResult = await startSimulation(cluster.directory, group, !daemons.some(isProvisioned))
    if (E.isLeft(simulationResult)) return simulationResult
    const startResults = await Promise.all([...daemons.map(start), createPools(cluster, pools)])
    const failure =
      startResults.find(E.isLeft) ??
      (await Promise.all([createFileSystem(cluster, daemons), ...(rgw ? [serveS3(rgw)] : [])])).find(E.isLeft)
    if (group.isStopping()) return E.right(undefined)
    return failure ?? awaitHealth(context, daemons)
  }
  return () => {
    const timer = setInterval(() => void reportWait(context, screen.status()), REPORT_INTERVAL_MS).unref()
    return group.unlessExited(bringUp).finally(() => clearInterval(timer))
  }
}

const keepDaemon = (
  { launcher: { cluster, group } }: BringUpContext,
  plan: DaemonPlan,
  daemon: LocalDaemon,
): void => {
  const { programs, daemons } = plan
  const needsShutdown = isMemstore(daemon)
  // A test may let an OSD crash, which then recovers from the others.
  const mayLose = group.isTemporary && daemons.filter(({ kind }) => kind === 'osd').length > 1
  const start = () =>
    startDaemon(programs, cluster, daemon, runOptions(programs, daemon), needsShutdown && !group.isTemporary)
  group.keep({
    name: daemon.name,
    log: daemon.log,
    start: needsShutdown ? () => startMarked(daemon, start) : start,
    needsShutdown,
    beforeRestart: () => {
      const problem = mayLose ? undefined : lossProblem([daemon])
      return Promise.resolve(problem === undefined ? E.right(undefined) : E.left(problem))
    },
    wantsRestart: hasTriedRespawn,
  })
}

/** Says what the start waits for, and what the monitors find wrong. The status line is shown only on a terminal. */
const reportWait = async (
  { launcher: { cluster, group }, screen, startedMs }: BringUpContext,
  status: string,
): Promise<void> => {
  const { directory } = cluster
  const health = E.toUnion(await runQuorumCommand(directory, ['health'])).trim()
  if (!group.isStopping())
    screen.print(
      `still starting after ${secondsSince(startedMs)}: ${status.replace(/^[\d.]+ s: /, '')}; ${health}; the logs are in ${directory}`,
    )
}

/**
 * Takes the processes of the last run out of the maps, and undoes `full`. In a copy of a running cluster, the maps have the addresses of the
 * original's daemons, which accept the copy's keys.
 */
const endLastRun = async (
  cluster: ClusterFiles,
  kept: readonly LocalDaemon[],
): Promise<E.Either<string, void>> => {
  if (kept.length === 0) return E.right(undefined)
  // One after another, because a standby replaces the daemon before it. A refusal leaves the daemon until its successor has started.
  for (const { kind, id } of kept)
    if (kind !== 'osd') await runQuorumCommand(cluster.directory, [kind, 'fail', id])
  if (!kept.some(({ kind }) => kind === 'osd')) return E.right(undefined)
  const map = await readOsdmap(cluster)
  if (E.isLeft(map)) return map
  const up = upOsdsOf(map.right).filter((name) => kept.some((daemon) => daemon.name === name))
  const down = await runCommands(
    cluster,
    up.length === 0 ? [] : [['osd', 'down', ...up, '--definitely-dead']],
  )
  return E.isLeft(down) ? down : restoreRatios(cluster, map.right)
}

/** The conditions under which a cluster counts as ready. */
interface ReadinessCheck {
  readonly stepsOf: (state: ClusterState) => Promise<readonly StartupStep[]>
  /** Whether the health warnings have to clear too. */
  readonly needsHealth: boolean
  readonly pollMs: number
}

const createReadinessCheck = (
  { directory }: ClusterFiles,
  daemons: readonly LocalDaemon[],
): ReadinessCheck => {
  const countOf = (wanted: DaemonKind): number => daemons.filter(({ kind }) => kind === wanted).length
  const counts = { mgr: countOf('mgr'), osd: countOf('osd'), mds: countOf('mds') }
  if (!hasSimulation(directory))
    return {
      stepsOf: (state) => Promise.resolve(stepsOf(state, counts)),
      // A cluster without a manager may have a permanent warning, so do not wait for its health.
      needsHealth: counts.mgr > 0,
      pollMs: POLL_MS,
    }
  return {
    stepsOf: async (state) => {
      const status = await sendSimulationRequest(directory, { prefix: 'status' })
      return simulationSteps(state, counts.mgr, E.isRight(status) ? status.right : undefined)
    },
    // A simulation may be unhealthy on purpose, so do not wait for its warnings to clear.
    needsHealth: false,
    pollMs: SIMULATION_POLL_MS,
  }
}

const awaitHealth = async (
  context: BringUpContext,
  daemons: readonly LocalDaemon[],
): Promise<E.Either<string, void>> => {
  const { launcher, screen, startedMs } = context
  const { cluster, group } = launcher
  const readiness = createReadinessCheck(cluster, daemons)
  const announcedSteps = new Set<string>()
  const seconds = (): string => secondsSince(startedMs)
  let deadlineMs = awakeMs() + WAIT_MS
  let doneCount = 0
  let completeSinceMs: number | undefined
  let statusText = 'waiting for a reply from the monitors'
  while (!group.isStopping() && awakeMs() < deadlineMs) {
    const state = await queryClusterState(cluster.directory, daemons)
    if (state !== undefined) {
      const steps = await readiness.stepsOf(state)
      for (const step of steps)
        if (isStepComplete(step) && !announcedSteps.has(step.what)) {
          announcedSteps.add(step.what)
          screen.print(`${describeStep(step)} after ${seconds()}`)
        }
      // Extend the deadline whenever there is progress: thousands of simulated OSDs take minutes to boot on a busy machine.
      const count = steps.reduce((sum, step) => sum + step.count, 0)
      if (count > doneCount) [doneCount, deadlineMs] = [count, awakeMs() + WAIT_MS]
      const pendingSteps = steps.filter((step) => !isStepComplete(step))
      // Health counts only when all steps are done: until then the monitors' report may be outdated.
      if (pendingSteps.length === 0 && state.isSettled) {
        screen.print(`${state.health} after ${seconds()}`)
        return E.right(undefined)
      }
      if (pendingSteps.length === 0 && !readiness.needsHealth) return E.right(undefined)
      statusText = pendingSteps.length === 0 ? state.health : pendingSteps.map(describeStep).join(', ')
      completeSinceMs = pendingSteps.length === 0 ? (completeSinceMs ?? awakeMs()) : undefined
      if (awakeMs() - (completeSinceMs ?? awakeMs()) > WARNING_WAIT_MS) break
    }
    screen.setStatus(`${seconds()}: ${statusText}`)
    await sleep(readiness.pollMs)
  }
  if (group.isStopping()) return E.right(undefined)
  const message = `after ${seconds()}: ${statusText}`
  if (completeSinceMs === undefined) return E.left(message)
  screen.print(message)
  return E.right(undefined)
}
