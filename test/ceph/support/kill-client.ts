/** Runs the load of kill-client.py in a process, and reads its history. */
import assert from 'node:assert/strict'
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { parseHistory, type Line } from '#tools/harness/contract/register-history.ts'

interface Ended {
  /** Requests that never got a reply. */
  readonly hanging: readonly unknown[]
  readonly failures: readonly string[]
}

export class KillClient {
  private readonly path: string
  private readonly child: ChildProcess
  private readonly output: Promise<string>

  constructor(directory: string, conf: string, seed: number, sockets: readonly string[] = []) {
    this.path = join(directory, 'history')
    this.child = spawn(
      '/usr/bin/python3',
      [join(import.meta.dirname, 'kill-client.py'), conf, this.path, String(seed), ...sockets],
      { stdio: ['pipe', 'pipe', 'inherit'] },
    )
    assert.ok(this.child.stdout !== null)
    this.output = text(this.child.stdout)
  }

  /** The size of the history, which grows as replies arrive. */
  progress(): number {
    return statSync(this.path, { throwIfNoEntry: false })?.size ?? 0
  }

  /** Stops the load and waits until all requests have a reply. */
  async stop(): Promise<Ended> {
    this.child.stdin?.end()
    if (this.child.exitCode === null) await once(this.child, 'exit')
    return JSON.parse(await this.output) as Ended
  }

  kill(): void {
    this.child.kill('SIGKILL')
  }

  /** The requests that have got a reply so far. */
  history(): readonly Line[] {
    const whole = readFileSync(this.path, 'utf8')
    return parseHistory(whole.slice(0, whole.lastIndexOf('\n') + 1))
  }
}

/** The clock of the history. */
export const monotonicSeconds = (): number => Number(process.hrtime.bigint()) / 1e9
