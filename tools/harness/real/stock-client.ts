/** Runs the stock `ceph` program as one process that sends all commands over connections that stay open. */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

export interface CommandResult {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

export interface StockClient {
  /** `options` choose the cluster (`-c`). `socket` is the admin socket of the monitor to use. */
  readonly run: (
    options: readonly string[],
    args: readonly string[],
    socket?: string,
  ) => Promise<CommandResult>
  readonly stop: () => void
}

export const startStockClient = (): StockClient => {
  const child = spawn('/usr/bin/python3', [join(import.meta.dirname, 'stock-client.py')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const replies: AsyncIterator<string, undefined> = createInterface({ input: child.stdout })[
    Symbol.asyncIterator
  ]()
  return {
    run: async (options, args, socket) => {
      child.stdin.write(`${JSON.stringify({ options, args, socket: socket ?? null })}\n`)
      const reply = await replies.next()
      if (reply.done === true) throw new Error(`the client exited at: ceph ${args.join(' ')}`)
      return JSON.parse(reply.value) as CommandResult
    },
    stop: () => {
      child.kill('SIGKILL')
    },
  }
}
