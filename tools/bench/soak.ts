/**
 * `make bench ARGS="--rows soak"`: a quorum of our monitors and one of Ceph's, side by side under the steady load of soak.py, with elections and
 * short ticket lifetimes; then they rest. The plot in .cache/bench/soak.svg is updated every minute.
 *
 *   node tools/bench/soak.ts [--only ours|real] [--minutes N] [--rate WRITES_PER_SECOND] [--port FIRST]
 *
 * Without options, it first counts what each kind of work leaves behind in our monitors (retained/). To count only that:
 *
 *   node tools/bench/soak.ts --retained [--work REGEX] [--factor FOR_N]
 *
 * Fails if those leaks exceed 20 MB a year, or if the memory of one of our monitors grows in the second half of the hour. Caches fill in
 * its first quarter.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { expectDefined } from '#base/assert.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { DiskMeter } from '#io/os/disk-usage.ts'
import { monStatus } from '../harness/real/mon-status.ts'
import {
  type Implementation,
  type QuorumCluster,
  startQuorum,
  waitForQuorum,
} from '../harness/real/quorum-cluster.ts'
import { FIGURES_DIRECTORY, leaveFigures } from './figures.ts'
import { type Cell, cpuMsOf, IMPLEMENTATIONS, pidOf, printComparison, residentMiB } from './report.ts'
import { printRetained } from './retained/table.ts'
import { WORKS } from './retained/work.ts'
import { MEASURES, type Measure, type Sample, soakPlot } from './soak-plot.ts'

const PUBLISHED = { minutes: '60', rate: '5' }

const { values: options, tokens } = parseArgs({
  tokens: true,
  options: {
    only: { type: 'string' },
    minutes: { type: 'string', default: PUBLISHED.minutes },
    rate: { type: 'string', default: PUBLISHED.rate },
    retained: { type: 'boolean', default: false },
    work: { type: 'string', default: '' },
    factor: { type: 'string', default: '1' },
    port: { type: 'string', default: '22900' },
  },
})
const MINUTES = Number(options.minutes)
const chosen = IMPLEMENTATIONS.filter((name) => (options.only ?? name) === name)
assert.ok(
  MINUTES >= 1 && Number(options.rate) > 0 && chosen.length > 0,
  '--minutes takes 1 or more, --rate a positive number, --only ours or real',
)

const REST_MINUTES = 2
const SAMPLES_PER_MINUTE = 12
const ELECTION_MINUTES = 2
/** Of the mean memory from the third to the last quarter. */
const GROWTH_MAX = 1.05
const SETTINGS = [
  'auth mon ticket ttl = 120',
  'auth service ticket ttl = 60',
  // By default, Ceph's monitors would commit less than one write a second for each client.
  'paxos propose interval = 0.01',
  'paxos min wait = 0.001',
]

const Counts = t.type({ writes: t.number, sessions: t.number, failures: t.number })

const runLoad = async ({ conf }: QuorumCluster): Promise<t.TypeOf<typeof Counts>> => {
  const args = [join(import.meta.dirname, 'soak.py'), conf, `${60 * MINUTES}`, options.rate]
  const load = promisify(execFile)('/usr/bin/python3', args, { maxBuffer: Infinity })
  load.child.stderr?.pipe(process.stderr)
  process.once('exit', () => load.child.kill())
  const counts: unknown = JSON.parse((await load).stdout)
  assert.ok(Counts.is(counts))
  return counts
}

const sampleOf = async (cluster: QuorumCluster, name: string, minute: number): Promise<Sample> => {
  const disk = await new DiskMeter(cluster.dataDirectory(name)).measure()
  assert.ok(E.isRight(disk), `the store of mon.${name} cannot be measured`)
  const descriptors = readdirSync(`/proc/${pidOf(cluster, name)}/fd`).length
  return {
    name,
    minute,
    memory: residentMiB(cluster, name, 'RssAnon'),
    descriptors,
    store: disk.right.storeBytes / 2 ** 20,
  }
}

const epochOf = async (cluster: QuorumCluster): Promise<number> =>
  expectDefined(await monStatus(cluster.adminSocket('a')), 'the status of mon.a').election_epoch

const callElection = async (cluster: QuorumCluster): Promise<void> => {
  const reply = await queryAdminSocket(cluster.adminSocket('a'), { prefix: 'quorum enter' })()
  assert.ok(E.isRight(reply), 'mon.a does not reply')
}

const NAMES = ['a', 'b', 'c']
const samples = new Map(chosen.map((name): [Implementation, Sample[]] => [name, []]))
const samplesOf = (implementation: Implementation): Sample[] =>
  expectDefined(samples.get(implementation), 'samples')

