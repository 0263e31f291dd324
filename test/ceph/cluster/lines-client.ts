/**
 * Runs lines-client.py: one process with librados that is connected to several clusters and sends them all the same
 * lines.
 */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

export type LineFormat = 'plain' | 'json' | 'xml'

/**
 * Negative errno or 0, the text that `ceph` prints to stderr, and what it prints to stdout. The code is null when the
 * line matches no command and was not sent.
 */
export type LineReply = readonly [code: number | null, text: string, data: string]

export interface LinesClient {
  /** Returns, for each cluster and each line, one reply per format. A line that changes something is sent only once. */
  readonly ask: (
    lines: readonly (readonly [line: string, formats: readonly LineFormat[]])[],
  ) => Promise<readonly (readonly (readonly LineReply[])[])[]>
  readonly stop: () => void
}

export const startLinesClient = (confs: readonly string[]): LinesClient => {
  const child = spawn('/usr/bin/python3', [join(import.meta.dirname, 'lines-client.py'), ...confs], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const replies: AsyncIterator<string, undefined> = createInterface({ input: child.stdout })[
    Symbol.asyncIterator
  ]()
  return {
    ask: async (lines) => {
      child.stdin.write(`${JSON.stringify(lines)}\n`)
      const reply = await replies.next()
      if (reply.done === true)
        throw new Error(`the client ended at one of: ${lines.map(([line]) => line).join('\n')}`)
      return JSON.parse(reply.value) as readonly (readonly (readonly LineReply[])[])[]
    },
    stop: () => {
      child.kill('SIGKILL')
    },
  }
}
