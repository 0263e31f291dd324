/**
 * Returns a running cluster to how it has started: no fault, every daemon running, its first pools and buckets empty, and the others gone.
 *
 * A pool is emptied by replacing it. That also frees what no listing shows: snapshots, the parts of interrupted uploads, and objects that
 * wait for the gateway's garbage collector.
 */
import * as E from 'fp-ts/lib/Either.js'
import { copyFileSync, readdirSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { CUT_OFF } from '#daemon/net/cut-off.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { queryClusterState } from '../daemon/cluster-state.ts'
import { awaitDaemon } from '../daemon/daemon-control.ts'
import { createFileSystem, hasActiveFileSystem, removeFileSystems } from '../daemon/file-system.ts'
import { existingDaemons } from '../daemon/local-daemons.ts'
import { askDaemon, readOsdmap } from '../daemon/osd-dump.ts'
import { awaitOsdUp, awaitSettled, endSlowness, isEmptyPool } from '../daemon/osd-faults.ts'
import { createPools } from '../daemon/pools.ts'
import { removePools } from '../daemon/remove-pools.ts'
import { runCommands } from '../first-commands.ts'
import { replaceBuckets } from '../gateway/gateway-buckets.ts'
import { hasGateway } from '../gateway/gateway-client.ts'
import {
  createGatewayPools,
  DATA_POOL,
  isGatewayMetadata,
  replaceGatewayPool,
} from '../gateway/gateway-pools.ts'
import type { LocalCluster } from '../local-cluster.ts'
import { isIntactMember, queryMonitorStatus } from '../process/monitor-process.ts'
import type { ProcessGroup } from '../process/process-group.ts'
import { readList } from '../remembered-list.ts'
import { awaitGoal } from './await-goal.ts'
import { mapFaults, simulatedMap } from './map-faults.ts'
import { resetSimulation } from './reset-simulation.ts'

type Outcome = Promise<E.Either<string, unknown>>
type Step = (cluster: LocalCluster, group: ProcessGroup) => Outcome

const WAIT_SECONDS = 120
/** The manager's own pool, before and since release 17. */
const MANAGER_POOLS = ['device_health_metrics', '.mgr']
/** A longer log replaces NAME.old.log. */
const LOG_BYTES_MAX = 8 << 20
const DONE = E.right(undefined)

const all = async (outcomes: readonly Outcome[]): Outcome =>
  (await Promise.all(outcomes)).find(E.isLeft) ?? DONE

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

const undoMapFaults: Step = async (cluster) => {
  const map = await readOsdmap(cluster)
  return E.isLeft(map)
    ? map
    : runCommands(
        cluster,
        mapFaults(cluster, map.right).flatMap(({ undo }) => undo),
      )
}

const restoreOsds: Step = (cluster, group) =>
  all(
    namesOf(group, 'osd').map(async (name) => {
      const up = await awaitOsdUp(cluster, name)
      return E.isLeft(up) ? up : endSlowness(cluster, name)
    }),
  )

const restoreManagers: Step = async (cluster, group) => {
  const names = namesOf(group, 'mgr')
  if (names.every((name) => group.isRunning(name))) return DONE
  const started = await startAll('mgr')(cluster, group)
  if (E.isLeft(started)) return started
  const managers = existingDaemons(cluster).filter(({ kind }) => kind === 'mgr')
  return awaitGoal('the managers are not back', WAIT_SECONDS, async () => {
    const count = (await queryClusterState(cluster.directory, managers))?.ready.mgr ?? 0
    return E.right(count >= names.length ? undefined : `${count} of ${names.length} are ready`)
  })
}

const removeData: Step = (cluster) => {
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

const createFirstPools: Step = (cluster) => {
  const pools = readList(cluster, 'pools')
  if (E.isLeft(pools)) return Promise.resolve(pools)
  // One start may have named a pool with its application, and another without.
  const isRepeated = (pool: string): boolean => pools.right.some((other) => other.startsWith(`${pool}:`))
  const byName = new Map(
    pools.right.filter((pool) => !isRepeated(pool)).map((pool) => [pool.split(':')[0], pool]),
  )
  return all([
    createPools(cluster, [...byName.values()]),
    createFileSystem(cluster, existingDaemons(cluster)),
    ...(hasGateway(cluster) ? [createGatewayPools(cluster)] : []),
  ])
}

/** To delete an object with versions, the gateway first creates it if it is missing. A request that a fault has held back may write, too. */
const resetBuckets: Step = async (cluster) => {
  if (!hasGateway(cluster)) return DONE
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
 * Waits for the OSDs, and lets the monitors trim the osdmaps from before. They would wait for beacons that cover every pool, which come
 * less often than resets, and only with a manager. Source: ceph src/mon/OSDMonitor.cc get_trim_to; src/osd/OSD.cc collect_pg_stats.
 */
const settleOsds: Step = async (cluster, group) => {
  if (namesOf(group, 'osd').length === 0) return DONE
  const map = await readOsdmap(cluster)
  if (E.isLeft(map)) return map
  const settled = await awaitSettled(cluster)
  if (E.isLeft(settled)) return settled
  const request = { prefix: 'config set', var: 'mon_osd_force_trim_to', val: [String(map.right.epoch)] }
  return E.right(await Promise.all(namesOf(group, 'mon').map((name) => askDaemon(cluster, name, request))))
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
  startAll('osd'),
  restoreOsds,
  restoreManagers,
  removeFileSystems,
  removeData,
  resetSimulation,
  createFirstPools,
  settleOsds,
  startAll('mds'),
  startAll('rgw'),
  resetBuckets,
  awaitFileSystem,
]

const lastResets = new WeakMap<ProcessGroup, Promise<unknown>>()

/** Resets run one after another. Errors: a message for the user. */
export const resetCluster = (cluster: LocalCluster, group: ProcessGroup): Promise<E.Either<string, void>> => {
  const run = async (): Promise<E.Either<string, void>> => {
    for (const step of STEPS) {
      const result = group.isStopping() ? E.left('the cluster has been stopped') : await step(cluster, group)
      if (E.isLeft(result)) return result
    }
    return DONE
  }
  const reset = (lastResets.get(group) ?? Promise.resolve()).then(run, run)
  lastResets.set(group, reset)
  return reset
}
