/** Runs session-client.py, a client that stays connected, as a process that can be stopped and continued. */
import assert from 'node:assert/strict'
import { spawn, type ChildProcess } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

export interface SessionReply {
  readonly code: number
  readonly out: string
  /** The connection's global_id. */
  readonly id: string
}

export class SessionClient {
  private readonly logPath: string
  private readonly child: ChildProcess
  private readonly replies: AsyncIterator<string, undefined>

  /** `settings` as `name=value`. */
  constructor(directory: string, conf: string, name: string, settings: readonly string[] = []) {
    this.logPath = join(directory, `${name}.client.log`)
    this.child = spawn(
      '/usr/bin/python3',
      [join(import.meta.dirname, 'session-client.py'), conf, this.logPath, ...settings],
      { stdio: ['pipe', 'pipe', 'inherit'] },
    )
    assert.ok(this.child.stdout !== null)
    this.replies = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]()
  }

  /** Resolves once it is connected. */
  connected(): Promise<SessionReply> {
    return this.next()
  }

  command(words: Readonly<Record<string, unknown>>): Promise<SessionReply> {
    this.child.stdin?.write(`${JSON.stringify(words)}\n`)
    return this.next()
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal)
  }

  log(): string {
    return readFileSync(this.logPath, 'utf8')
  }

  private async next(): Promise<SessionReply> {
    const line: IteratorResult<string, undefined> = await this.replies.next()
    assert.ok(line.done !== true, 'the client has ended')
    return JSON.parse(line.value) as SessionReply
  }
}
