/**
 * A monitor of a test's cluster: a process or thread that exits with this process, and that a test can kill, pause and
 * partition from other monitors.
 */
import * as E from 'fp-ts/lib/Either.js'
import { askAdminSocket } from '../admin/client.ts'
import { hasEnded, type Child } from '../launch/child-process.ts'
import {
  creationOptions,
  TEMPORARY_OPTIONS,
  type LocalCluster,
  type LocalMonitor,
} from '../launch/local-cluster.ts'
import { MonitorThread } from '../launch/monitor-thread.ts'
import type { ProcessGroup } from '../launch/process-group.ts'
import { ReusedProcess } from '../launch/reused-process.ts'
import { CUT_OFF } from '../node/cut-off.ts'

const OPTIONS = ['--monclave-allow-cut-off', '--err-to-stderr=false']

interface MemberSetup {
  readonly cluster: LocalCluster
  readonly group: ProcessGroup
  /** Whether the cluster's directory is deleted when this process exits, even by a crash. */
  readonly isTemporary: boolean
  readonly inProcess: boolean
}

export class Member {
  readonly monitor: LocalMonitor
  private readonly setup: MemberSetup
  private child: Child | undefined
  private ended: Promise<boolean> = Promise.resolve(true)
  private isPaused = false
  /** Names of the monitors that this monitor is cut off from. */
  private lost: readonly string[] = []

  constructor(setup: MemberSetup, monitor: LocalMonitor) {
    this.setup = setup
    this.monitor = monitor
  }

  get isRunning(): boolean {
    return this.child !== undefined && !hasEnded(this.child)
  }

  get isCutOff(): boolean {
    return this.lost.length > 0
  }

  get canAnswer(): boolean {
    return this.isRunning && !this.isPaused
  }

  start(): void {
    const { cluster, group, isTemporary, inProcess } = this.setup
    const { name, log } = this.monitor
    const options = [...OPTIONS, ...creationOptions(cluster), ...(isTemporary ? TEMPORARY_OPTIONS : [])]
    const order = { name, directory: cluster.directory, isTemporary, log, options }
    this.child = inProcess ? new MonitorThread(order) : new ReusedProcess(order)
    this.isPaused = false
    this.ended = group.run({ name: `mon.${name}`, log, child: this.child })
  }

  async kill(): Promise<void> {
    this.child?.kill('SIGKILL')
    await this.ended
  }

  pause(): void {
    this.isPaused = true
    this.child?.kill('SIGSTOP')
  }

  wake(): void {
    if (this.isPaused) this.child?.kill('SIGCONT')
    this.isPaused = false
  }

  /** Resumes the monitor and sends it the cut-off that it may have missed. */
  resume(): Promise<E.Either<string, void>> {
    this.wake()
    return this.cutOff(this.lost)
  }

  /** Cuts the monitor off from `peers`. A paused or stopped monitor gets the command when it runs again. Errors: why the command failed. */
  async cutOff(peers: readonly string[]): Promise<E.Either<string, void>> {
    this.lost = peers
    if (!this.canAnswer) return E.right(undefined)
    const { adminSocket, name } = this.monitor
    const answer = await askAdminSocket(adminSocket, { prefix: CUT_OFF, peers })()
    if (E.isLeft(answer))
      return E.left(`cannot reach the admin socket of mon.${name}: ${answer.left.cause.message}`)
    const text = answer.right.toString()
    return text === '' ? E.right(undefined) : E.left(`mon.${name}: ${text}`)
  }

  /** After a start, cuts the monitor off from the same monitors as before. */
  restore(): Promise<E.Either<string, void>> {
    return this.lost.length === 0 ? Promise.resolve(E.right(undefined)) : this.cutOff(this.lost)
  }
}
