/**
 * `make bench ARGS="--rows daily"`: the CPU time of the dearest daily operations of a large cluster, for one of our monitors and for
 * ceph-mon, each on a copy of one generated store.
 *
 *   [--only ours|real] [--osds N] [--rows REGEXP] [--runs N]
 */
import { cpSync, rmSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { connect } from '#toolkit/library/client.ts'
import { medianBy } from '../harness/median.ts'
import { wholeQuorum } from '../harness/real/mon-status.ts'
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import { PUBLISHED_TURNS_MIN, takeTurns } from './contender.ts'
import { type CpuTime, cpuWhenQuiet } from './daily/cpu-time.ts'
import { OPERATIONS } from './daily/operations.ts'
import { generateStore } from './daily/store.ts'
import { leaveFigures } from './figures.ts'
import { type Cell, IMPLEMENTATIONS, pidOf, printComparison } from './report.ts'
import { countProblem, exitOnProblem, onlyProblem, rowsProblem } from './selection.ts'

const PORT = 22_700
const USUAL_OSDS = 2000
/** The operations name OSDs and hosts up to this size. */
const OSDS_MIN = 240
const TIMEOUT_MS = 600_000
const START = 'start, until it is quiet'

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    osds: { type: 'string', default: String(USUAL_OSDS) },
    rows: { type: 'string', default: '' },
    runs: { type: 'string', default: '1' },
  },
})
const [osds, runs] = [Number(options.osds), Number(options.runs)]
exitOnProblem(
  countProblem('osds', options.osds),
  osds < OSDS_MIN ? `--osds must be at least ${OSDS_MIN}, not ${osds}` : undefined,
  countProblem('runs', options.runs),
  onlyProblem(options.only, IMPLEMENTATIONS),
  rowsProblem(options.rows, [START, ...OPERATIONS.map(({ title }) => title)]),
)
const operations = OPERATIONS.filter(({ title }) => new RegExp(options.rows).test(title))

process.stderr.write(`generating a store with ${osds} OSDs\n`)
const cluster = await generateStore(PORT, osds)
const [data, original] = [cluster.dataDirectory('a'), cluster.dataDirectory('original')]
cpSync(data, original, { recursive: true })

const start = async (): Promise<CpuTime> => {
  cluster.start('a')
  await wholeQuorum(cluster.adminSocket, ['a'], TIMEOUT_MS)
  return cpuWhenQuiet(pidOf(cluster, 'a'))
}

const measure = async (implementation: Implementation): Promise<readonly CpuTime[]> => {
  rmSync(data, { recursive: true })
  cpSync(original, data, { recursive: true })
  cluster.replace('a', implementation)
  // The first start replays the write-ahead log.
  await start()
  cluster.kill('a')
  let before = await start()
  const times = [before]
  const client = await connect({ conf: cluster.conf, timeoutMs: TIMEOUT_MS })
  for (const { title, run } of operations) {
    before = await cpuWhenQuiet(pidOf(cluster, 'a'))
    await run(client, osds)
    const after = await cpuWhenQuiet(pidOf(cluster, 'a'))
    times.push({ ms: after.ms - before.ms, mappingMs: after.mappingMs - before.mappingMs })
    process.stderr.write(`${implementation}: ${title}: ${(after.ms - before.ms).toFixed(0)} ms\n`)
  }
  await client.close()
  cluster.kill('a')
  return times
}

const cellOf = (turns: readonly CpuTime[]): Cell => {
  const { ms, mappingMs } = medianBy(turns, (time) => time.ms)
  return {
    text: `${ms.toFixed(0)} ms${mappingMs < 1 ? '' : ` (+ ${mappingMs.toFixed(0)} ms)`}`,
    figure: ms + mappingMs,
  }
}

try {
  const chosen = IMPLEMENTATIONS.filter((name) => (options.only ?? name) === name)
  const rows = [{ title: START }, ...operations]
  const cells = [...(await takeTurns(chosen, runs, measure))].map(
    ([name, turns]) =>
      [name, rows.map((_, row) => cellOf(turns.flatMap((times) => times[row] ?? [])))] as const,
  )
  const table = printComparison(`CPU time with ${osds} OSDs`, rows, new Map(cells))
  const isComplete = options.only === undefined && options.rows === '' && osds === USUAL_OSDS
  if (isComplete && runs >= PUBLISHED_TURNS_MIN) leaveFigures('daily', [table])
} finally {
  cluster.stop()
}
