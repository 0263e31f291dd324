/**
 * `make bench-recorder`: what the recorder costs. Two quorums run side by side, one of which records, and take turns under the
 * same load from librados; the figure is the processor time of all their monitors' threads.
 *
 *   npx tsx test/replay/cost.ts [--rounds 10] [--idle-seconds 60]
 */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { load } from '../bench/load.ts'
import { cpuMsOf } from '../bench/report.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '../interop/quorum-cluster.ts'
import { wholeNumber } from '../whole-number.ts'

const FIRST_PORT = 19_700
const LOADS = [
  ['writes, 1 client', 'write', 1, 500],
  ['writes, 16 clients', 'write', 16, 2000],
  ['reads, 4 clients', 'read', 4, 5000],
] as const

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '10' }, 'idle-seconds': { type: 'string', default: '60' } },
})
const rounds = wholeNumber('rounds', values.rounds)
const idleSeconds = wholeNumber('idle-seconds', values['idle-seconds'])

const THREE = ['ours', 'ours', 'ours'] as const
const plain = startQuorum(FIRST_PORT, THREE)
const recording = startQuorum(FIRST_PORT + 10, THREE, ['monclave recorder = $run_dir/recording'])

const cpuMs = (cluster: QuorumCluster): number =>
  cluster.names.reduce((sum, name) => sum + cpuMsOf(cluster, name), 0)

const recordedBytes = (name: string): number => {
  const folder = join(recording.folder, 'recording')
  const own = readdirSync(folder).filter((file) => file.startsWith(`${name}.`))
  return own.reduce((sum, file) => sum + statSync(join(folder, file)).size, 0)
}

const median = (numbers: readonly number[]): number =>
  numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? NaN

const measureIdle = async (): Promise<void> => {
  await sleep(5000)
  const [bytes, plainMs, recordingMs] = [recording.names.map(recordedBytes), cpuMs(plain), cpuMs(recording)]
  await sleep(idleSeconds * 1000)
  const perHour = recording.names.map(
    (name, i) => ((recordedBytes(name) - (bytes[i] ?? 0)) * 3600) / idleSeconds,
  )
  const share = (ms: number): string => (ms / THREE.length / idleSeconds / 10).toFixed(2)
  console.log(
    `idle: ${perHour.map((one) => (one / 1e6).toFixed(1)).join(', ')} MB an hour; each monitor takes ` +
      `${share(cpuMs(recording) - recordingMs)} % of a core, ${share(cpuMs(plain) - plainMs)} % without`,
  )
}

try {
  await Promise.all([plain, recording].map((cluster) => waitForQuorum(cluster)))
  await measureIdle()
  for (const [title, kind, clients, count] of LOADS) {
    const measure = (cluster: QuorumCluster): number => {
      const before = cpuMs(cluster)
      load(cluster, kind, clients, `${Math.ceil(count / clients)}x`, 'a')
      return cpuMs(cluster) - before
    }
    const round = (i: number): readonly number[] =>
      i % 2 === 0 ? [plain, recording].map(measure) : [recording, plain].map(measure).reverse()
    // The first rounds compile the code.
    for (const i of [0, 1]) round(i)
    const pairs = Array.from({ length: rounds }, (_, i) => round(i))
    const more = pairs.map(([without = 0, recorded = 0]) => (100 * (recorded - without)) / without)
    const [without, recorded] = [0, 1].map((i) =>
      ((1000 * median(pairs.map((pair) => pair[i] ?? 0))) / count).toFixed(0),
    )
    console.log(
      `${title}: ${recorded} µs a request, ${without} without; median of the rounds ${median(more).toFixed(1)} % more, ` +
        `from ${Math.min(...more).toFixed(1)} to ${Math.max(...more).toFixed(1)}`,
    )
  }
} finally {
  for (const cluster of [plain, recording]) cluster.stop()
}
