/**
 * `make bench`: compares our monitors with real ceph-mon, in one run on one machine, through librados.
 *
 *   npx tsx tools/bench/main.ts [--only ours|real|etcd] [--rows REGEXP] [--seconds N] [--runs N] [--fault-seconds N] [--jobs N] [--trials N]
 *
 * With several runs, the monitors take turns, and each figure is the median. One table has no load: it shows how long writes stop when monitors fail. Ceph's part of it takes five minutes.
 *
 * Both run with the same options: Ceph's defaults, except in the rows 'tuned'.
 * `--only` measures only one of them, `--rows` only rows whose title matches (`--rows
 * writes`). N is the duration of each load in seconds, 5 by default. A complete run writes its tables for `make pages`.
 *
 * The table of memory (`--rows memory`) is measured once and as a whole, and written for `make pages` by itself.
 *
 * If `etcd` is in PATH, a further table compares writes and fail-over with it.
 *
 * The table of lasting faults (`--rows lasting`, or `--rows 'lasting.*five'`) needs root, iproute2, nftables and strace. Each case runs
 * once, and is measured for `--fault-seconds`, 30 by default. `--jobs` cases run at the same time, by default one per processor.
 *
 * The table of I/O pauses (`--rows pause`, or `--rows 'pause, short.*MDS'`) also needs Ceph 20. With its default of ten `--trials`, it
 * takes about five hours divided by `--jobs`. More than five jobs can saturate two cores, which lengthens the short pauses.
 */
import { execFile } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import { expectDefined } from '../../src/base/assert.ts'
import { monStatus } from '../harness/real/mon-status.ts'
import {
  type Implementation,
  makeQuorum,
  type QuorumCluster,
  waitForQuorum,
} from '../harness/real/quorum-cluster.ts'
import { printCounts } from './counts.ts'
import { ETCD_ROWS, measureEtcd } from './etcd.ts'
import { etcdVersion } from './etcd-cluster.ts'
import { FAILOVER_ROWS, measureFailover } from './failover.ts'
import { leaveFigures, type Table } from './figures.ts'
import { LASTING_ROWS, printLastingFaults } from './lasting/table.ts'
import { load, rateText } from './load.ts'
import { MEMORY_ROWS } from './memory.ts'
import { pauseRows, printPauses } from './pause/table.ts'
import {
  type Cell,
  cpuMsOf,
  IMPLEMENTATIONS,
  printComparison,
  printTable,
  type Row,
  TITLES,
} from './report.ts'
import { medianCell } from './runs.ts'
import { countProblem, exitOnProblem, onlyProblem, rowsProblem } from './selection.ts'

const FIRST_PORT = 22_300
const POLL_MS = 10

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    rows: { type: 'string', default: '' },
    runs: { type: 'string', default: '1' },
    seconds: { type: 'string', default: '5' },
    'fault-seconds': { type: 'string', default: '30' },
    trials: { type: 'string', default: '10' },
    jobs: { type: 'string', default: String(availableParallelism()) },
  },
})

/** Measures a load; its rate is compared. */
const rateRow = (title: string, kind: string, clients: number, target?: string): Row => ({
  title: `${title}, ${clients} client${clients === 1 ? '' : 's'}`,
  ...(target === undefined ? {} : { target }),
  measure: (cluster) => {
    const result = load(cluster, kind, clients, Number(options.seconds))
    return { text: rateText(result), figure: result.perSecond }
  },
})

/** The lowest rank leads. */
const LEADER = 'a'

/**
 * Measures the latency of one client's writes, which is compared, and the leader's processor time for each write. The
 * client connects to the leader, because a peon forwards each request, which takes longer.
 */
const writeRow = (when: string, cpuTarget: string): Row => ({
  title: `writes, 1 client at the leader, ${when}`,
  target: `p50 <= 0.5 x, CPU ${cpuTarget}`,
  measure: (cluster) => {
    const before = cpuMsOf(cluster, LEADER)
    const { count, perSecond, p50Ms } = load(cluster, 'write', 1, Number(options.seconds), LEADER)
    const cpuMs = (cpuMsOf(cluster, LEADER) - before) / count
    return {
      text: `${perSecond.toFixed(0)}/s, p50 ${p50Ms.toFixed(1)} ms, leader's CPU ${cpuMs.toFixed(1)} ms each`,
      figure: p50Ms,
    }
  },
})

/** The leader's processor time for each of `count` writes, which follow `earlier` more. */
const cpuRow = (when: string, earlier: number, count: number, target: string): Row => ({
  title: `writes, the leader's CPU for each, ${when}`,
  target,
  measure: (cluster) => {
    if (earlier > 0) load(cluster, 'write', 1, `${earlier}x`, LEADER)
    const before = cpuMsOf(cluster, LEADER)
    load(cluster, 'write', 1, `${count}x`, LEADER)
    const figure = (cpuMsOf(cluster, LEADER) - before) / count
    return { text: `${figure.toFixed(2)} ms`, figure }
  },
})

