/** Creates, starts and controls the simulated OSDs of a local cluster. They run in one process: toolkit/cli/simulation-main.ts. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { randomBytes, randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { inPackage } from '#io/package-path.ts'
import { runQuorumCommand } from '../client/ceph-command.ts'
import type { SimulationRequest, SimulationStatus } from '../simulation/contract.ts'
import type { Layout } from '../simulation/layout.ts'
import { FIRST_MAP_FILE, type Plan, PLAN_FILE, PLAN_VERSION, SIMULATION_SOCKET } from '../simulation/plan.ts'
import { startProgram } from './ceph/ceph-programs.ts'
import type { ProcessGroup } from './process/process-group.ts'

const PROGRAM = inPackage('dist/cli/simulation-main.js')
const SECRET_BYTES = 32
/** The initial backfill rate of each OSD: about what a hard disk achieves. */
const BYTES_PER_SECOND = 100 << 20

/** A copy of the plan as it was created, for a reset. */
export const FIRST_PLAN_FILE = 'simulation.first.json'
export const SIMULATION_PROCESS = 'osd.simulated'

export const hasSimulation = (directory: string): boolean => existsSync(join(directory, PLAN_FILE))

/** The files of a simulation, by name, for the directory of a new cluster. */
export const simulationFiles = (
  { map, osds, pools }: Layout,
  origin: string,
): ReadonlyMap<string, Buffer> => {
  const secret = randomBytes(SECRET_BYTES).toString('hex')
  const plan: Plan = { version: PLAN_VERSION, origin, secret, bytesPerSecond: BYTES_PER_SECOND, osds, pools }
  const osdsWithUuids = map.osds.map((osd, id) => (osdExists(map, id) ? { ...osd, uuid: randomUUID() } : osd))
  return new Map([
    [FIRST_MAP_FILE, osdMapBytes({ ...map, osds: osdsWithUuids })],
    ...[PLAN_FILE, FIRST_PLAN_FILE].map((name) => [name, Buffer.from(JSON.stringify(plan))] as const),
  ])
}

/** Manager module options that are turned off: the balancer would move data for hours, and devicehealth would store objects. */
const MODULE_OPTIONS = ['mgr/balancer/active', 'mgr/devicehealth/enable_monitoring']

/**
 * Starts the process of the simulated OSDs, if the cluster has a simulation. `isFirst`: no manager has run yet. Errors: a message for the
 * user.
 */
export const startSimulation = async (
  directory: string,
  group: ProcessGroup,
  isFirst: boolean,
): Promise<E.Either<string, unknown>> => {
  if (!hasSimulation(directory)) return E.right(undefined)
  const log = join(directory, 'simulation.log')
  const child = startProgram({ root: undefined }, [process.execPath, PROGRAM, directory], log)
  group.add({ name: SIMULATION_PROCESS, log, child })
  const disableOption = (name: string) =>
    runQuorumCommand(directory, ['config', 'set', 'mgr', name, 'false', '--force'])
  return (
    (await Promise.all((isFirst ? MODULE_OPTIONS : []).map(disableOption))).find(E.isLeft) ??
    E.right(undefined)
  )
}

const Status: t.Decoder<unknown, SimulationStatus> = t.type({
  osds: t.number,
  running: t.number,
  up: t.number,
  pgs: t.number,
  servedPgs: t.number,
  movingPgs: t.number,
  cleanEpoch: t.number,
  bytesPerSecond: t.number,
})

/** Sends a request to the simulation's admin socket. Errors: a message for the user. */
export const sendSimulationRequest = async (
  directory: string,
  request: SimulationRequest,
): Promise<E.Either<string, SimulationStatus>> => {
  const reply = await queryAdminSocket(join(directory, SIMULATION_SOCKET), request)()
  if (E.isLeft(reply))
    return E.left(
      `no simulation runs in ${directory} (${reply.left.cause.message}); start one with: monclave run --simulate 100`,
    )
  const text = reply.right.toString()
  // An error reply has the errno on its first line, followed by the message.
  if (text.startsWith('ERROR:')) return E.left(text.slice(text.indexOf('\n') + 1).trimEnd())
  const json = E.tryCatch((): unknown => JSON.parse(text), String)
  return E.flatMap(json, (found) =>
    E.mapLeft(() => `the simulation has replied ${text}`)(Status.decode(found)),
  )
}
