/**
 * Returns a running cluster to how it has started: no fault, every daemon running, its first pools and buckets empty, and the others gone.
 * It ends with a probe, because a test can leave more than any list of faults has.
 *
 * A pool is emptied by replacing it. That also frees what no listing shows: snapshots, the parts of interrupted uploads, and objects that
 * wait for the gateway's garbage collector.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { copyFileSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CUT_OFF } from '#daemon/net/cut-off.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { queryClusterState } from '../daemon/cluster-state.ts'
import { awaitDaemon } from '../daemon/daemon-control.ts'
import { createFileSystem, hasActiveFileSystem, removeFileSystems } from '../daemon/file-system.ts'
import { existingDaemons } from '../daemon/local-daemons.ts'
import { askDaemon, daemonOption, readOsdmap } from '../daemon/osd-dump.ts'
import { awaitOsdUp, awaitSettled, endSlowness, isEmptyPool } from '../daemon/osd-faults.ts'
import { createPools } from '../daemon/pools.ts'
import { removePools } from '../daemon/remove-pools.ts'
import { type Commands, runCommands } from '../first-commands.ts'
import { replaceBuckets } from '../gateway/gateway-buckets.ts'
import { hasGateway, type ServedCluster } from '../gateway/gateway-client.ts'
import {
  createGatewayPools,
  DATA_POOL,
  isGatewayMetadata,
  replaceGatewayPool,
} from '../gateway/gateway-pools.ts'
import type { LocalCluster } from '../local-cluster.ts'
import { isIntactMember, queryMonitorStatus } from '../process/monitor-process.ts'
import type { ProcessGroup } from '../process/process-group.ts'
import { isResetUnfinished, readList, resetMarker } from '../remembered-list.ts'
import { awaitGoal } from './await-goal.ts'
import { rememberPlaces } from './crush-places.ts'
import type { Launcher } from './launcher.ts'
import { blocklistFaults, mapFaults, simulatedMap } from './map-faults.ts'
import { probe } from './probe.ts'
import { resetSimulation } from './reset-simulation.ts'

type Outcome = Promise<E.Either<string, unknown>>
type Step = (cluster: LocalCluster & ServedCluster, group: ProcessGroup, launcher: Launcher) => Outcome

const WAIT_SECONDS = 120
/** Several ticks of a monitor. */
const TRIM_SECONDS = 30
const FENCE_SECONDS = 120
const OSD_START_ATTEMPTS = 5
/** The manager's own pool, before and since release 17. */
const MANAGER_POOLS = ['device_health_metrics', '.mgr']
/** A longer log replaces NAME.old.log. */
const LOG_BYTES_MAX = 8 << 20
const DONE = E.right(undefined)

const all = async (outcomes: readonly Outcome[]): Outcome =>
  (await Promise.all(outcomes)).find(E.isLeft) ?? DONE

const inTurn = ({ directory }: LocalCluster, commands: Commands): Outcome =>
  TE.traverseSeqArray((words: readonly string[]) => () => runQuorumCommand(directory, words))(commands)()

const namesOf = (group: ProcessGroup, kind: string): readonly string[] =>
  group.daemonNames.filter((name) => name.split('.')[0] === kind)

/** Starts those daemons of a kind that have exited, and waits for them. */
const startAll =
  (kind: string): Step =>
  (cluster, group) =>
    all(
      namesOf(group, kind)
        .filter((name) => !group.isRunning(name))
        .map(async (name) => {
          const started = await group.start(name)
          return E.isLeft(started)
            ? started
            : awaitDaemon(cluster, name, () => Promise.resolve(group.isRunning(name)))
        }),
    )

const resumeAll: Step = (_, group) =>
  all(
    group.daemonNames
      .filter((name) => group.isPaused(name))
      .map((name) => Promise.resolve(group.resume(name))),
  )

/** A monitor that does not allow partitions refuses the request, and has none. */
const heal: Step = async (cluster, group) =>
  E.right(
    await Promise.all(group.running('mon').map(({ name }) => askDaemon(cluster, name, { prefix: CUT_OFF }))),
  )

const awaitQuorum: Step = ({ monitors }) =>
  awaitGoal('not all monitors are in the quorum', WAIT_SECONDS, async () => {
    const statuses = await Promise.all(monitors.map((monitor) => queryMonitorStatus(monitor)))
    const missing = monitors.find((_, i) => {
      const status = statuses[i]
      return !isIntactMember(status) || status.quorum.length < monitors.length
    })
    return E.right(missing && `mon.${missing.name} has no quorum of all`)
  })

/**
 * Kills the daemons that a fault has damaged, which then start with the others. A gateway or a manager that has been blocklisted has lost its
 * watches, and an OSD exits whenever it learns of `osd stop`.
 */
