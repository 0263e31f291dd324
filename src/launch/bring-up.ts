/** Brings up Ceph's own daemons beside a quorum: creates the new ones, starts all of them, and waits until they are ready. */
import * as E from 'fp-ts/lib/Either.js'
import { setTimeout as sleep } from 'node:timers/promises'
import { awakeMs } from '../node/os/clock.ts'
import { askQuorum } from '../client/ceph-command.ts'
import { startDaemon, type CephPrograms } from './ceph-programs.ts'
import {
  type ClusterState,
  describeStep,
  isDone,
  simulationSteps,
  stateOf,
  type Step,
  stepsOf,
} from './cluster-state.ts'
import { startGateway } from './gateway.ts'
import { type ClusterFiles, disabledModules } from './local-cluster.ts'
import type { DaemonKind, LocalDaemon } from './local-daemons.ts'
import {
  isComplete,
  runOptions,
  createOsdStore,
  registerDaemon,
  setPoolSize,
  type OsdStore,
} from './create-daemons.ts'
import { createPools } from './pools.ts'
import type { ProcessGroup } from './process-group.ts'
import type { Screen } from './screen.ts'
import { askSimulation, hasSimulation, startSimulation } from './simulation.ts'

/** The planned daemons of a cluster. */
export interface DaemonPlan {
  readonly programs: CephPrograms
  readonly daemons: readonly LocalDaemon[]
  /** The object store of new OSDs. */
  readonly store: OsdStore
  /** The pools to create, as NAME[:APPLICATION]. */
  readonly pools?: readonly string[]
  readonly rgw?: boolean
}

interface BringUp {
  readonly cluster: ClusterFiles
  readonly group: ProcessGroup
  readonly screen: Screen
  /** Start time of the command, in milliseconds. */
  readonly startedMs: number
}

const POLL_MS = 150
/** A simulation is polled less often: each query makes the manager count all PGs. */
const SIMULATION_POLL_MS = 500
/** After this time without progress, the wait ends with a report of what is missing. */
const WAIT_MS = 180_000
/** Warnings that remain this long after everything else is done may be permanent. */
const WARNING_WAIT_MS = 30_000
const FILE_SYSTEM = 'cephfs'
const PGS = '16'

const secondsSince = (startedMs: number): string => `${((awakeMs() - startedMs) / 1000).toFixed(1)} s`

/**
 * Starts with the work that needs no monitors. The returned function does the rest, once there is a quorum.
 * Errors: a message for the user about what is missing.
 */
export const bringUpDaemons = (up: BringUp, plan: DaemonPlan): (() => Promise<E.Either<string, void>>) => {
  const { cluster, group, screen } = up
  const { programs, daemons, store, pools = [], rgw = false } = plan
  const osds = daemons.filter(({ kind }) => kind === 'osd')
  const stores = new Map(osds.map((osd) => [osd, createOsdStore(programs, cluster, group, osd, store)]))
  const start = async (daemon: LocalDaemon): Promise<E.Either<string, void>> => {
    const created = await stores.get(daemon)
    if (created !== undefined && E.isLeft(created)) return created
    const registered = await registerDaemon(cluster, daemon)
    if (E.isLeft(registered) || group.isStopping()) return registered
    const child = startDaemon(programs, cluster, daemon, runOptions(daemon))
    group.add({ name: daemon.name, log: daemon.log, child })
    return registered
  }
  const serveS3 = async (): Promise<E.Either<string, void>> =>
    E.map((url: string) => screen.print(`S3 at ${url} after ${secondsSince(up.startedMs)}`))(
      await startGateway(programs, cluster, group),
    )
  return async () => {
    const modules = daemons.some(({ kind }) => kind === 'mgr') ? disabledModules(cluster) : ''
    if (modules !== '')
      screen.print(`manager modules that are left out (--set mgr_disabled_modules= loads all): ${modules}`)
    screen.setStatus('making and starting the daemons')
    const isNew = osds.some((osd) => !isComplete(osd))
    const sized = isNew ? await setPoolSize(cluster, osds.length) : E.right(undefined)
    if (E.isLeft(sized)) return sized
    const simulated = await startSimulation(cluster.directory, group, !daemons.some(isComplete))
    if (E.isLeft(simulated)) return simulated
    const started = await Promise.all([...daemons.map(start), createPools(cluster, pools)])
    const failure =
      started.find(E.isLeft) ??
      (await Promise.all([createFileSystem(cluster, daemons), ...(rgw ? [serveS3()] : [])])).find(E.isLeft)
    if (group.isStopping()) return E.right(undefined)
    return failure ?? awaitHealth(up, daemons)
  }
}

