/**
 * `make bench ARGS="--rows recorder"`: how much more processor time a monitor takes when it records, under three loads from librados. All threads
 * count, with their time in the kernel and in the garbage collector; share.ts has the method. It needs `perf`. MONCLAVE_NODE chooses
 * the monitors' Node.js.
 *
 *   node tools/replay/cost.ts [--seconds 60] [--only write-1|write-16|read-4|idle]
 */
import { execFile, execFileSync, spawnSync } from 'node:child_process'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import { pidOf } from '../bench/report.ts'
import { makeQuorum, type QuorumCluster, waitForQuorum } from '../harness/real/quorum-cluster.ts'
import { wholeNumber } from '../harness/whole-number.ts'
import { NODE_OPTIONS, record, samplesIn } from './samples.ts'
import { type Counts, excessOf, type Figure, isSnapshot, type Kind, kindOf, STRETCHES_MIN } from './share.ts'

const FIRST_PORT = 19_700
const TARGET_PERCENT = 3
/** Not measured: the code is being compiled. */
const WARM_SECONDS = 30
const LOADER = join(import.meta.dirname, '../bench/load.py')
/** With less than the default size, a run has the snapshots of several files. They count as if they were as rare as by default. */
const [SIZE_MIB, DEFAULT_SIZE_MIB] = [48, 128]
const RECORDS = ['monclave recorder = $run_dir/recording', `monclave recorder size = ${SIZE_MIB}M`]

/** Clients are connected to the leader, so peons have no part in reads. */
const LOADS = [
  { kind: 'write', clients: 1, roles: ['leader', 'peons'] },
  { kind: 'write', clients: 16, roles: ['leader', 'peons'] },
  { kind: 'read', clients: 4, roles: ['leader'] },
] as const
type Load = (typeof LOADS)[number]
type Run = Readonly<Record<Load['roles'][number], readonly Counts[]>>

const nameOf = ({ kind, clients }: Load): string => `${kind}-${clients}`

const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '60' }, only: { type: 'string' } },
})
const seconds = wholeNumber('seconds', values.seconds)
const names = [...LOADS.map(nameOf), 'idle']
if (!names.includes(values.only ?? 'idle'))
  throw new Error(`--only ${values.only}: give one of ${names.join(', ')}`)
if (spawnSync('perf', ['--version']).status !== 0)
  throw new Error('perf is missing: on Debian, apt-get install linux-perf')

const withQuorum = async <A>(
  settings: readonly string[],
  use: (cluster: QuorumCluster, pids: readonly string[]) => Promise<A>,
): Promise<A> => {
  const cluster = makeQuorum(FIRST_PORT, ['ours', 'ours', 'ours'], settings)
  const pids: string[] = []
  try {
    for (const name of cluster.names) {
      execFileSync(...cluster.program(name), {
        env: { ...process.env, NODE_OPTIONS },
        cwd: cluster.directory,
      })
      pids.push(pidOf(cluster, name))
    }
    await waitForQuorum(cluster)
    const result = await use(cluster, pids)
    const paused = cluster.names.find((name) => /the recording .* pauses/.test(cluster.log(name)))
    if (paused !== undefined)
      throw new Error(`the recorder of mon.${paused} has paused, so its cost is not known`)
    return result
  } finally {
    cluster.stop()
  }
}

const sampled = ({ kind, clients }: Load, settings: readonly string[]): Promise<Run> =>
  withQuorum(settings, async (cluster, pids) => {
    const args = [cluster.conf, kind, WARM_SECONDS + seconds, clients, cluster.adminSocket('a')].map(String)
    const [{ stdout }] = await Promise.all([
      promisify(execFile)('/usr/bin/python3', [LOADER, ...args]),
      sleep(WARM_SECONDS * 1000).then(() => record(pids, seconds, cluster.directory)),
    ])
    if (!stdout.includes('"failures": 0,')) throw new Error(`requests have failed: ${stdout}`)
    // The list of a process's code is complete when it has exited.
    cluster.kill(cluster.names, 'SIGTERM')
    const stretches = (): Counts[] =>
      Array.from({ length: STRETCHES_MIN }, () => ({
        recorder: 0,
        garbage: 0,
        rest: 0,
        full: 0,
        compiler: 0,
      }))
    const run = { leader: stretches(), peons: stretches() }
    let first: number | undefined
    for (const sample of samplesIn(pids, cluster.directory, settings.length > 0)) {
      first ??= sample.seconds
      const at = Math.floor(((sample.seconds - first) / seconds) * STRETCHES_MIN)
      const counts = run[sample.pid === pids[0] ? 'leader' : 'peons'][at]
      const kind = kindOf(sample.stack)
      const weight = kind === 'recorder' && isSnapshot(sample.stack) ? SIZE_MIB / DEFAULT_SIZE_MIB : 1
      if (counts !== undefined) counts[kind] += weight
    }
    if (run.leader.some(({ recorder }) => recorder > 0) !== settings.length > 0)
      throw new Error(
        'the samples do not show whether the monitors record: this Node.js names its functions otherwise',
      )
    return run
  })

const printFigure = ({ percent, error }: Figure): string =>
  `${percent.toFixed(1).padStart(6)} ± ${error.toFixed(1)} %`

const verdictOn = ({ percent, error }: Figure): string =>
  percent + error <= TARGET_PERCENT ? 'met' : percent - error > TARGET_PERCENT ? 'MISSED' : 'within the error'

const measureLoad = async (load: Load): Promise<void> => {
  const [recording, plain] = [await sampled(load, RECORDS), await sampled(load, [])]
  for (const role of load.roles) {
    const excess = (...kinds: readonly Kind[]): Figure => excessOf(recording[role], plain[role], kinds)
    const all = excess('recorder', 'garbage')
    const figures = [excess('recorder'), excess('garbage'), all].map(printFigure).join('  ')
    console.log(
      `${nameOf(load).padEnd(10)}${role.padEnd(6)}${figures}   ${verdictOn(all).padEnd(17)}${printFigure(excess('full'))}`,
    )
  }
}

const measureIdle = async (cluster: QuorumCluster): Promise<void> => {
  const directory = join(cluster.directory, 'recording')
  const bytesOf = (name: string): number =>
    readdirSync(directory)
      .filter((file) => file.startsWith(`${name}.`))
      .reduce((sum, file) => sum + statSync(join(directory, file)).size, 0)
  await sleep(WARM_SECONDS * 1000)
  const before = cluster.names.map(bytesOf)
  await sleep(seconds * 1000)
  const perHour = cluster.names.map((name, i) => ((bytesOf(name) - (before[i] ?? 0)) * 3600) / seconds / 1e6)
  console.log(`idle      ${perHour.map((one) => one.toFixed(1)).join(', ')} MB an hour; target 10 MB`)
}

console.log(
  `Processor time that the recorder adds, with 95 % confidence intervals; each load runs 2 × ${WARM_SECONDS + seconds} s.`,
)
console.log(
  `                   its own code  garbage, files          in all   target ${TARGET_PERCENT} %     full collections`,
)
for (const load of LOADS) if ((values.only ?? nameOf(load)) === nameOf(load)) await measureLoad(load)
if ((values.only ?? 'idle') === 'idle') await withQuorum(RECORDS, measureIdle)