/** For each monitor, between two minutes. */
const means = (
  implementation: Implementation,
  measure: Measure,
  from: number,
  to: number,
): readonly number[] =>
  NAMES.map((mon) => {
    const within = samplesOf(implementation).filter(
      ({ name, minute }) => name === mon && minute >= from && minute <= to,
    )
    return within.reduce((sum, sample) => sum + sample[measure], 0) / within.length
  })

const quarter = (n: number): readonly [number, number] => [((n - 1) * MINUTES) / 4, (n * MINUTES) / 4]

const cellOf = (...figures: readonly number[]): Cell => ({
  text: figures.map((figure) => figure.toFixed(0)).join(', '),
  figure: Math.max(...figures),
})

const showProgress = (implementation: Implementation, minute: number): void => {
  const { text } = cellOf(...means(implementation, 'memory', minute - 1, minute))
  process.stderr.write(`${implementation}: minute ${minute}: ${text} MiB\n`)
  mkdirSync(FIGURES_DIRECTORY, { recursive: true })
  writeFileSync(join(FIGURES_DIRECTORY, 'soak.svg'), soakPlot(samples, MINUTES, MINUTES + REST_MINUTES))
  writeFileSync(join(FIGURES_DIRECTORY, 'soak-samples.json'), JSON.stringify([...samples]))
}

const soak = async (
  implementation: Implementation,
  cluster: QuorumCluster,
): Promise<ReadonlyMap<string, Cell>> => {
  const firstEpoch = await epochOf(cluster)
  const [load, began, end] = [runLoad(cluster), performance.now(), MINUTES + REST_MINUTES]
  let called = 0
  for (let i = 0; i <= end * SAMPLES_PER_MINUTE; i++) {
    const minute = i / SAMPLES_PER_MINUTE
    await sleep(Math.max(0, began + 60_000 * minute - performance.now()))
    for (const name of NAMES) samplesOf(implementation).push(await sampleOf(cluster, name, minute))
    if (Number.isInteger(minute)) showProgress(implementation, minute)
    if (minute >= MINUTES || minute % ELECTION_MINUTES !== 1) continue
    await callElection(cluster)
    called++
  }
  const { writes, sessions, failures } = await load
  const rowsOf = (measure: Measure, quarters: readonly number[]) =>
    quarters
      .map(quarter)
      .map(
        ([from, to]) =>
          [
            `${MEASURES[measure]}, minutes ${from} to ${to}`,
            cellOf(...means(implementation, measure, from, to)),
          ] as const,
      )
  return new Map([
    ...rowsOf('memory', [1, 2, 3, 4]),
    [`${MEASURES.memory}, at rest`, cellOf(...means(implementation, 'memory', end - 0.1, end))],
    ...rowsOf('descriptors', [3, 4]),
    ...rowsOf('store', [3, 4]),
    ['CPU time (s)', cellOf(...NAMES.map((name) => cpuMsOf(cluster, name) / 1000))],
    ['writes', cellOf(writes)],
    ['short sessions', cellOf(sessions)],
    ['failed writes and sessions', cellOf(failures)],
    [`elections, of which ${called} were forced`, cellOf(((await epochOf(cluster)) - firstEpoch) / 2)],
  ])
}

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
if (options.retained || tokens.length === 0) {
  const factor = Number(options.factor)
  const works = WORKS.filter(({ title }) => new RegExp(options.work).test(title))
  assert.ok(factor > 0 && works.length > 0, '--factor takes a positive number, --work a part of a title')
  const scaled = works.map((work) => ({ ...work, n: Math.ceil(factor * work.n) }))
  if (!(await printRetained(Number(options.port), scaled))) process.exitCode = 1
  if (options.retained) process.exit()
}
const clusters = chosen.map((implementation, i) => {
  const cluster = startQuorum(
    Number(options.port) + 10 * i,
    NAMES.map(() => implementation),
    SETTINGS,
  )
  process.once('exit', () => cluster.stop())
  return [implementation, cluster] as const
})
for (const [, cluster] of clusters) await waitForQuorum(cluster)
const results = await Promise.all(
  clusters.map(async ([name, cluster]) => [name, await soak(name, cluster)] as const),
)
const table = printComparison(
  'the leader and two peons',
  [...expectDefined(results[0], 'a result')[1].keys()].map((title) => ({ title })),
  new Map(results.map(([name, cells]) => [name, [...cells.values()]])),
)
if (options.only === undefined && options.minutes === PUBLISHED.minutes && options.rate === PUBLISHED.rate)
  leaveFigures('soak', [table])
if (samples.has('ours')) {
  const third = means('ours', 'memory', ...quarter(3))
  const growth = Math.max(
    ...means('ours', 'memory', ...quarter(4)).map((last, i) => last / expectDefined(third[i], 'a mean')),
  )
  process.stdout.write(
    `memory in the last quarter: ${growth.toFixed(3)} x the third, at most ${GROWTH_MAX} x allowed\n`,
  )
  if (growth > GROWTH_MAX) process.exitCode = 1
}