const leads = async (cluster: QuorumCluster, name: string): Promise<boolean> => {
  const status = await monStatus(cluster.adminSocket(name))
  return status?.state === 'leader' && status.quorum.length === cluster.names.length
}

/** Time from the start of all processes until one monitor leads a quorum of all. */
const startRow: Row = {
  title: 'start until one leads all',
  target: '<= 0.5 s',
  measure: async (cluster) => {
    const began = performance.now()
    const started = cluster.names.map((name) => promisify(execFile)(...cluster.program(name)))
    while (!(await leads(cluster, LEADER))) await sleep(POLL_MS)
    const seconds = (performance.now() - began) / 1000
    await Promise.all(started)
    await waitForQuorum(cluster)
    return { text: `${seconds.toFixed(2)} s`, figure: seconds }
  },
}

/** An idle monitor releases memory about this often, which would dominate a shorter period, or be missing from it. */
const IDLE_S = 120
/** After this time leases are rare, and V8 has collected the garbage of the start, which it does after 25 to 40 s. */
const REST_S = 60

/** Processor time of the busiest monitor in an idle quorum that has settled. */
const idleRow: Row = {
  title: 'idle: CPU of the busiest monitor',
  target: '<= 2 x',
  measure: async (cluster) => {
    await sleep(REST_S * 1000)
    const before = cluster.names.map((name) => cpuMsOf(cluster, name))
    await sleep(IDLE_S * 1000)
    const each = cluster.names.map((name, i) => (cpuMsOf(cluster, name) - (before[i] ?? 0)) / IDLE_S)
    return { text: `${Math.max(...each).toFixed(1)} ms/s`, figure: Math.max(...each) }
  },
}

interface Part {
  readonly heading: string
  readonly monitors: number
  /** Measured once, however many runs the others have. */
  readonly isSlow?: true
  /** Further lines of ceph.conf, for both kinds of monitors. */
  readonly settings?: readonly string[]
  readonly rows: readonly Row[]
}

const chosenRows = <A extends Pick<Row, 'title'>>(rows: readonly A[]): readonly A[] =>
  rows.filter(({ title }) => new RegExp(options.rows).test(title))

const ALL_PARTS: readonly Part[] = [
  {
    heading: 'a quorum of 3',
    monitors: 3,
    rows: [
      cpuRow('the first 200', 0, 200, '<= 1 x'),
      cpuRow('after 1,000', 800, 1000, '<= 0.5 x'),
      writeRow('warm', '<= 1 ms'),
      rateRow('writes', 'write', 128, '>= 15 x'),
      rateRow('pool creations', 'pool', 1),
      rateRow('pool creations', 'pool', 16),
    ],
  },
  {
    // By default, Ceph collects the changes of a map for a second before it proposes them.
    heading: 'a quorum of 3, proposal delays of 1 ms',
    monitors: 3,
    settings: ['paxos propose interval = 0.001', 'paxos min wait = 0.001'],
    rows: [
      rateRow('tuned: writes', 'write', 128),
      rateRow('tuned: pool creations', 'pool', 1),
      rateRow('tuned: pool creations', 'pool', 16),
    ],
  },
  {
    heading: 'one monitor',
    monitors: 1,
    rows: [
      rateRow('reads (mon stat)', 'read', 1, '>= 1 x'),
      rateRow('reads (mon stat)', 'read', 16, '>= 1.5 x'),
    ],
  },
  { heading: 'an idle quorum of 3', monitors: 3, isSlow: true, rows: [idleRow] },
]

exitOnProblem(
  ...(['fault-seconds', 'jobs', 'trials', 'runs'] as const).map((name) => countProblem(name, options[name])),
  onlyProblem(options.only, [...IMPLEMENTATIONS, 'etcd']),
  rowsProblem(options.rows, [
    ...(options.only === 'etcd'
      ? ETCD_ROWS.map(({ title }) => title)
      : [
          ...[...ALL_PARTS.flatMap(({ rows }) => rows), ...FAILOVER_ROWS].map(({ title }) => title),
          ...['memory', 'counts', ...pauseRows(options.rows)],
        ]),
    ...LASTING_ROWS,
  ]),
)

const PARTS = ALL_PARTS.map((part) => ({ ...part, rows: chosenRows(part.rows) }))

// Pools of one placement group: thousands of them must not run into a limit meant for full disks.
const SETTINGS = ['mon max pg per osd = 100000', 'mon max pools = 100000']