const undoMapFaults: Step = async (cluster, group) => {
  const map = await readOsdmap(cluster)
  if (E.isLeft(map)) return map
  const damaged = [
    ...(blocklistFaults(map.right).length > 0 ? ['rgw', ...namesOf(group, 'mgr')] : []),
    ...map.right.osds.flatMap(({ osd, state }) => (state.includes('stop') ? `osd.${osd}` : [])),
  ]
  await Promise.all(damaged.map((name) => group.kill(name)))
  const faults = await mapFaults(cluster, map.right)
  return E.isLeft(faults) ? faults : all(faults.right.map(({ undo }) => inTurn(cluster, undo)))
}

/**
 * After `osd stop`, an OSD also exits at its start if it gets a new osdmap before it has booted. It has stored that map by then.
 * Source: ceph src/osd/OSD.cc _committed_osd_maps.
 */
const startOsds: Step = async (...args) => {
  for (let attempt = 1; ; attempt++) {
    const started = await startAll('osd')(...args)
    if (E.isRight(started) || attempt === OSD_START_ATTEMPTS) return started
  }
}

const restoreOsds: Step = (cluster, group) =>
  all(
    namesOf(group, 'osd').map(async (name) => {
      const up = await awaitOsdUp(cluster, name)
      return E.isLeft(up) ? up : endSlowness(cluster, name)
    }),
  )

const restoreManagers: Step = async (cluster, group, launcher) => {
  const names = namesOf(group, 'mgr')
  if (names.every((name) => group.isRunning(name))) return DONE
  const started = await startAll('mgr')(cluster, group, launcher)
  if (E.isLeft(started)) return started
  const managers = existingDaemons(cluster).filter(({ kind }) => kind === 'mgr')
  return awaitGoal('the managers are not back', WAIT_SECONDS, async () => {
    const count = (await queryClusterState(cluster.directory, managers))?.ready.mgr ?? 0
    return E.right(count >= names.length ? undefined : `${count} of ${names.length} are ready`)
  })
}

const removeDataPools = (cluster: LocalCluster): Outcome => {
  // The pools of a simulation have no objects.
  const simulated = simulatedMap(cluster)?.pools
  const keepsGateway = hasGateway(cluster)
  return removePools(
    cluster,
    ({ pool, pool_name: name }) =>
      simulated?.has(BigInt(pool)) !== true &&
      !MANAGER_POOLS.includes(name) &&
      !(keepsGateway && isGatewayMetadata(name)),
  )
}

/** Each reset fences the active MDS, whose pools are then gone. Fences that last a day would make each osdmap larger than the one before. */
const removeData: Step = async (cluster) => {
  const before = await readOsdmap(cluster)
  if (E.isLeft(before)) return before
  const failed = await removeFileSystems(cluster)
  const after = E.isLeft(failed) ? failed : await readOsdmap(cluster)
  if (E.isLeft(after)) return after
  const removed = await removeDataPools(cluster)
  const fences = Object.keys(after.right.blocklist).filter((address) => !(address in before.right.blocklist))
  const shorten = (address: string) =>
    inTurn(cluster, [
      // An entry that exists keeps its end. Source: ceph src/osd/OSDMap.cc apply_incremental.
      ['osd', 'blocklist', 'rm', address],
      ['osd', 'blocklist', 'add', address, String(FENCE_SECONDS)],
    ])
  return E.isLeft(removed) ? removed : all(fences.map(shorten))
}

/** One start may have named a pool with its application, and another without. */
const firstPools = (cluster: LocalCluster): E.Either<string, readonly string[]> =>
  E.map((pools: readonly string[]) => {
    const isRepeated = (pool: string): boolean => pools.some((other) => other.startsWith(`${pool}:`))
    return [
      ...new Map(
        pools.filter((pool) => !isRepeated(pool)).map((pool) => [pool.split(':')[0], pool]),
      ).values(),
    ]
  })(readList(cluster, 'pools'))

const createFirstPools: Step = (cluster) => {
  const pools = firstPools(cluster)
  if (E.isLeft(pools)) return Promise.resolve(pools)
  return all([
    createPools(cluster, pools.right),
    createFileSystem(cluster, existingDaemons(cluster)),
    ...(cluster.gateway ? [createGatewayPools(cluster)] : []),
  ])
}

const restoreS3User: Step = async (_, __, { gateway }) => (await gateway?.restoreUser()) ?? DONE

/** To delete an object with versions, the gateway first creates it if it is missing. A request that a fault has held back may write, too. */
const resetBuckets: Step = async (cluster) => {
  if (cluster.gateway === undefined) return DONE
  return replaceBuckets(cluster, async () => {
    if (await isEmptyPool(cluster, DATA_POOL)) return DONE
    const replaced = await replaceGatewayPool(cluster, DATA_POOL)
    return E.isLeft(replaced) ? replaced : awaitSettled(cluster)
  })
}

const awaitFileSystem: Step = (cluster, group) =>
  awaitGoal('the file system is not back', WAIT_SECONDS, async () =>
    E.right(
      namesOf(group, 'mds').length === 0 || (await hasActiveFileSystem(cluster))
        ? undefined
        : 'no metadata server is active',
    ),
  )

