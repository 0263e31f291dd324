/**
 * The faults of a real quorum that writes traces.
 *
 * The whole scenario: the monitors start and form a quorum; a client writes, also through a peon; the leader is killed; the others
 * elect a new leader, and the client writes again; the killed monitor restarts and joins; the client writes once more.
 * Then a peon is killed and misses so many versions that it needs a store sync when it restarts. Finally it misses more
 * versions than the others keep, is killed during the full store sync, and syncs again. At the end a peon is
 * suspended with SIGSTOP during a write, so that the next quorum recovers an uncommitted value.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { createCluster, type LocalMonitor, portsOf } from '#toolkit/launch/local-cluster.ts'
import { freePort, Quorum, type RealRun, SLOW_SYNC, tracePathOf } from './cluster.ts'

const SIZE = 3
const SETTLE_MS = 2_000
const KEYS = 3
const KEYS_MISSED = 6
const KEYS_TRIMMED = 20
/** A store sync of a few hundred keys usually takes long enough for a kill to interrupt it; if not, the step is repeated. */
const SYNC_TRIES = 3
/** A write usually begins before the leader detects that a peon is stopped; if not, the step is repeated. */
const RECOVERY_TRIES = 10

const monitorsExcept = (monitors: readonly LocalMonitor[], name: string): readonly LocalMonitor[] =>
  monitors.filter((monitor) => monitor.name !== name)

/** Kills the leader, lets the others continue, and restarts it. Returns the name of the final quorum's leader. */
const loseLeader = async (
  quorum: Quorum,
  monitors: readonly LocalMonitor[],
  leader: string,
): Promise<E.Either<string, string>> => {
  await quorum.kill(leader)
  const rest = monitorsExcept(monitors, leader)
  const secondLeader = await quorum.awaitQuorum(rest)
  if (E.isLeft(secondLeader)) return secondLeader
  const writesDuring = await quorum.write('during', KEYS)
  if (E.isLeft(writesDuring)) return writesDuring
  quorum.startAgain(leader)
  const thirdLeader = await quorum.awaitQuorum(monitors)
  if (E.isLeft(thirdLeader)) return thirdLeader
  const writesAfter = await quorum.write('after', KEYS)
  return E.isLeft(writesAfter) ? writesAfter : thirdLeader
}

/** Kills a peon, writes `count` keys to the others, and restarts the peon. */
const missWrites = async (
  quorum: Quorum,
  monitors: readonly LocalMonitor[],
  peon: LocalMonitor,
  keyPrefix: string,
  count: number,
): Promise<E.Either<string, void>> => {
  await quorum.kill(peon.name)
  const rest = await quorum.awaitQuorum(monitorsExcept(monitors, peon.name))
  if (E.isLeft(rest)) return rest
  const missed = await quorum.write(keyPrefix, count)
  if (E.isRight(missed)) quorum.startAgain(peon.name)
  return missed
}

/** Kills a peon and restarts it when it lacks too many versions to join without a store sync. */
const losePeon = async (
  quorum: Quorum,
  monitors: readonly LocalMonitor[],
  leader: string,
): Promise<E.Either<string, void>> => {
  const peon = expectDefined(monitorsExcept(monitors, leader).at(-1), 'a peon')
  const missed = await missWrites(quorum, monitors, peon, 'missed', KEYS_MISSED)
  if (E.isLeft(missed)) return missed
  const all = await quorum.awaitQuorum(monitors)
  return E.isLeft(all) ? all : quorum.write('level', 1, peon)
}

/** Keeps a peon down until it has missed more versions than the others keep, then kills it again during its store sync. */
const losePeonDuringSync = async (
  quorum: Quorum,
  monitors: readonly LocalMonitor[],
  leader: string,
): Promise<E.Either<string, void>> => {
  const peon = expectDefined(monitorsExcept(monitors, leader).at(-1), 'a peon')
  for (let tried = 0; tried < SYNC_TRIES; tried++) {
    const missed = await missWrites(quorum, monitors, peon, `trimmed${tried}`, KEYS_TRIMMED)
    if (E.isLeft(missed)) return missed
    const wasCopying = await quorum.killDuringSync(peon)
    if (E.isLeft(wasCopying)) return wasCopying
    quorum.story.push(wasCopying.right ? 'it was copying a store' : 'it had copied a store')
    quorum.startAgain(peon.name)
    const all = await quorum.awaitQuorum(monitors)
    if (E.isLeft(all)) return all
    if (wasCopying.right) return quorum.write('copied', 1, peon)
  }
  return E.left(`mon.${peon.name} copied its store too fast, ${SYNC_TRIES} times`)
}

