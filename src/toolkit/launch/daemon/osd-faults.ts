/**
 * The faults of OSDs that a test can inject, for the library and the command line. Each function returns when its fault is in effect, or is
 * over. OSDs are asked at their admin sockets, because a cluster may have no manager, and a manager's statistics are seconds old.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { decodeJson } from '#base/decode-json.ts'
import { awaitGoal } from '../control/await-goal.ts'
import { runCommands } from '../first-commands.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import { hasSimulation, sendSimulationRequest } from '../simulation.ts'
import { queryClusterState } from './cluster-state.ts'
import { existingDaemons } from './local-daemons.ts'
import { askDaemon, daemonOption, type OsdDump, RATIOS, readOsdmap, upOsdsOf } from './osd-dump.ts'

export const WAIT_SECONDS = 120
const SLOW_SECONDS_MAX = 60
const [DELAY_MAX, DELAY_PROBABILITY] = ['ms_inject_delay_max', 'ms_inject_delay_probability']

type Outcome = Promise<E.Either<string, void>>

const OsdStatus = t.type({ state: t.string, newest_map: t.union([t.number, t.string]) })
const PgStates = t.type({ pgs: t.array(t.type({ pg: t.string, currently: t.string })) })
const PgQuery = t.type({
  epoch: t.number,
  state: t.string,
  info: t.type({ stats: t.type({ stat_sum: t.type({ num_objects: t.number }) }) }),
})

const osdNamesOf = (cluster: ClusterFiles): readonly string[] =>
  existingDaemons(cluster).flatMap(({ kind, name }) => (kind === 'osd' ? name : []))

/** Polls until `obstacleOf` returns undefined. */
const awaitOsdmap = (
  cluster: ClusterFiles,
  failure: string,
  seconds: number,
  obstacleOf: (map: OsdDump) => Promise<string | undefined>,
): Outcome =>
  awaitGoal(failure, seconds, async () => {
    const map = await readOsdmap(cluster)
    return E.isLeft(map) ? map : E.right(await obstacleOf(map.right))
  })

/** Names an OSD that is not active with `map`. An idle OSD would fetch that map only seconds later. */
const laggingOsd = async (cluster: ClusterFiles, map: OsdDump, names = upOsdsOf(map)) => {
  const obstacles = names.map(async (name) => {
    await askDaemon(cluster, name, { prefix: 'get_latest_osdmap' })
    const status = decodeJson(OsdStatus, await askDaemon(cluster, name, { prefix: 'status' }))
    if (status === undefined) return `${name} does not reply`
    return status.state === 'active' && Number(status.newest_map) >= map.epoch
      ? undefined
      : `${name} is ${status.state}`
  })
  return (await Promise.all(obstacles)).find((obstacle) => obstacle !== undefined)
}

/** Waits until an OSD that was paused serves again. It may have been marked down meanwhile, and must then boot. */
export const awaitOsdUp = (cluster: ClusterFiles, name: string): Outcome =>
  awaitOsdmap(cluster, `${name} is not back`, WAIT_SECONDS, async (map) =>
    upOsdsOf(map).includes(name) ? laggingOsd(cluster, map, [name]) : 'it is marked down',
  )

/**
 * Delays each message from clients, by a random time with the mean `seconds`; `runOptions` prepares the OSD for that.
 * `osd_debug_inject_dispatch_delay_*` would block a thread for each message, so that the delays add up without limit.
 * Source: ceph src/msg/async/AsyncConnection.cc maybe_start_delay_thread; ProtocolV2.cc handle_message.
 */
export const slow = async (cluster: ClusterFiles, name: string, seconds: number): Outcome => {
  const names = osdNamesOf(cluster)
  if (!names.includes(name))
    return E.left(
      `only an OSD can be slow, and ${name} is none; the cluster has ${names.join(', ') || 'no OSDs'}`,
    )
  if (typeof seconds !== 'number' || !(seconds >= 0 && seconds <= SLOW_SECONDS_MAX))
    return E.left(`the delay must be 0 to ${SLOW_SECONDS_MAX} seconds, not ${String(seconds)}`)
  for (const [option, value] of Object.entries({
    [DELAY_MAX]: 2 * seconds,
    [DELAY_PROBABILITY]: Math.sign(seconds),
  })) {
    const request = { prefix: 'config set', var: option, val: [String(value)] }
    if (!(await askDaemon(cluster, name, request)).includes('success'))
      return E.left(`${name} does not reply; start or resume it first`)
  }
  return E.right(undefined)
}

