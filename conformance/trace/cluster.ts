/**
 * A real quorum that writes traces: three processes that use sockets and keep their stores on disk. The cluster is made by
 * src/launch/, because tools/harness/real/quorum-cluster.ts needs Ceph's programs and `make check` must run without them.
 *
 * The scenario: the monitors start and form a quorum; a client writes, also through a peon; the leader is killed; the others
 * elect a new leader, and the client writes again; the killed monitor restarts and joins; the client writes once more.
 * Then a peon is killed and misses so many versions that it needs a store sync when it restarts. Finally it misses more
 * versions than the others keep, is killed during the full store sync, and syncs again. At the end a peon is
 * suspended with SIGSTOP during a write, so that the next quorum recovers an uncommitted value.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '../../src/base/assert.ts'
import {
  createCluster,
  mkfsOptions,
  portsOf,
  type LocalCluster,
  type LocalMonitor,
} from '../../src/launch/local-cluster.ts'
import { cephCommand } from '../../src/client/ceph-command.ts'
import { stopProcess } from '../../src/launch/child-process.ts'
import { portProblem, isIntactMember, queryMonitorStatus } from '../../src/launch/monitor-process.ts'
import { listenAt } from '../../src/net/early-port.ts'
import { effectsPathOf } from '../../src/trace/effect.ts'

const execFileAsync = promisify(execFile)

const SIZE = 3
/** The first port to try, below those of test/interop/ports.ts; `MONCLAVE_PORT` overrides it. */
const PORT_FIRST = Number(process.env['MONCLAVE_PORT'] ?? 18_300)
const PORT_STEP = 10
const PORT_TRIES = 50
const QUORUM_MS_MAX = 60_000
const CLIENT_MS_MAX = 30_000
const POLL_MS = 200
const SETTLE_MS = 2_000
const KEYS = 3
/** `paxos_max_join_drift`: how many versions a monitor may lack and still join without a store sync. Lowered from 10 for a short run. */
const JOIN_DRIFT_MAX = 4
const KEYS_MISSED = 6
/** `paxos_min` and `paxos_trim_min`. A monitor that misses trimmed versions needs a full store sync. Both are lowered for speed. */
const VERSIONS_MIN = 12
const TRIM_MIN = 3
const KEYS_TRIMMED = 20
/** A store sync of a few hundred keys usually takes long enough for a kill to interrupt it; if not, the step is repeated. */
const SYNC_TRIES = 3
/** A write usually begins before the leader detects that a peon is stopped; if not, the step is repeated. */
const RECOVERY_TRIES = 10
const SYNC_POLL_MS = 2
/** Makes a store sync slow enough to interrupt. Without it, a monitor that catches up stores several values in one write. */
const SLOW_SYNC: readonly string[] = ['--mon-sync-max-payload-keys', '1']

export interface RealRun {
  /** The trace file of each monitor, by name. */
  readonly files: ReadonlyMap<string, string>
  /** The steps of the scenario that have run, one sentence each. */
  readonly story: readonly string[]
  /** Removes the cluster's directory. */
  readonly remove: () => Promise<void>
}

/** Copies the traces of a run, with their effects. Returns the new path of each monitor's trace. */
export const copyTraces = async ({ files }: RealRun, directory: string): Promise<RealRun['files']> => {
  const copyOf = (path: string): string => join(directory, basename(path))
  await mkdir(directory, { recursive: true })
  for (const trace of files.values())
    for (const path of [trace, effectsPathOf(trace) ?? trace]) await copyFile(path, copyOf(path))
  return new Map([...files].map(([name, path]) => [name, copyOf(path)]))
}

/** The monitor's program: `MONCLAVE_MON`, or the one in bin/. */
const monitorProgram = (): string =>
  process.env['MONCLAVE_MON'] ?? join(import.meta.dirname, '../../bin/ceph-mon')

export const tracePathOf = (cluster: LocalCluster, { name }: LocalMonitor): string =>
  join(cluster.directory, `${name}.trace.ndjson`)

/**
 * Finds a first port for which all of `portsFrom` are free. They are free again whenever their monitors are down, so this process reserves
 * them until it exits: it listens on a port below PORT_FIRST that stands for them.
 */
