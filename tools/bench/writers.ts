/** Runs the clients of writers.py, and collects the times at which their writes were acknowledged. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { QuorumCluster } from '../harness/real/quorum-cluster.ts'

/** Milliseconds on the monotonic clock that writers.py uses too. */
export const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6

export class Writers {
  /** Ascending. */
  readonly ackedMs: number[] = []
  readonly ackedMsByClient: readonly number[][]
  private readonly child: ChildProcess

  private constructor(child: ChildProcess, clientCount: number) {
    this.ackedMsByClient = Array.from({ length: clientCount }, () => [])
    this.child = child
  }

  /** Starts clients at each of these monitors. They pause after each write. */
  static async start(
    { conf, adminSocket }: QuorumCluster,
    names: readonly string[],
    { clientsEach, pauseMs } = { clientsEach: 2, pauseMs: 5 },
  ): Promise<Writers> {
    const args = [
      join(import.meta.dirname, 'writers.py'),
      conf,
      String(clientsEach),
      String(pauseMs),
      ...names.map(adminSocket),
    ]
    const child = spawn('/usr/bin/python3', args, { stdio: ['pipe', 'pipe', 'inherit'] })
    const lines = createInterface(child.stdout)
    await once(lines, 'line')
    const writers = new Writers(child, clientsEach * names.length)
    lines.on('line', (line) => {
      const [ms, client] = line.split(' ')
      writers.ackedMs.push(Number(ms))
      writers.ackedMsByClient[Number(client)]?.push(Number(ms))
    })
    return writers
  }

  stop(): void {
    this.child.kill('SIGKILL')
  }
}
