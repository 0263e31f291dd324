/**
 * The faults of OSDs that a test can inject, for the library and the command line. Each function returns when its fault is in effect, or is
 * over. OSDs are asked at their admin sockets, because a cluster may have no manager, and a manager's statistics are seconds old.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { queryAdminSocket } from '../../admin/client.ts'
import { runQuorumCommand } from '../../client/ceph-command.ts'
import { awakeMs } from '../../node/os/clock.ts'
import { decodeJson } from '../../base/decode-json.ts'
import { queryClusterState } from './cluster-state.ts'
import { runCommands } from '../first-commands.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import { existingDaemons } from './local-daemons.ts'

export const WAIT_SECONDS = 120
const POLL_MS = 200
/** A paused OSD accepts the connection, and never replies. */
const SOCKET_TIMEOUT_MS = 3000
const SLOW_SECONDS_MAX = 60

type Outcome = Promise<E.Either<string, void>>

const OsdDump = t.type({
  epoch: t.number,
  nearfull_ratio: t.number,
  backfillfull_ratio: t.number,
  full_ratio: t.number,
  pools: t.array(t.type({ pool: t.number, pg_num: t.number, size: t.number, flags_names: t.string })),
  osds: t.array(t.type({ osd: t.number, up: t.number, state: t.array(t.string) })),
  pg_temp: t.UnknownArray,
})
type OsdDump = t.TypeOf<typeof OsdDump>

const OsdStatus = t.type({ state: t.string, newest_map: t.union([t.number, t.string]) })
const PgStates = t.type({ pgs: t.array(t.type({ pg: t.string, currently: t.string })) })

const readOsdmap = async ({ directory }: ClusterFiles): Promise<E.Either<string, OsdDump>> =>
  E.flatMap(await runQuorumCommand(directory, ['osd', 'dump'], { format: 'json' }), (text) =>
    E.fromNullable('the reply to osd dump cannot be decoded')(decodeJson(OsdDump, text)),
  )

const askOsd = async (cluster: ClusterFiles, name: string, request: Readonly<Record<string, unknown>>) => {
  const socket = join(cluster.directory, `ceph-${name}.asok`)
  const reply = await queryAdminSocket(socket, { format: 'json', ...request }, SOCKET_TIMEOUT_MS)()
  return E.isRight(reply) ? reply.right.toString() : ''
}

const osdNamesOf = (cluster: ClusterFiles): readonly string[] =>
  existingDaemons(cluster).flatMap(({ kind, name }) => (kind === 'osd' ? name : []))

const upOsdsOf = ({ osds }: OsdDump): readonly string[] =>
  osds.flatMap(({ osd, up }) => (up === 1 ? `osd.${osd}` : []))

/** Polls until `obstacleOf` returns undefined. */
const awaitOsdmap = async (
  cluster: ClusterFiles,
  goal: string,
  seconds: number,
  obstacleOf: (map: OsdDump) => Promise<string | undefined>,
): Outcome => {
  const deadlineMs = awakeMs() + 1000 * seconds
  for (;;) {
    const map = await readOsdmap(cluster)
    if (E.isLeft(map)) return map
    const obstacle = await obstacleOf(map.right)
    if (obstacle === undefined) return E.right(undefined)
    if (awakeMs() >= deadlineMs) return E.left(`${goal} after ${seconds} s: ${obstacle}`)
    await sleep(POLL_MS)
  }
}

/** Names an OSD that is not active with `map`. An idle OSD would fetch that map only seconds later. */
const laggingOsd = async (cluster: ClusterFiles, map: OsdDump, names = upOsdsOf(map)) => {
  const obstacles = names.map(async (name) => {
    await askOsd(cluster, name, { prefix: 'get_latest_osdmap' })
    const status = decodeJson(OsdStatus, await askOsd(cluster, name, { prefix: 'status' }))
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
  for (const [option, value] of Object.entries({ max: 2 * seconds, probability: Math.sign(seconds) })) {
    const request = { prefix: 'config set', var: `ms_inject_delay_${option}`, val: [String(value)] }
    if (!(await askOsd(cluster, name, request)).includes('success'))
      return E.left(`${name} does not reply; start or resume it first`)
  }
  return E.right(undefined)
}

/** A full cluster has its ratios divided by this. A power of two divides exactly, so nothing has to remember the former ratios. */
const FULL_DIVISOR = 2 ** 40
const RATIOS = ['nearfull', 'backfillfull', 'full'] as const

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
export const restoreRatios = async (cluster: ClusterFiles): Outcome => {
  const map = await readOsdmap(cluster)
  return E.isLeft(map) ? map : setRatios(cluster, map.right, false)
}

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

const uncleanPgs = async (cluster: ClusterFiles, map: OsdDump): Promise<string | undefined> => {
  const replies = await Promise.all(
    upOsdsOf(map).map((name) => askOsd(cluster, name, { prefix: 'dump_pgstate_history' })),
  )
  const copies = new Map<string, number>()
  for (const { pg, currently } of replies.flatMap((text) => decodeJson(PgStates, text)?.pgs ?? [])) {
    // The shards of an erasure-coded PG are called 1.0s2 and so on.
    const id = pg.replace(/s\d+$/, '')
    if (AT_REST.includes(currently)) copies.set(id, (copies.get(id) ?? 0) + 1)
  }
  const pgs = map.pools.flatMap(({ pool, pg_num: length, size }) =>
    Array.from({ length }, (_, seed) => (copies.get(`${pool}.${seed.toString(16)}`) ?? 0) >= size),
  )
  const count = Math.max(pgs.filter((isClean) => !isClean).length, map.pg_temp.length)
  const down = map.osds.filter(({ up }) => up === 0).map(({ osd }) => `; osd.${osd} is down`)
  return count === 0 ? undefined : `${count} of ${pgs.length} are not${down.join('')}`
}

/** Waits until every PG is active and has all its copies, and a manager, if there is one, says so too. */
export const waitClean = async (cluster: ClusterFiles, seconds = WAIT_SECONDS): Outcome => {
  if (typeof seconds !== 'number' || !(seconds >= 0))
    return E.left(`the timeout must be a number of seconds, not ${String(seconds)}`)
  const managers = existingDaemons(cluster).filter(({ kind }) => kind === 'mgr')
  const hasOsds = osdNamesOf(cluster).length > 0
  if (!hasOsds && managers.length === 0)
    return E.left('the cluster has no OSDs, so its PGs never become clean')
  return awaitOsdmap(cluster, 'not all PGs are clean', seconds, async (map) => {
    const obstacle = hasOsds
      ? ((await laggingOsd(cluster, map)) ?? (await uncleanPgs(cluster, map)))
      : undefined
    if (obstacle !== undefined || managers.length === 0) return obstacle
    const { pgs, ready } = (await queryClusterState(cluster.directory, managers)) ?? {}
    if (hasOsds && ready?.mgr === 0) return undefined
    if (pgs === undefined) return 'the manager has no statistics'
    return pgs.clean === pgs.total ? undefined : `the manager counts ${pgs.clean} of ${pgs.total}`
  })
}
