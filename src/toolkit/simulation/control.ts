/** The admin socket commands of a running simulation. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { setTimeout as sleep } from 'node:timers/promises'
import { printBytes } from '#base/si-units.ts'
import { parseSize } from '#ceph/config/parse-number.ts'
import { devicesUnder, itemIdOfName } from '#ceph/map/crush/location.ts'
import { type OsdMap, osdIsUp, poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import { awakeMs } from '#io/os/clock.ts'
import { dataChunksOf } from '#service/osdmap/erasure/erasure-code.ts'
import type { SimulationRequest, SimulationStatus } from './contract.ts'
import { nearlyEvenPgSizes, type PgTable } from './pg-table.ts'
import type { Simulation } from './simulation.ts'

const Request: t.Decoder<unknown, SimulationRequest> = t.union([
  t.type({ prefix: t.literal('status') }),
  t.type({ prefix: t.union([t.literal('stop'), t.literal('start')]), names: t.readonlyArray(t.string) }),
  t.type({ prefix: t.literal('fill'), pool: t.string, size: t.string }),
  t.type({ prefix: t.literal('rate'), size: t.string }),
])

/** How long `stop` and `start` wait for the osdmap to change; shorter than the timeout of an admin socket client. */
const WAIT_MS = 25_000
const POLL_MS = 50

type CommandResult = E.Either<string, unknown>

const statusOf = (simulation: Simulation): SimulationStatus => {
  const { plan, enabledOsds, map, table } = simulation
  const pgs = [...(map?.pools.values() ?? [])].reduce((sum, { pgNum }) => sum + pgNum, 0)
  return {
    osds: plan.osds.length,
    running: enabledOsds.length,
    up: enabledOsds.filter(({ id }) => simulation.isUp(id)).length,
    pgs,
    servedPgs: simulation.servedPgs ?? Math.max(1, pgs),
    movingPgs: table?.movingCount ?? 0,
    cleanEpoch: table?.cleanEpoch ?? 0,
    bytesPerSecond: plan.bytesPerSecond,
  }
}

/** Runs a command, and returns the simulation's status after it. Errors: a message for the user. */
export const runControlCommand = async (
  simulation: Simulation,
  json: unknown,
): Promise<E.Either<string, SimulationStatus>> => {
  const request = Request.decode(json)
  if (E.isLeft(request))
    return E.left('the commands are status, stop, start, fill and rate; see monclave simulate --help')
  return E.map(() => statusOf(simulation))(await run(simulation, request.right))
}

const run = async (simulation: Simulation, request: SimulationRequest): Promise<CommandResult> => {
  const { map, table } = simulation
  if (request.prefix === 'status') return E.right(undefined)
  if (map === undefined || table === undefined)
    return E.left('the simulation is still starting; see monclave wait')
  if (request.prefix === 'fill') return fillPool(simulation, map, table, request)
  if (request.prefix === 'rate')
    return E.flatMap(parseBytes(request.size), (bytesPerSecond) => simulation.change({ bytesPerSecond }))
  return stopOrStartOsds(simulation, map, request.names, request.prefix === 'stop')
}

const parseBytes = (size: string): E.Either<string, number> =>
  E.bimap(() => `'${size}' is not a size, such as 500M or 20T`, Number)(parseSize(size))

/** Stops or starts the named OSDs, and waits until the osdmap shows the change. */
const stopOrStartOsds = async (
  simulation: Simulation,
  map: OsdMap,
  names: readonly string[],
  isStopped: boolean,
): Promise<CommandResult> => {
  const osdIds = new Set<number>()
  for (const name of names) {
    const item = /^(?:osd\.)?\d+$/.test(name)
      ? Number(name.replace('osd.', ''))
      : itemIdOfName(map.crush, name)
    const devices = new Set(item === undefined ? [] : devicesUnder(map.crush, item))
    const osds = simulation.plan.osds.filter(({ id }) => devices.has(id))
    if (osds.length === 0)
      return E.left(`'${name}' is neither a simulated OSD nor a bucket that contains one; see ceph osd tree`)
    for (const { id } of osds) osdIds.add(id)
  }
  const saveResult = simulation.change({
    osds: simulation.plan.osds.map((osd) => (osdIds.has(osd.id) ? { ...osd, isStopped } : osd)),
  })
  if (E.isLeft(saveResult)) return saveResult
  const unchangedOsds = (): readonly number[] =>
    isStopped
      ? [...osdIds].filter((id) => osdIsUp(simulation.map ?? map, id))
      : simulation.enabledOsds.map(({ id }) => id).filter((id) => osdIds.has(id) && !simulation.isUp(id))
  for (const deadlineMs = awakeMs() + WAIT_MS; unchangedOsds().length > 0;) {
    await sleep(POLL_MS)
    if (awakeMs() > deadlineMs && unchangedOsds().length > 0)
      return E.left(
        `${unchangedOsds().length} OSDs have ${isStopped ? 'stopped, but are not down' : 'started, but are not up'} after ` +
          `${WAIT_MS / 1000} s; see ceph health for the quorum and the flag noup`,
      )
  }
  return saveResult
}

/**
 * Sets the amount of data in a pool. `size` is the stored size before replication, such as `20T`, or a percentage of the cluster's raw
 * capacity, such as `40%`.
 */
const fillPool = (
  simulation: Simulation,
  map: OsdMap,
  table: PgTable,
  { pool: name, size }: Extract<SimulationRequest, { prefix: 'fill' }>,
): CommandResult => {
  const id = poolIdOfName(map, name)
  const pool = map.pools.get(id ?? -1n)
  if (id === undefined || pool === undefined)
    return E.left(`there is no pool '${name}'; see ceph osd pool ls`)
  const capacity = simulation.plan.osds.reduce((sum, { bytes }) => sum + bytes, 0)
  const bytesMax = (capacity * dataChunksOf(map, pool)) / pool.size
  const percent = /^(\d+(?:\.\d+)?)%$/.exec(size)?.[1]
  const bytes = percent === undefined ? parseBytes(size) : E.right((bytesMax * Number(percent)) / 100)
  if (E.isLeft(bytes)) return bytes
  if (bytes.right > bytesMax)
    return E.left(
      `${size} does not fit: the OSDs have room for ${printBytes(BigInt(Math.floor(bytesMax)))} of pool '${name}'`,
    )
  const sizes = nearlyEvenPgSizes(pool.pgNum, bytes.right)
  const saveResult = simulation.change({ pools: { ...simulation.plan.pools, [String(id)]: sizes } })
  // Update the table first if the pool was created after the last tick.
  if (!table.pools.has(id)) table.applyMap(map)
  if (E.isRight(saveResult)) table.setPoolSizes(id, sizes)
  return saveResult
}