/**
 * Lets the monitors trim the osdmaps before `epoch`, in which all PGs were clean, if they have enough of them for that. By themselves they would
 * wait for beacons that cover every pool, which come less often than resets, and only with a manager.
 * Source: ceph src/mon/OSDMonitor.cc get_trim_to; src/mon/PaxosService.cc maybe_trim; src/osd/OSD.cc collect_pg_stats.
 */
const trimOsdmaps = async (
  cluster: LocalCluster,
  monitors: readonly string[],
  epoch: number,
): Promise<void> => {
  const [kept, least, isBlocked] = await Promise.all(
    ['mon_min_osdmap_epochs', 'paxos_service_trim_min', 'mon_debug_block_osdmap_trim'].map((option) =>
      daemonOption(cluster, monitors[0] ?? '', option),
    ),
  )
  const old = epoch - 1 - Number(kept) - Number(least)
  const isKept = async () =>
    E.isRight(await runQuorumCommand(cluster.directory, ['osd', 'getmap', String(old)]))
  if (!(old > 0) || isBlocked === 'true' || !(await isKept())) return
  const tell = (request: object) =>
    Promise.all(
      monitors.map((name) => askDaemon(cluster, name, { var: 'mon_osd_force_trim_to', ...request })),
    )
  await tell({ prefix: 'config set', val: [String(epoch - 1)] })
  // The next test does not depend on it, and the next reset tries again.
  await awaitGoal('', TRIM_SECONDS, async () => E.right((await isKept()) ? 'kept' : undefined))
  await tell({ prefix: 'config unset' })
}

const settleOsds: Step = async (cluster, group) => {
  if (namesOf(group, 'osd').length === 0) return DONE
  const map = await readOsdmap(cluster)
  if (E.isLeft(map)) return map
  const settled = await awaitSettled(cluster)
  return E.isLeft(settled)
    ? settled
    : trimOsdmaps(cluster, namesOf(group, 'mon'), map.right.epoch).then(E.right)
}

const probeAll: Step = async (cluster) => {
  const pools = firstPools(cluster)
  return E.isLeft(pools) ? pools : probe(cluster, pools.right)
}

/** The daemons keep their logs open, and append to them. */
const rotateLogs: Step = ({ directory }) =>
  Promise.resolve(
    trySystemCall(() => {
      for (const path of readdirSync(directory).map((name) => join(directory, name)))
        if (/(?<!\.old)\.log$/.test(path) && statSync(path).size > LOG_BYTES_MAX) {
          copyFileSync(path, path.replace(/\.log$/, '.old.log'))
          truncateSync(path)
        }
    }),
  )

/** The data goes before anything is written, because the OSDs may really be full. */
const STEPS: readonly Step[] = [
  rotateLogs,
  resumeAll,
  heal,
  startAll('mon'),
  awaitQuorum,
  undoMapFaults,
  startOsds,
  restoreOsds,
  restoreManagers,
  removeData,
  resetSimulation,
  createFirstPools,
  settleOsds,
  startAll('mds'),
  startAll('rgw'),
  restoreS3User,
  resetBuckets,
  awaitFileSystem,
  probeAll,
]

const runSteps = async (launcher: Launcher, steps: readonly Step[]): Outcome => {
  const { group } = launcher
  for (const step of steps) {
    const result = group.isStopping() ? undefined : await step(launcher.served, group, launcher)
    if (result === undefined || group.isStopping())
      return E.left('the cluster has been stopped; its next start finishes the reset')
    if (E.isLeft(result)) return result
  }
  return DONE
}

/** A reset that has failed by itself is over: a later start must not delete what has been written since. Errors: a message for the user. */
export const resetCluster = async (launcher: Launcher): Outcome => {
  const marker = resetMarker(launcher.cluster)
  const atMarker = (call: () => void) => E.mapLeft((why: string) => `${marker}: ${why}`)(trySystemCall(call))
  const marked = atMarker(() => writeFileSync(marker, '', { flush: true }))
  if (E.isLeft(marked)) return marked
  const result = await runSteps(launcher, STEPS)
  if (launcher.group.isStopping()) return result
  const ended = atMarker(() => rmSync(marker))
  return E.isLeft(result) ? result : ended
}

/**
 * The part of a start that needs a quorum. It finishes a reset that was interrupted, beginning with the steps without which the daemons might
 * not come up. Errors: a message for the user.
 */
export const completeStart = (
  launcher: Launcher,
  firstCommands: Commands,
  bringUp: () => Outcome,
  print: (text: string) => void,
): Outcome => {
  const start: readonly Step[] = [(cluster) => runCommands(cluster, firstCommands), bringUp, rememberPlaces]
  if (!isResetUnfinished(launcher.cluster)) return runSteps(launcher, start)
  print('finishing a reset that was interrupted')
  return runSteps(launcher, [undoMapFaults, removeData, ...start, () => resetCluster(launcher)])
}
