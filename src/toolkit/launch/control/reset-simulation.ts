/** Returns simulated OSDs to their first CRUSH map and their first plan, which has their data, their rate, and which of them are stopped. */
import * as E from 'fp-ts/lib/Either.js'
import { copyFileSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { cephCommand } from '#toolkit/client/ceph-command.ts'
import { PLAN_FILE, readPlan, writePlan } from '#toolkit/simulation/plan.ts'
import { waitClean } from '../daemon/osd-faults.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import type { ProcessGroup } from '../process/process-group.ts'
import { FIRST_PLAN_FILE, sendSimulationRequest, SIMULATION_PROCESS, startSimulation } from '../simulation.ts'
import { awaitGoal } from './await-goal.ts'
import { simulatedMap } from './map-faults.ts'

const WAIT_SECONDS = 300

/** A simulation of version 0.7.0 has no first plan, so it keeps its data, and all its OSDs are started. */
const restorePlan = (directory: string): E.Either<string, unknown> =>
  existsSync(join(directory, FIRST_PLAN_FILE))
    ? trySystemCall(() => copyFileSync(join(directory, FIRST_PLAN_FILE), join(directory, PLAN_FILE)))
    : E.flatMap(readPlan(directory), (plan) =>
        writePlan(directory, { ...plan, osds: plan.osds.map((osd) => ({ ...osd, isStopped: false })) }),
      )

const hasFirstPlan = (directory: string): boolean => {
  const read = (name: string): Buffer => readFileSync(join(directory, name))
  return E.exists(Boolean)(trySystemCall(() => read(PLAN_FILE).equals(read(FIRST_PLAN_FILE))))
}

/** Only in a generated cluster: the copy of a real one may never have been clean. */
const moveDataBack = async (cluster: ClusterFiles): Promise<E.Either<string, unknown>> => {
  const plan = readPlan(cluster.directory)
  if (E.isLeft(plan) || plan.right.origin?.startsWith('simulate') !== true) return plan
  const setRate = (size: string) => sendSimulationRequest(cluster.directory, { prefix: 'rate', size })
  const raised = await setRate('1P')
  const clean = E.isLeft(raised) ? raised : await waitClean(cluster, WAIT_SECONDS)
  const restored = await setRate(String(plan.right.bytesPerSecond))
  return E.isLeft(clean) ? clean : restored
}

/** Errors: a message for the user. */
export const resetSimulation = async (
  cluster: ClusterFiles,
  group: ProcessGroup,
): Promise<E.Either<string, unknown>> => {
  const { directory } = cluster
  const crush = simulatedMap(cluster)?.crush
  if (crush === undefined) return E.right(undefined)
  const words = ['osd', 'setcrushmap']
  const { code, err } = await cephCommand({ directory, help: false, words }, {}, crushMapBytes(crush), true)
  if (code !== 0) return E.left(`ceph osd setcrushmap: ${err}`)
  if (!hasFirstPlan(directory) || !group.isRunning(SIMULATION_PROCESS)) {
    await group.kill(SIMULATION_PROCESS)
    const restored = restorePlan(directory)
    const started = E.isLeft(restored) ? restored : await startSimulation(directory, group, false)
    if (E.isLeft(started)) return started
  }
  const up = await awaitGoal('the simulated OSDs are not back', WAIT_SECONDS, async () => {
    const status = await sendSimulationRequest(directory, { prefix: 'status' })
    if (E.isLeft(status)) return group.isRunning(SIMULATION_PROCESS) ? E.right(status.left) : status
    const { up, running } = status.right
    return E.right(up === running ? undefined : `${up} of ${running} are up`)
  })
  return E.isLeft(up) ? up : moveDataBack(cluster)
}