export const freePort = async (portsFrom: (port: number) => readonly number[]): Promise<number | null> => {
  for (let tried = 0; tried < PORT_TRIES; tried++) {
    const port = PORT_FIRST + tried * PORT_STEP
    const reservation = await listenAt(createServer().unref(), '127.0.0.1', PORT_FIRST - 1 - tried)
    if (E.isLeft(reservation)) continue
    const problems = await Promise.all(portsFrom(port).map(portProblem))
    if (problems.every((problem) => problem === undefined)) return port
  }
  return null
}

type Client = (args: readonly string[], monHost?: string) => Promise<E.Either<string, void>>

const hasStockClient = async (): Promise<boolean> => {
  try {
    await execFileAsync('ceph', ['--version'], { timeout: CLIENT_MS_MAX })
    return true
  } catch {
    return false
  }
}

export class Quorum {
  private readonly cluster: LocalCluster
  private readonly program: string
  private readonly syncOptions: readonly string[]
  private readonly children = new Map<string, ChildProcess>()
  readonly story: string[] = []

  constructor(cluster: LocalCluster, program = monitorProgram(), syncOptions = SLOW_SYNC) {
    this.syncOptions = syncOptions
    this.program = program
    this.cluster = cluster
  }

  start(monitor: LocalMonitor, moreOptions: readonly string[] = []): void {
    const options = [
      ...['-f', '-i', monitor.name, '-c', this.cluster.conf, ...mkfsOptions(this.cluster)],
      ...['--monclave-trace', tracePathOf(this.cluster, monitor)],
      ...['--paxos-max-join-drift', String(JOIN_DRIFT_MAX)],
      ...['--paxos-min', String(VERSIONS_MIN), '--paxos-trim-min', String(TRIM_MIN)],
      ...['--paxos-propose-interval', '0.1', ...this.syncOptions],
      ...moreOptions,
    ]
    this.children.set(monitor.name, spawn(this.program, options, { stdio: 'ignore' }))
  }

  startAll(): void {
    for (const monitor of this.cluster.monitors) this.start(monitor)
    this.story.push(`started ${this.cluster.monitors.map(({ name }) => `mon.${name}`).join(', ')}`)
  }

  startAgain(name: string): void {
    const { monitors } = this.cluster
    this.start(
      expectDefined(
        monitors.find((monitor) => monitor.name === name),
        `mon.${name}`,
      ),
    )
    this.story.push(`started mon.${name} again`)
  }

  /** Waits until all `monitors` report a quorum of that size, and returns the leader's name. Errors: a message with their states. */
  async awaitQuorum(monitors: readonly LocalMonitor[]): Promise<E.Either<string, string>> {
    let states = ''
    for (let waitedMs = 0; waitedMs < QUORUM_MS_MAX; waitedMs += POLL_MS) {
      const statuses = await Promise.all(monitors.map(queryMonitorStatus))
      if (statuses.every((status) => isIntactMember(status) && status.quorum.length === monitors.length)) {
        const leader = statuses.find((status) => status?.state === 'leader')
        if (leader !== undefined) {
          this.story.push(`quorum of ${monitors.length}, led by mon.${leader.name}`)
          return E.right(leader.name)
        }
      }
      states = monitors.map(({ name }, at) => `mon.${name} ${statuses[at]?.state ?? 'silent'}`).join(', ')
      await sleep(POLL_MS)
    }
    return E.left(`no quorum of ${monitors.length} within ${QUORUM_MS_MAX / 1000} s: ${states}`)
  }

  /** Writes `count` config keys, through the monitor `target` if it is given, and reads the last one. Errors: the client's message. */
  async write(key: string, count: number, target?: LocalMonitor): Promise<E.Either<string, void>> {
    const client = (await hasStockClient()) ? this.stockClient : this.ownClient
    const monHost = target && `v2:127.0.0.1:${target.port}`
    for (let at = 0; at < count; at++) {
      const result = await client(['config-key', 'set', `${key}/${at}`, `value ${at}`], monHost)
      if (E.isLeft(result)) return result
    }
    const read = await this.ownClient(['config-key', 'get', `${key}/${count - 1}`])
    if (E.isLeft(read)) return read
    this.story.push(`wrote ${count} keys${target === undefined ? '' : ` through mon.${target.name}`}`)
    return E.right(undefined)
  }

