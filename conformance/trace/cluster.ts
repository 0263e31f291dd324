/**
 * A real quorum that writes traces: three processes that use sockets and keep their stores on disk. The cluster is made by
 * src/toolkit/launch/, because tools/harness/real/quorum-cluster.ts needs Ceph's programs and `make check` must run without them.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { copyFile, mkdir } from 'node:fs/promises'
import { createServer } from 'node:net'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { effectsPathOf } from '#consensus/trace/effect.ts'
import { listenAt } from '#io/net/early-port.ts'
import { cephCommand } from '#toolkit/client/ceph-command.ts'
import { mkfsOptions, type LocalCluster, type LocalMonitor } from '#toolkit/launch/local-cluster.ts'
import { stopProcess } from '#toolkit/launch/process/child-process.ts'
import { portProblem, isIntactMember, queryMonitorStatus } from '#toolkit/launch/process/monitor-process.ts'
import { lastLines } from '#tools/harness/real/process-end.ts'

const execFileAsync = promisify(execFile)

/** The first port to try, below those of test/ceph/support/ports.ts; `MONCLAVE_PORT` overrides it. */
const PORT_FIRST = Number(process.env['MONCLAVE_PORT'] ?? 18_300)
const PORT_STEP = 10
const PORT_TRIES = 50
const QUORUM_MS_MAX = 60_000
const CLIENT_MS_MAX = 30_000
const POLL_MS = 200
/** `paxos_max_join_drift`: how many versions a monitor may lack and still join without a store sync. Lowered from 10 for a short run. */
const JOIN_DRIFT_MAX = 4
/** `paxos_min` and `paxos_trim_min`. A monitor that misses trimmed versions needs a full store sync. Both are lowered for speed. */
const VERSIONS_MIN = 12
const TRIM_MIN = 3
const SYNC_POLL_MS = 2
/** Makes a store sync slow enough to interrupt. Without it, a monitor that catches up stores several values in one write. */
export const SLOW_SYNC: readonly string[] = ['--mon-sync-max-payload-keys', '1']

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

/** Has the reason if a monitor exits before it opens its log. */
const stderrPathOf = ({ log }: LocalMonitor): string => `${log}.stderr`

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
  private readonly options: readonly string[]
  private readonly children = new Map<string, ChildProcess>()
  readonly story: string[] = []

  constructor(cluster: LocalCluster, program = monitorProgram(), options = SLOW_SYNC) {
    this.options = options
    this.program = program
    this.cluster = cluster
  }

  start(monitor: LocalMonitor, moreOptions: readonly string[] = []): void {
    const options = [
      ...['-f', '-i', monitor.name, '-c', this.cluster.conf, ...mkfsOptions(this.cluster)],
      ...['--monclave-trace', tracePathOf(this.cluster, monitor)],
      ...['--paxos-max-join-drift', String(JOIN_DRIFT_MAX)],
      ...['--paxos-min', String(VERSIONS_MIN), '--paxos-trim-min', String(TRIM_MIN)],
      ...['--paxos-propose-interval', '0.1', ...this.options],
      ...moreOptions,
    ]
    const stderr = openSync(stderrPathOf(monitor), 'w')
    this.children.set(monitor.name, spawn(this.program, options, { stdio: ['ignore', 'ignore', stderr] }))
    closeSync(stderr)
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

  private hasExited(name: string): boolean {
    const child = this.children.get(name)
    return child !== undefined && (child.exitCode !== null || child.signalCode !== null)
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
      const exited = monitors.find(({ name }) => this.hasExited(name))
      if (exited !== undefined)
        return E.left(
          `mon.${exited.name} has exited:\n${lastLines(exited.log)}${lastLines(stderrPathOf(exited))}`,
        )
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
