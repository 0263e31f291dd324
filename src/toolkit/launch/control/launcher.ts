/** What a launcher knows about the cluster that it has started, and what it does for the requests at its socket. */
import * as E from 'fp-ts/lib/Either.js'
import { once } from 'node:events'
import { type MessagePort, Worker } from 'node:worker_threads'
import { inPackage } from '#io/package-path.ts'
import type { ServedCluster } from '../gateway/gateway-client.ts'
import type { Gateway, GatewayOwner } from '../gateway/gateway.ts'
import type { LocalCluster } from '../local-cluster.ts'
import type { ProcessGroup } from '../process/process-group.ts'
import { type Description, inodeOf, launcherSocket, readinessProblem } from './launcher-socket.ts'

const THREAD = inPackage('dist/cli/launcher-thread.cjs')

type Outcome = E.Either<string, unknown>

export interface ThreadData {
  readonly path: string
  /** A `Description` as JSON. Each later message to the thread replaces it. */
  readonly description: string
}

/** The thread first sends why it cannot listen, or undefined, and then these. The reply at `port` is an error message, or undefined. */
export interface ThreadRequest {
  readonly prefix: string
  readonly name: string
  readonly port: MessagePort
}

interface Owner {
  /** Begins to stop the cluster. */
  readonly stop: () => Outcome
  readonly beforeReset?: () => void
}

export class Launcher implements GatewayOwner {
  readonly cluster: LocalCluster
  readonly group: ProcessGroup
  gateway: Gateway | undefined
  /** Errors: why nothing listens at the socket. */
  readonly listening: Promise<Outcome>
  private readonly owner: Owner
  private readonly inode: string | undefined
  private readonly thread: Worker
  private progress: Pick<Description, 'phase' | 'problem'> = { phase: 'starting', problem: undefined }
  private lastReset: Promise<unknown> = Promise.resolve()

  constructor(cluster: LocalCluster, group: ProcessGroup, owner: Owner) {
    this.cluster = cluster
    this.group = group
    this.owner = owner
    this.inode = inodeOf(cluster.directory)
    const path = launcherSocket(cluster.directory)
    const workerData: ThreadData = { path, description: JSON.stringify(this.description) }
    this.thread = new Worker(THREAD, { workerData, execArgv: [], env: {}, stdout: true, stderr: true })
    group.onChange = () => this.publish()
    this.listening = once(this.thread, 'message').then(([why]: readonly unknown[]) => {
      this.thread.on('message', (request: ThreadRequest) => void this.reply(request))
      return typeof why === 'string' ? E.left(`cannot listen at ${path}: ${why}`) : E.right(undefined)
    })
  }

  get served(): LocalCluster & ServedCluster {
    return { ...this.cluster, gateway: this.gateway?.access }
  }

  private get description(): Description {
    const { group, inode, cluster, gateway } = this
    const daemons = Object.fromEntries(group.daemonNames.map((name) => [name, group.stateOf(name)]))
    const { directory } = cluster
    return { pid: process.pid, directory, inode, ...this.progress, daemons, gateway: gateway?.access }
  }

  private publish(): void {
    this.thread.postMessage(JSON.stringify(this.description))
  }

  enter(phase: Description['phase'], problem?: string): void {
    this.progress = { phase, problem }
    this.publish()
  }

  /** Resets run one after another. Errors: a message for the user. */
  reset(): Promise<Outcome> {
    const run = async (): Promise<Outcome> => {
      const problem = readinessProblem(this.description)
      if (problem !== undefined) return E.left(problem)
      this.owner.beforeReset?.()
      // Loaded only here: the library starts sooner without it.
      return (await import('./reset.ts')).resetCluster(this)
    }
    const reset = this.lastReset.then(run, run)
    this.lastReset = reset
    return reset
  }

  async close(): Promise<void> {
    await this.listening
    await this.thread.terminate()
  }

  private async reply({ prefix, name, port }: ThreadRequest): Promise<void> {
    const outcome = await this.serve(prefix, name).catch((error: unknown) => E.left(String(error)))
    port.postMessage(E.isLeft(outcome) ? outcome.left : undefined)
  }

  private async serve(prefix: string, name: string): Promise<Outcome> {
    const { group } = this
    if (prefix === 'ping') return E.right(undefined)
    if (prefix === 'stop') return this.owner.stop()
    if (prefix === 'reset') return this.reset()
    if (!group.daemonNames.includes(name))
      return E.left(`there is no daemon ${name}; the cluster has ${group.daemonNames.join(', ')}`)
    if (prefix === 'kill') return group.kill(name).then(E.right)
    if (prefix === 'start' && group.isPaused(name))
      return E.left(`${name} is paused; continue it with: monclave resume ${name}`)
    return prefix === 'start' || prefix === 'pause' || prefix === 'resume'
      ? group[prefix](name)
      : E.left(`there is no request ${prefix}`)
  }
}