const measure = async (
  implementation: Implementation,
  port: number,
  { monitors, settings = [] }: Pick<Part, 'monitors' | 'settings'>,
  rows: readonly Row[],
): Promise<readonly Cell[]> => {
  const cluster = makeQuorum(port, Array<Implementation>(monitors).fill(implementation), [
    ...SETTINGS,
    ...settings,
  ])
  try {
    const cells: Cell[] = []
    for (const row of rows) {
      process.stderr.write(`${implementation}: ${row.title}\n`)
      cells.push(await row.measure(cluster))
    }
    return cells
  } finally {
    cluster.stop()
  }
}

const medianOf = (runs: readonly (readonly Cell[])[], row: number): Cell =>
  medianCell(runs.flatMap((cells) => cells[row] ?? []))

const tables: Table[] = []
const chosen = IMPLEMENTATIONS.filter((name) => options.only === undefined || options.only === name)
for (const part of PARTS) {
  if (part.rows.length === 0 || chosen.length === 0) continue
  const rows = [startRow, ...part.rows]
  const runs: Record<Implementation, (readonly Cell[])[]> = { ours: [], real: [] }
  for (let run = 0; run < (part.isSlow === true ? 1 : Number(options.runs)); run++)
    for (const name of chosen)
      runs[name].push(await measure(name, FIRST_PORT + 10 * IMPLEMENTATIONS.indexOf(name), part, rows))
  const measured = new Map(chosen.map((name) => [name, rows.map((_, i) => medianOf(runs[name], i))]))
  // The start is shown once for each number of monitors.
  const from = part === PARTS.find(({ monitors }) => monitors === part.monitors) ? 0 : 1
  const cells = new Map([...measured].map(([name, all]) => [name, all.slice(from)]))
  tables.push(printComparison(part.heading, rows.slice(from), cells))
}

if (chosen.length > 0 && new RegExp(options.rows).test('memory')) {
  const measured = new Map<Implementation, readonly Cell[]>()
  for (const name of chosen) {
    const port = FIRST_PORT + 10 * IMPLEMENTATIONS.indexOf(name)
    measured.set(name, (await measure(name, port, { monitors: 3 }, [startRow, ...MEMORY_ROWS])).slice(1))
  }
  const table = printComparison('memory of the leader and two peons', MEMORY_ROWS, measured)
  if (options.only === undefined) leaveFigures('memory', [table])
}

if (chosen.length > 0 && new RegExp(options.rows).test('counts'))
  tables.push(await printCounts(FIRST_PORT + 50, chosen))

const failoverRows = chosenRows(FAILOVER_ROWS)
if (chosen.length > 0 && failoverRows.length > 0) {
  const measured = new Map<Implementation, readonly Cell[]>()
  for (const name of chosen) {
    const port = FIRST_PORT + 100 + 10 * IMPLEMENTATIONS.indexOf(name)
    const cells: Cell[] = []
    for (const row of failoverRows) cells.push(await measureFailover(name, port, row))
    measured.set(name, cells)
  }
  tables.push(printComparison('no write is acknowledged for', failoverRows, measured))
}

const etcdRows = (options.only ?? 'etcd') === 'etcd' ? chosenRows(ETCD_ROWS) : []
const version = etcdVersion()
if (etcdRows.length > 0 && version === undefined) {
  process.stderr.write("etcd is not measured: it is not in PATH. Debian's package is etcd-server\n")
  if (options.only === 'etcd') process.exitCode = 1
} else if (etcdRows.length > 0) {
  const column = [`etcd ${version}`]
  for (const { title, measure } of etcdRows) {
    process.stderr.write(`etcd: ${title}\n`)
    const runs: Cell[] = []
    for (let run = 0; run < Number(options.runs); run++)
      runs.push(await measureEtcd(FIRST_PORT + 200, measure, Number(options.seconds)))
    column.push(medianCell(runs).text)
  }
  const titles = etcdRows.map(({ title }) => title)
  const earlier = (title: string) =>
    expectDefined(
      tables.flat().find(([first]) => first === title),
      `a row '${title}'`,
    )
  const monitors = chosen.map((name, i) => [
    TITLES[name],
    ...titles.map((title) => earlier(title)[i + 1] ?? ''),
  ])
  tables.push(printTable([['beside etcd: writes, and the time without any', ...titles], ...monitors, column]))
}

if (options.only === undefined && options.rows === '') leaveFigures('quorum', tables)

const lasting = await printLastingFaults({
  only: options.only,
  rows: options.rows,
  seconds: Number(options['fault-seconds']),
  jobs: Number(options.jobs),
})
if (options.only === undefined && ['', 'lasting'].includes(options.rows) && lasting.length > 0)
  leaveFigures('lasting', lasting)

await printPauses({
  only: options.only,
  rows: options.rows,
  trials: Number(options.trials),
  jobs: Number(options.jobs),
})