/** The mean delay of an OSD in seconds; 0 also if it does not reply. */
export const slownessOf = async (cluster: ClusterFiles, name: string): Promise<number> => {
  const valueOf = async (option: string) => Number((await daemonOption(cluster, name, option)) ?? 0)
  const [max, probability] = await Promise.all([valueOf(DELAY_MAX), valueOf(DELAY_PROBABILITY)])
  return (max * probability) / 2
}

/** Unlike a delay of 0, this keeps the delay that ceph.conf may have. */
export const endSlowness = async (cluster: ClusterFiles, name: string): Outcome => {
  for (const option of [DELAY_PROBABILITY, DELAY_MAX])
    await askDaemon(cluster, name, { prefix: 'config unset', var: option })
  return (await daemonOption(cluster, name, DELAY_MAX)) === undefined
    ? E.left(`${name} does not reply`)
    : E.right(undefined)
}

/** A full cluster has its ratios divided by this. A power of two divides exactly, so nothing has to remember the former ratios. */
const FULL_DIVISOR = 2 ** 40

const setRatios = (cluster: ClusterFiles, map: OsdDump, isFull: boolean): Outcome =>
  runCommands(
    cluster,
    RATIOS.flatMap((name) => {
      const ratio = map[`${name}_ratio`]
      const isDivided = ratio * FULL_DIVISOR <= 1
      const wanted = isFull ? ratio / FULL_DIVISOR : ratio * FULL_DIVISOR
      return isDivided === isFull ? [] : [['osd', `set-${name}-ratio`, wanted.toFixed(30)]]
    }),
  )

/** Undoes `full` when a cluster starts again: the osdmap has kept the ratios, and a gateway or an MDS cannot start without writes. */
export const restoreRatios = (cluster: ClusterFiles, map: OsdDump): Outcome => setRatios(cluster, map, false)

/** An OSD takes the largest of the three ratios for `full`. Source: ceph src/osd/OSD.cc OSDService::recalc_full_state. */
export const full = async (cluster: ClusterFiles, isFull: boolean): Outcome => {
  if (typeof isFull !== 'boolean') return E.left(`full takes true or false, not ${String(isFull)}`)
  if (osdNamesOf(cluster).length === 0) return E.left('only a cluster with OSDs can be full')
  const before = await readOsdmap(cluster)
  if (E.isLeft(before)) return before
  if (isFull && upOsdsOf(before.right).length === 0) return E.left('no OSD is up, so none can become full')
  const result = await setRatios(cluster, before.right, isFull)
  if (E.isLeft(result)) return result
  return awaitOsdmap(
    cluster,
    `the cluster is ${isFull ? 'not' : 'still'} full`,
    WAIT_SECONDS,
    async (map) => {
      const osd = map.osds.find(({ up, state }) => up === 1 && state.includes('full') !== isFull)
      if (osd !== undefined) return `osd.${osd.osd} has not reported the change`
      const isFlagged = ({ flags_names: flags }: OsdDump['pools'][number]): boolean =>
        flags.split(',').includes('full') && (isFull || !flags.includes('full_quota'))
      const pool = map.pools.find((one) => isFlagged(one) !== isFull)
      if (pool === undefined) return laggingOsd(cluster, map)
      return isFull
        ? `pool ${pool.pool} takes writes`
        : `pool ${pool.pool} has an OSD that was full when it went down`
    },
  )
}

/** The states of a primary and of a replica that have nothing to recover. Source: ceph src/osd/PeeringState.h. */
const AT_REST = ['Started/Primary/Active/Clean', 'Started/ReplicaActive/RepNotRecovering']

interface PgCopy {
  readonly osd: string
  readonly id: string
  readonly state: string
}

const pgCopies = async (cluster: ClusterFiles, map: OsdDump): Promise<readonly PgCopy[]> => {
  const copies = upOsdsOf(map).map(async (osd) => {
    const reply = decodeJson(PgStates, await askDaemon(cluster, osd, { prefix: 'dump_pgstate_history' }))
    // The shards of an erasure-coded PG are called 1.0s2 and so on.
    return (reply?.pgs ?? []).map(({ pg, currently }) => ({
      osd,
      id: pg.replace(/s\d+$/, ''),
      state: currently,
    }))
  })
  return (await Promise.all(copies)).flat()
}

const uncleanPgs = (map: OsdDump, copies: readonly PgCopy[]): string | undefined => {
  const atRest = Map.groupBy(
    copies.filter(({ state }) => AT_REST.includes(state)),
    ({ id }) => id,
  )
  const pgs = map.pools.flatMap(({ pool, pg_num: length, size }) =>
    Array.from({ length }, (_, seed) => (atRest.get(`${pool}.${seed.toString(16)}`)?.length ?? 0) >= size),
  )
  const count = Math.max(pgs.filter((isClean) => !isClean).length, map.pg_temp.length)
  const down = map.osds.filter(({ up }) => up === 0).map(({ osd }) => `; osd.${osd} is down`)
  return count === 0 ? undefined : `${count} of ${pgs.length} are not${down.join('')}`
}

