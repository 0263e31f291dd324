/** Records the messages that daemons send to a monitor, in a process of its own, so that tests may block. */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Message } from '#ceph/message/message.ts'
import { sentMessages } from './sent-messages.ts'

export class Recording {
  private readonly proxy: ChildProcess
  private readonly directory: string

  private constructor(proxy: ChildProcess, directory: string) {
    this.proxy = proxy
    this.directory = directory
  }

  /** Forwards connections from `port` to `target`. */
  static async start(port: number, target: number): Promise<Recording> {
    const directory = mkdtempSync(join(tmpdir(), 'recording-'))
    const program = join(import.meta.dirname, 'recording-proxy.ts')
    const proxy = fork(program, [String(port), String(target), directory], { execArgv: [] })
    await once(proxy, 'message')
    return new Recording(proxy, directory)
  }

  /** The messages of each connection of `entity` so far, in the order in which the connections were opened. */
  sent(entity: string): readonly (readonly Message[])[] {
    return readdirSync(this.directory)
      .sort((a, b) => Number(a) - Number(b))
      .map((name) => sentMessages(readFileSync(join(this.directory, name))))
      .filter((sent) => sent.entity === entity)
      .map(({ messages }) => messages)
  }

  /** Breaks every open connection. */
  cut(): void {
    this.proxy.send('cut')
  }

  stop(): void {
    this.proxy.kill('SIGKILL')
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 })
  }
}
