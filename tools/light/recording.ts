/** Records the messages that daemons send to a monitor, in a process of its own, so that tests may block. */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Message } from '../../src/message/message.ts'
import { sentMessages } from './sent-messages.ts'

export class Recording {
  private readonly proxy: ChildProcess
  private readonly folder: string

  private constructor(proxy: ChildProcess, folder: string) {
    this.proxy = proxy
    this.folder = folder
  }

  /** Forwards connections from `port` to `target`. */
  static async start(port: number, target: number): Promise<Recording> {
    const folder = mkdtempSync(join(tmpdir(), 'recording-'))
    const program = join(import.meta.dirname, 'recording-proxy.ts')
    const proxy = fork(program, [String(port), String(target), folder], { execArgv: ['--import=tsx'] })
    await once(proxy, 'message')
    return new Recording(proxy, folder)
  }

  /** The messages of each connection of `entity` so far, in the order in which the connections were opened. */
  sent(entity: string): readonly (readonly Message[])[] {
    return readdirSync(this.folder)
      .sort((a, b) => Number(a) - Number(b))
      .map((name) => sentMessages(readFileSync(join(this.folder, name))))
      .filter((sent) => sent.entity === entity)
      .map(({ messages }) => messages)
  }

  /** Breaks every open connection. */
  cut(): void {
    this.proxy.send('cut')
  }

  stop(): void {
    this.proxy.kill('SIGKILL')
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 })
  }
}
