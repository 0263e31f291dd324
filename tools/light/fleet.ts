/** Thousands of light OSDs and clients, and a manager, in several processes. */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { QuorumCluster } from '../harness/real/quorum-cluster.ts'
import type { FleetCounts, FleetOrder, FleetPlan, FleetReport } from './fleet-message.ts'

const PROGRAM = join(import.meta.dirname, 'fleet-process.ts')

const OSDS_PER_PROCESS = 2500
const CLIENTS_PER_PROCESS = 5000
const MEMORY_MB = 4096
/** Otherwise every few maps that arrive cause a full garbage collection, and the fleet takes longer than the monitors. */
const BUFFER_OPTIONS = [
  '--external-memory-accounted-in-global-limit',
  '--external-memory-max-growing-factor=4',
  '--heap-growing-percent=150',
]
/** glibc keeps the memory of freed maps for the next ones, instead of asking the system for new pages. Source: mallopt(3). */
const MALLOC = { MALLOC_MMAP_THRESHOLD_: String(32 << 20), MALLOC_TRIM_THRESHOLD_: String(256 << 20) }
const NONE: FleetCounts = { active: 0, stopped: 0, served: 0, managers: 0, epoch: 0, boots: 0 }

interface Member {
  readonly process: ChildProcess
  readonly hasOsds: boolean
  counts: FleetCounts
}

export interface FleetSize extends Omit<FleetPlan, 'monitors' | 'firstOsd' | 'endOsd' | 'hasManager'> {
  /** No OSD runs; the manager reports them all the same. */
  readonly withoutOsds?: boolean
}

export class Fleet {
  readonly size: FleetSize
  private readonly members: readonly Member[]

  /** Starts the processes, whose daemons wait for the order to start. */
  static async launch(cluster: QuorumCluster, size: FleetSize): Promise<Fleet> {
    const fleet = new Fleet(cluster, size)
    await Promise.all(fleet.members.map(({ process }) => once(process, 'message')))
    return fleet
  }

  private constructor(cluster: QuorumCluster, size: FleetSize) {
    this.size = size
    const monitors = cluster.names.map((name) => `v2:${cluster.addressOf(name)}`)
    const nobody = { ...size, monitors, firstOsd: 0, endOsd: 0, clients: 0, hasManager: false }
    const plans: FleetPlan[] = [{ ...nobody, hasManager: true }]
    const running = size.withoutOsds === true ? 0 : size.osds
    for (let firstOsd = 0; firstOsd < running; firstOsd += OSDS_PER_PROCESS) {
      const endOsd = Math.min(firstOsd + OSDS_PER_PROCESS, size.osds)
      plans.push({ ...nobody, firstOsd, endOsd })
    }
    for (let left = size.clients; left > 0; left -= CLIENTS_PER_PROCESS) {
      const clients = Math.min(left, CLIENTS_PER_PROCESS)
      plans.push({ ...nobody, clients })
    }
    this.members = plans.map((plan) => this.launch(plan))
  }

  get counts(): FleetCounts {
    const all = this.members.map(({ counts }) => counts)
    const sum = (of: (counts: FleetCounts) => number): number => all.reduce((so, each) => so + of(each), 0)
    return {
      active: sum(({ active }) => active),
      stopped: sum(({ stopped }) => stopped),
      served: sum(({ served }) => served),
      managers: sum(({ managers }) => managers),
      epoch: Math.max(...all.map(({ epoch }) => epoch)),
      boots: sum(({ boots }) => boots),
    }
  }

  get pids(): readonly number[] {
    return this.members.flatMap(({ process }) => process.pid ?? [])
  }

  get isWhole(): boolean {
    const { active, served, managers } = this.counts
    return active === this.size.osds && served === this.size.clients && managers === 1
  }

  order(order: FleetOrder): void {
    for (const { process } of this.members) process.send(order)
  }

  /** Stops the processes of the OSDs, whose connections stay open, or lets them continue. */
  signalOsds(signal: 'SIGSTOP' | 'SIGCONT'): void {
    for (const { process, hasOsds } of this.members) if (hasOsds) process.kill(signal)
  }

  stop(): void {
    for (const { process } of this.members) process.kill('SIGKILL')
  }

  private launch(plan: FleetPlan): Member {
    const child = fork(PROGRAM, [JSON.stringify(plan)], {
      execArgv: [`--max-old-space-size=${MEMORY_MB}`, ...BUFFER_OPTIONS],
      env: { ...process.env, ...MALLOC },
      serialization: 'advanced',
    })
    const member: Member = { process: child, hasOsds: plan.endOsd > plan.firstOsd, counts: NONE }
    child.on('message', (report: FleetReport) => {
      if (report._tag === 'Counts') member.counts = report
      else
        for (const other of this.members)
          if (other !== member && other.hasOsds) other.process.send(report satisfies FleetOrder)
    })
    return member
  }
}
