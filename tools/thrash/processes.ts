/** The daemons and clients of a run, by name. One that exits without having been stopped fails the run. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import type { Command } from '../harness/real/network.ts'

const OUTPUT_LINES = 8
const REASON = /FAILED|ceph_abort|Caught signal|Error|corrupt|incorrect/

export class Processes {
  private readonly directory: string
  private readonly commands = new Map<string, Command>()
  private readonly running = new Map<string, ChildProcess>()

  constructor(directory: string) {
    this.directory = directory
  }

  /** Starts a process, by default with its previous command. Its standard error is kept in NAME.stderr. */
  start(name: string, command = expectDefined(this.commands.get(name), name)): ChildProcess {
    const path = join(this.directory, `${name}.stderr`)
    const stderr = openSync(path, 'w')
    const child = spawn(...command, { stdio: ['pipe', 'pipe', stderr] })
    closeSync(stderr)
    child.stdout?.resume()
    this.commands.set(name, command)
    this.running.set(name, child)
    return child.on('exit', (code, signal) => {
      if (this.running.get(name) !== child) return
      const lines = readFileSync(path, 'utf8').trim().split('\n')
      const reasons = lines.filter((line) => REASON.test(line))
      const shown = reasons.length > 0 ? reasons.slice(0, OUTPUT_LINES) : lines.slice(-OUTPUT_LINES)
      throw new Error([`${name} has exited with ${signal ?? code}`, ...shown].join('\n  '))
    })
  }

  /** The running processes of one kind, such as `mds`. */
  countOf(kind: string): number {
    return [...this.running.keys()].filter((name) => name.startsWith(`${kind}.`)).length
  }

  pidOf(name: string): number {
    return expectDefined(this.running.get(name)?.pid, `the process of ${name}`)
  }

  /** Signals all of `names` at once, and waits until they have exited. */
  async stop(names: readonly string[], signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await Promise.all(
      names.map((name) => {
        const child = expectDefined(this.running.get(name), `the process of ${name}`)
        this.running.delete(name)
        child.kill(signal)
        return once(child, 'exit')
      }),
    )
  }
}
