/**
 * Runs the monitors of a quorum as child processes in the foreground. They can be killed at any time, and are watched
 * until they exit.
 */
import assert from 'node:assert/strict'
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { leaderOfAll, monStatus, type MonStatus } from '#tools/harness/real/mon-status.ts'
import type { MonitorProgram, QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'

export class MonProcesses {
  private readonly cluster: QuorumCluster
  private readonly children = new Map<string, ChildProcess>()
  private readonly killed = new WeakSet<ChildProcess>()
  /** Monitors that ended without being killed, and how. */
  readonly deaths: string[] = []
  killCount = 0

  constructor(cluster: QuorumCluster) {
    this.cluster = cluster
  }

  /** Starts a monitor with the implementation that made it, or with `as` if given, and adds `options`. */
  start(name: string, as?: MonitorProgram, options: readonly string[] = []): void {
    const [program, args] = this.cluster.program(name, as)
    const log = openSync(join(this.cluster.directory, `mon.${name}.stderr`), 'a')
    const child = spawn(program, [...args, ...options, '-f'], { stdio: ['ignore', log, log] })
    closeSync(log)
    this.children.set(name, child)
    child.once('exit', (code, signal) => {
      if (!this.killed.has(child)) this.deaths.push(`mon.${name} ended with ${String(code ?? signal)}`)
      if (this.children.get(name) === child) this.children.delete(name)
    })
  }

  /** Runs `work` while a monitor is stopped by SIGSTOP, so that its files are as after a crash. */
  async whilePaused(name: string, work: () => void): Promise<void> {
    const child = this.children.get(name)
    assert.ok(child?.pid !== undefined, `mon.${name} does not run: ${this.deaths.join()}`)
    const tasks = `/proc/${child.pid}/task`
    const isStopped = (task: string): boolean =>
      /\) [TZ] /.test(readFileSync(join(tasks, task, 'stat'), 'utf8'))
    child.kill('SIGSTOP')
    try {
      while (!readdirSync(tasks).every(isStopped)) await sleep(1)
      work()
    } finally {
      child.kill('SIGCONT')
    }
  }

  isRunning(name: string): boolean {
    return this.children.has(name)
  }

  /** Sends SIGKILL to all of `names` that run, at once, and waits until they have ended. */
  async kill(names: readonly string[]): Promise<void> {
    const children = names.flatMap((name) => this.children.get(name) ?? [])
    const ends = children.map((child) => once(child, 'exit'))
    for (const child of children) {
      this.killed.add(child)
      this.killCount += 1
      child.kill('SIGKILL')
    }
    await Promise.all(ends)
  }

  /** Undefined while the monitor does not reply. */
  async status(name: string): Promise<MonStatus | undefined> {
    return this.isRunning(name) ? monStatus(this.cluster.adminSocket(name)) : undefined
  }

  /** Names of the monitors that say that they lead. */
  async leaders(): Promise<readonly string[]> {
    const said = await Promise.all(this.cluster.names.map((name) => this.status(name)))
    return this.cluster.names.filter((_, i) => said[i]?.state === 'leader')
  }

  /** Whether every monitor is in a quorum of all, of the same election. */
  async isComplete(): Promise<boolean> {
    return (await leaderOfAll(this.cluster.adminSocket, this.cluster.names)) !== undefined
  }
}