/** Creates a file system for the metadata servers when the cluster has none. */
const createFileSystem = async (
  { directory }: ClusterFiles,
  daemons: readonly LocalDaemon[],
): Promise<E.Either<string, unknown>> => {
  if (!daemons.some(({ kind }) => kind === 'mds')) return E.right(undefined)
  const found = await askQuorum(directory, ['fs', 'ls'], { format: 'json' })
  if (E.isLeft(found) || found.right.trim() !== '[]') return found
  const pools = [`${FILE_SYSTEM}.meta`, `${FILE_SYSTEM}.data`]
  const created = await Promise.all(
    pools.map((pool) => askQuorum(directory, ['osd', 'pool', 'create', pool, PGS])),
  )
  return created.find(E.isLeft) ?? askQuorum(directory, ['fs', 'new', FILE_SYSTEM, ...pools])
}

/** When a cluster counts as ready. */
interface Goal {
  readonly stepsOf: (state: ClusterState) => Promise<readonly Step[]>
  /** Whether the health warnings have to clear too. */
  readonly needsHealth: boolean
  /** Why the goal cannot be reached any more; undefined while it can. */
  readonly failure: () => string | undefined
  readonly pollMs: number
}

const goalOf = ({ cluster: { directory }, group }: BringUp, daemons: readonly LocalDaemon[]): Goal => {
  const countOf = (wanted: DaemonKind): number => daemons.filter(({ kind }) => kind === wanted).length
  const counts = { mgr: countOf('mgr'), osd: countOf('osd'), mds: countOf('mds') }
  if (!hasSimulation(directory))
    return {
      stepsOf: (state) => Promise.resolve(stepsOf(state, counts)),
      // A cluster without a manager has a permanent warning.
      needsHealth: counts.mgr > 0,
      failure: () => undefined,
      pollMs: POLL_MS,
    }
  return {
    stepsOf: async (state) => {
      const status = await askSimulation(directory, { prefix: 'status' })
      return simulationSteps(state, counts.mgr, E.isRight(status) ? status.right : undefined)
    },
    // A simulation may have any warning.
    needsHealth: false,
    failure: () => (group.running('osd').length === 0 ? 'the simulated OSDs have ended' : undefined),
    pollMs: SIMULATION_POLL_MS,
  }
}

const awaitHealth = async (up: BringUp, daemons: readonly LocalDaemon[]): Promise<E.Either<string, void>> => {
  const { cluster, group, screen, startedMs } = up
  const goal = goalOf(up, daemons)
  const announced = new Set<string>()
  const seconds = (): string => secondsSince(startedMs)
  let deadlineMs = awakeMs() + WAIT_MS
  let doneCount = 0
  let completeSince: number | undefined
  let missing = 'an answer of the monitors'
  while (!group.isStopping() && awakeMs() < deadlineMs) {
    const state = await stateOf(cluster.directory, daemons)
    if (state !== undefined) {
      const steps = await goal.stepsOf(state)
      for (const step of steps)
        if (isDone(step) && !announced.has(step.what)) {
          announced.add(step.what)
          screen.print(`${describeStep(step)} after ${seconds()}`)
        }
      // Thousands of simulated OSDs take minutes on a busy machine.
      const count = steps.reduce((sum, step) => sum + step.count, 0)
      if (count > doneCount) [doneCount, deadlineMs] = [count, awakeMs() + WAIT_MS]
      const rest = steps.filter((step) => !isDone(step))
      // Health counts only when all steps are done: until then the monitors' report may be outdated.
      if (rest.length === 0 && state.isSettled) {
        screen.print(`${state.health} after ${seconds()}`)
        return E.right(undefined)
      }
      if (rest.length === 0 && !goal.needsHealth) return E.right(undefined)
      missing = rest.length === 0 ? state.health : rest.map(describeStep).join(', ')
      completeSince = rest.length === 0 ? (completeSince ?? awakeMs()) : undefined
      if (awakeMs() - (completeSince ?? awakeMs()) > WARNING_WAIT_MS) break
    }
    screen.setStatus(`${seconds()}: ${missing}`)
    const failure = goal.failure()
    if (failure !== undefined) return E.left(failure)
    await sleep(goal.pollMs)
  }
  if (group.isStopping()) return E.right(undefined)
  const message = `after ${seconds()}: ${missing}`
  if (completeSince === undefined) return E.left(message)
  screen.print(message)
  return E.right(undefined)
}
