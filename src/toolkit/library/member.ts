/**
 * A monitor of a test's cluster: a process or thread that exits with this process, and that a test can kill, pause and
 * partition from other monitors.
 */
import * as E from 'fp-ts/lib/Either.js'
import { CUT_OFF } from '#daemon/net/cut-off.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { type CephMonitor, startCephMonitor } from '../launch/ceph/ceph-monitor.ts'
import {
  mkfsOptions,
  LOCAL_DEFAULTS,
  TEST_OPTIONS,
  type LocalCluster,
  type LocalMonitor,
} from '../launch/local-cluster.ts'
import type { Child } from '../launch/process/child-process.ts'
import { MonitorThread } from '../launch/process/monitor-thread.ts'
import type { ProcessGroup } from '../launch/process/process-group.ts'
import { ReusedProcess } from '../launch/process/reused-process.ts'

const OPTIONS = [
  ...LOCAL_DEFAULTS,
  ...TEST_OPTIONS,
  '--monclave-allow-cut-off',
  '--default-err-to-stderr=false',
]

interface MemberSetup {
  readonly cluster: LocalCluster
  readonly group: ProcessGroup
  /** Whether the cluster's directory is deleted when this process exits, even by a crash. */
  readonly isTemporary: boolean
  readonly inProcess: boolean
  readonly cephMon: CephMonitor | undefined
}

export class Member {
  readonly monitor: LocalMonitor
  private readonly setup: MemberSetup
  /** Its name in the process group. */
  private readonly entity: string
  /** Names of the monitors that this monitor is cut off from. */
  private cutOffPeers: readonly string[] = []

  constructor(setup: MemberSetup, monitor: LocalMonitor) {
    this.setup = setup
    this.monitor = monitor
    this.entity = `mon.${monitor.name}`
  }

  get isRunning(): boolean {
    return this.setup.group.isRunning(this.entity)
  }

  get isCutOff(): boolean {
    return this.cutOffPeers.length > 0
  }

  get canReply(): boolean {
    return this.isRunning && !this.setup.group.isPaused(this.entity)
  }

  start(): void {
    const { cluster, group, isTemporary, inProcess, cephMon } = this.setup
    const { name, log } = this.monitor
    const options = [...OPTIONS, ...mkfsOptions(cluster)]
    const request = { name, directory: cluster.directory, isTemporary, log, options }
    const start = (): Child => {
      if (cephMon !== undefined) return startCephMonitor(cephMon, cluster, this.monitor, TEST_OPTIONS)
      return inProcess ? new MonitorThread(request) : new ReusedProcess(request)
    }
    group.keep({ name: this.entity, log, start })
  }

  kill(): Promise<void> {
    return this.setup.group.kill(this.entity)
  }

  pause(): void {
    this.setup.group.pause(this.entity)
  }

  /** Resumes the monitor and resends the list of peers that it is cut off from, which may have changed while it was paused. */
  resume(): Promise<E.Either<string, void>> {
    this.setup.group.resume(this.entity)
    return this.cutOff(this.cutOffPeers)
  }

  /** Cuts the monitor off from `peers`. A paused or stopped monitor gets the command when it runs again. Errors: why the command failed. */
  async cutOff(peers: readonly string[]): Promise<E.Either<string, void>> {
    this.cutOffPeers = peers
    if (!this.canReply || this.setup.cephMon !== undefined) return E.right(undefined)
    const { adminSocket, name } = this.monitor
    const reply = await queryAdminSocket(adminSocket, { prefix: CUT_OFF, peers })()
    if (E.isLeft(reply))
      return E.left(`cannot reach the admin socket of mon.${name}: ${reply.left.cause.message}`)
    const text = reply.right.toString()
    return text === '' ? E.right(undefined) : E.left(`mon.${name}: ${text}`)
  }

  /** For a reset, which ends the partition itself. */
  forgetCutOff(): void {
    this.cutOffPeers = []
  }

  /** After a start, cuts the monitor off from the same monitors as before. */
  restoreCutOff(): Promise<E.Either<string, void>> {
    return this.cutOffPeers.length === 0 ? Promise.resolve(E.right(undefined)) : this.cutOff(this.cutOffPeers)
  }
}