const hasPool = ({ pools }: OsdDump, { id }: PgCopy): boolean =>
  pools.some(({ pool }) => id.startsWith(`${pool}.`))

const queryPg = async (cluster: ClusterFiles, primary: string, pgid: string) =>
  decodeJson(PgQuery, await askDaemon(cluster, primary, { prefix: 'pg', cmd: 'query', pgid }))

/** Whether each PG of a pool is clean and has no objects. */
export const isEmptyPool = async (cluster: ClusterFiles, name: string): Promise<boolean> => {
  const map = await readOsdmap(cluster)
  const pool = E.isLeft(map) ? undefined : map.right.pools.find(({ pool_name: other }) => other === name)
  if (E.isLeft(map) || pool === undefined) return false
  const primaries = (await pgCopies(cluster, map.right)).filter(
    ({ id, state }) => state === AT_REST[0] && id.startsWith(`${pool.pool}.`),
  )
  for (const { osd, id } of primaries)
    if ((await queryPg(cluster, osd, id))?.info.stats.stat_sum.num_objects !== 0) return false
  return primaries.length === pool.pg_num
}

/** Names a PG that is not clean with `map`: a PG takes a map some time after its OSD. */
const laggingPg = async (cluster: ClusterFiles, map: OsdDump, copies: readonly PgCopy[]) => {
  for (const { osd, id } of copies.filter((copy) => copy.state === AT_REST[0] && hasPool(map, copy))) {
    const pg = await queryPg(cluster, osd, id)
    if (pg === undefined || pg.epoch < map.epoch || !pg.state.includes('clean'))
      return `PG ${id} is not clean in epoch ${map.epoch}`
  }
  return undefined
}

const realObstacle = async (cluster: ClusterFiles, map: OsdDump, awaitsDeletion = false) => {
  const lagging = await laggingOsd(cluster, map)
  if (lagging !== undefined) return lagging
  const copies = await pgCopies(cluster, map)
  const deleted = awaitsDeletion ? copies.find((copy) => !hasPool(map, copy)) : undefined
  if (deleted !== undefined) return `${deleted.osd} is still deleting PG ${deleted.id}`
  return uncleanPgs(map, copies) ?? laggingPg(cluster, map, copies)
}

const simulatedObstacle = async ({ directory }: ClusterFiles, { epoch }: OsdDump) => {
  const status = await sendSimulationRequest(directory, { prefix: 'status' })
  if (E.isLeft(status)) return status.left
  const { cleanEpoch, movingPgs, pgs } = status.right
  return cleanEpoch >= epoch
    ? undefined
    : `they are not in epoch ${epoch}; ${movingPgs} of ${pgs} have data to move`
}

/** Waits until the real OSDs have only clean PGs, have deleted those of removed pools, and no longer hold back writes as full. */
export const awaitSettled = (cluster: ClusterFiles): Outcome =>
  awaitOsdmap(cluster, 'not all PGs are clean', WAIT_SECONDS, async (map) => {
    const pool = map.pools.find(({ flags_names: flags }) => flags.split(',').includes('full'))
    return pool === undefined ? realObstacle(cluster, map, true) : `pool ${pool.pool_name} is full`
  })

/** Waits until, in the current epoch, every PG is active and has all its copies, and a manager, if there is one, says so too. */
export const waitClean = async (cluster: ClusterFiles, seconds = WAIT_SECONDS): Outcome => {
  if (typeof seconds !== 'number' || !(seconds >= 0))
    return E.left(`the timeout must be a number of seconds, not ${String(seconds)}`)
  const managers = existingDaemons(cluster).filter(({ kind }) => kind === 'mgr')
  const hasOsds = osdNamesOf(cluster).length > 0
  if (!hasOsds && managers.length === 0)
    return E.left('the cluster has no OSDs, so its PGs never become clean')
  const obstacleOf = hasSimulation(cluster.directory) ? simulatedObstacle : realObstacle
  return awaitOsdmap(cluster, 'not all PGs are clean', seconds, async (map) => {
    const obstacle = await obstacleOf(cluster, map)
    if (obstacle !== undefined || managers.length === 0) return obstacle
    const { pgs, ready } = (await queryClusterState(cluster.directory, managers)) ?? {}
    if (hasOsds && ready?.mgr === 0) return undefined
    if (pgs === undefined) return 'the manager has no statistics'
    return pgs.clean === pgs.total ? undefined : `the manager counts ${pgs.clean} of ${pgs.total}`
  })
}