const recoverValue = async (
  quorum: Quorum,
  monitors: readonly LocalMonitor[],
  leader: string,
): Promise<E.Either<string, void>> => {
  const { name } = expectDefined(monitorsExcept(monitors, leader).at(-1), 'a peon')
  for (let tried = 0; tried < RECOVERY_TRIES; tried++) {
    const hasRecovered = await quorum.stall(name, monitorsExcept(monitors, name))
    if (E.isLeft(hasRecovered)) return hasRecovered
    if (hasRecovered.right) return quorum.write('recovered', 1)
  }
  return E.left(`no quorum has recovered an uncommitted value in ${RECOVERY_TRIES} tries`)
}

/** The whole scenario, or only the part until the killed leader or peon has rejoined. */
export type Scenario = 'whole' | 'lostLeader' | 'lostPeon'

/** Runs the steps of the scenario, and stops at the first that fails. */
const runScenario = async (
  quorum: Quorum,
  monitors: readonly LocalMonitor[],
  scenario: Scenario,
): Promise<E.Either<string, void>> => {
  quorum.startAll()
  const firstLeader = await quorum.awaitQuorum(monitors)
  if (E.isLeft(firstLeader)) return firstLeader
  const writesBefore = await quorum.write('before', KEYS)
  if (E.isLeft(writesBefore)) return writesBefore
  const peon = expectDefined(monitorsExcept(monitors, firstLeader.right)[0], 'a peon')
  const forwarded = await quorum.write('forwarded', 1, peon)
  if (E.isLeft(forwarded)) return forwarded
  const finalLeader = await loseLeader(quorum, monitors, firstLeader.right)
  if (E.isLeft(finalLeader)) return finalLeader
  if (scenario === 'lostLeader') return E.right(undefined)
  const caughtUp = await losePeon(quorum, monitors, finalLeader.right)
  if (E.isLeft(caughtUp) || scenario === 'lostPeon') return caughtUp
  const copied = await losePeonDuringSync(quorum, monitors, finalLeader.right)
  if (E.isLeft(copied)) return copied
  return recoverValue(quorum, monitors, finalLeader.right)
}

/** Creates a cluster and runs the scenario. Errors: a message with the reason and the cluster's directory, which is then kept. */
export const runRealQuorum = async (
  scenario: Scenario = 'whole',
  program?: string,
  options: readonly string[] = [],
): Promise<E.Either<string, RealRun>> => {
  const port = await freePort((first) => portsOf(SIZE, first).flat())
  if (port === null) return E.left(`no ${SIZE} free ports; MONCLAVE_PORT sets the first one to try`)
  const directory = join(await mkdtemp(join(tmpdir(), 'monclave-conformance-')), 'cluster')
  const cluster = createCluster(directory, SIZE, port)
  if (E.isLeft(cluster)) return cluster
  const { monitors } = cluster.right
  const quorum = new Quorum(cluster.right, program, [...(scenario === 'whole' ? SLOW_SYNC : []), ...options])
  try {
    const result = await runScenario(quorum, monitors, scenario)
    if (E.isLeft(result)) return E.left(`${quorum.story.join('; ')}; then ${result.left} (${directory})`)
    await sleep(SETTLE_MS)
  } catch (error) {
    return E.left(`${error instanceof Error ? error.message : String(error)} (${directory})`)
  } finally {
    await quorum.stopAll()
  }
  return E.right({
    files: new Map(monitors.map((monitor) => [monitor.name, tracePathOf(cluster.right, monitor)])),
    story: quorum.story,
    remove: () => rm(join(directory, '..'), { recursive: true, force: true }),
  })
}