  private readonly stockClient: Client = async (args, monHost) => {
    const address = monHost === undefined ? [] : ['-m', monHost]
    try {
      await execFileAsync('ceph', ['-c', this.cluster.conf, ...address, ...args], { timeout: CLIENT_MS_MAX })
      return E.right(undefined)
    } catch (error) {
      return E.left((error as Error).message)
    }
  }

  /** Monclave's own client, for machines without Ceph. */
  private readonly ownClient: Client = async (args, monHost) => {
    const { directory } = this.cluster
    const { code, err } = await cephCommand(
      { directory, help: false, words: args, ...(monHost !== undefined && { monHost }) },
      {},
      Buffer.alloc(0),
    )
    return code === 0 ? E.right(undefined) : E.left(err)
  }

  async kill(name: string): Promise<void> {
    const child = expectDefined(this.children.get(name), `the process of mon.${name}`)
    const exited = once(child, 'exit')
    child.kill('SIGKILL')
    await exited
    this.story.push(`killed mon.${name}`)
  }

  /** Kills a monitor that has begun a full store sync. Returns whether the sync was still in progress. */
  async killDuringSync(monitor: LocalMonitor): Promise<E.Either<string, boolean>> {
    const actions = (): readonly string[] =>
      readFileSync(tracePathOf(this.cluster, monitor), 'utf8').match(/"action":"Store\w+"/g) ?? []
    const before = actions().length
    for (let waitedMs = 0; waitedMs < QUORUM_MS_MAX; waitedMs += SYNC_POLL_MS) {
      const [firstAction] = actions().slice(before)
      if (firstAction?.includes('StoreDropped') === true) {
        await this.kill(monitor.name)
        return E.right(actions().length === before + 1)
      }
      await sleep(SYNC_POLL_MS)
    }
    return E.left(`mon.${monitor.name} copies no store within ${QUORUM_MS_MAX / 1000} s`)
  }

  /** Suspends a peon (SIGSTOP) during writes, until the others form a quorum. Returns whether a quorum recovered an uncommitted value. */
  async stall(peon: string, rest: readonly LocalMonitor[]): Promise<E.Either<string, boolean>> {
    const child = expectDefined(this.children.get(peon), `the process of mon.${peon}`)
    child.kill('SIGSTOP')
    this.story.push(`stopped mon.${peon} during writes`)
    const writes = rest.map(({ name }) =>
      this.ownClient(['config-key', 'set', `stalled/${name}`, `${this.story.length}`]),
    )
    const smallerQuorum = await this.awaitQuorum(rest)
    child.kill('SIGCONT')
    const results = [
      smallerQuorum,
      ...(await Promise.all(writes)),
      await this.awaitQuorum(this.cluster.monitors),
    ]
    const traces = rest.map((monitor) => readFileSync(tracePathOf(this.cluster, monitor), 'utf8'))
    return (
      results.find(E.isLeft) ?? E.right(traces.some((text) => text.includes('"leader.writing-previous"')))
    )
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.children.values()].map((child) => stopProcess(child)))
  }
}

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

/** The whole scenario, or only the part until the killed leader has rejoined. */
export type Scenario = 'whole' | 'lostLeader'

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
  if (E.isLeft(caughtUp)) return caughtUp
  const copied = await losePeonDuringSync(quorum, monitors, finalLeader.right)
  if (E.isLeft(copied)) return copied
  return recoverValue(quorum, monitors, finalLeader.right)
}

/** Creates a cluster and runs the scenario. Errors: a message with the reason and the cluster's directory, which is then kept. */
export const runRealQuorum = async (
  scenario: Scenario = 'whole',
  program?: string,
): Promise<E.Either<string, RealRun>> => {
  const port = await freePort((first) => portsOf(SIZE, first).flat())
  if (port === null) return E.left(`no ${SIZE} free ports above ${PORT_FIRST}`)
  const directory = join(await mkdtemp(join(tmpdir(), 'monclave-conformance-')), 'cluster')
  const cluster = createCluster(directory, SIZE, port)
  if (E.isLeft(cluster)) return cluster
  const { monitors } = cluster.right
  const quorum = new Quorum(cluster.right, program, scenario === 'whole' ? SLOW_SYNC : [])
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
