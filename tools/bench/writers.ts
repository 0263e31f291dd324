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
  private readonly child: ChildProcess

  private constructor(child: ChildProcess) {
    this.child = child
  }

  /** Starts two clients for each of these monitors. */
  static async start({ conf, adminSocket }: QuorumCluster, names: readonly string[]): Promise<Writers> {
    const args = [join(import.meta.dirname, 'writers.py'), conf, ...names.map(adminSocket)]
    const child = spawn('/usr/bin/python3', args, { stdio: ['pipe', 'pipe', 'inherit'] })
    const lines = createInterface(child.stdout)
    await once(lines, 'line')
    const writers = new Writers(child)
    lines.on('line', (line) => writers.ackedMs.push(Number(line)))
    return writers
  }

  stop(): void {
    this.child.kill('SIGKILL')
  }
}
