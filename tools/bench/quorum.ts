/**
 * `make bench`: compares our monitors with ceph-mon, and with a ceph-mon that has a short lease, on one machine, through librados.
 *
 *   [--only ours|short-silence|real|short-lease] [--rows REGEXP] [--seconds N] [--runs N] [--jobs N] [--trials N]
 *
 * `--rows` is matched against each row's title, and against `TABLE: TITLE`. A complete table is written for `make pages`.
 *
 * - `quorum`: the start, loads of `--seconds` each, and memory. `commands`: how long writes stop when monitors fail. In
 *   these tables the programs take `--runs` turns, and each figure is the median.
 * - `model` compares ceph-mon with the control of `make sweep`, once. It needs root, iproute2, nftables and strace. `--jobs` cases run at
 *   the same time, by default one per processor.
 * - `pause`, the pauses of I/O (`--rows 'pause, short.*MDS'`), also needs Ceph 20. Each of its `--trials` takes about 35 minutes,
 *   divided by the `--jobs` rows that run at the same time. A row has three clusters, and their daemons lengthen the short pauses of others.
 */
import { execFile } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import { monStatus } from '../harness/real/mon-status.ts'
import { makeQuorum, type QuorumCluster, waitForQuorum } from '../harness/real/quorum-cluster.ts'
import { printCommandPauses } from './commands.ts'
import {
  ALL_CONTENDERS,
  type Contender,
  CONTENDERS,
  implementationOf,
  PUBLISHED_TURNS_MIN,
  settingsOf,
  takeTurns,
} from './contender.ts'
import { FAILOVER_ROWS } from './failover.ts'
import { leaveFigures, type Table } from './figures.ts'
import { load, rateText } from './load.ts'
import { MEMORY_ROWS } from './memory.ts'
import { MODEL_ROWS, printModel } from './model/table.ts'
import { choosePauseRows, pauseRows, printPauseRows } from './pause/table.ts'
import { type Cell, cpuMsOf, diskBytesDuring, printComparison, type Row } from './report.ts'
import { medianCell } from './runs.ts'
import { countProblem, exitOnProblem, onlyProblem, PROGRAMS, rowsProblem } from './selection.ts'

const FIRST_PORT = 22_300
const POLL_MS = 10

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    rows: { type: 'string', default: '' },
    runs: { type: 'string', default: '1' },
    seconds: { type: 'string', default: '5' },
    trials: { type: 'string', default: '10' },
    jobs: { type: 'string', default: String(availableParallelism()) },
  },
})

/** Measures a load; its rate is compared. */
const rateRow = (title: string, kind: string, clients: number, target?: string): Row => ({
  title: `${title}, ${clients} client${clients === 1 ? '' : 's'}`,
  ...(target === undefined ? {} : { target }),
  isRate: true,
  measure: (cluster) => {
    const result = load(cluster, kind, clients, Number(options.seconds))
    return { text: rateText(result), figure: result.perSecond }
  },
})

/** The lowest rank leads. */
const LEADER = 'a'

/**
 * Measures the latency of one client's writes, which is compared, and the leader's CPU time for each write. The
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

/** The leader's CPU time for each of `count` writes, which follow `earlier` more. */
const cpuRow = (when: string, earlier: number, count: number, target: string): Row => ({
  title: `the leader's CPU time per write, ${when}`,
  target,
  measure: (cluster) => {
    if (earlier > 0) load(cluster, 'write', 1, `${earlier}x`, LEADER)
    const before = cpuMsOf(cluster, LEADER)
    load(cluster, 'write', 1, `${count}x`, LEADER)
    const figure = (cpuMsOf(cluster, LEADER) - before) / count
    return { text: `${figure.toFixed(2)} ms`, figure }
  },
})

const DISK_WRITES = 1000

const diskRow: Row = {
  title: "the leader's bytes written to disk, per write",
  target: '<= 0.5 x',
  measure: async (cluster) => {
    const bytes = await diskBytesDuring(cluster, LEADER, () => {
      load(cluster, 'write', 1, `${DISK_WRITES}x`, LEADER)
    })
    return { text: `${(bytes / DISK_WRITES / 1000).toFixed(1)} kB`, figure: bytes }
  },
}

const leads = async (cluster: QuorumCluster, name: string): Promise<boolean> => {
  const status = await monStatus(cluster.adminSocket(name))
  return status?.state === 'leader' && status.quorum.length === cluster.names.length
}

/** Time from the start of all processes until one monitor leads a quorum of all. */
const startRow: Row = {
  title: 'time from the start until all are in the quorum',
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

/** Rows that are measured on one quorum, in this order, after its start. */
interface Part {
  readonly heading: string
  readonly monitors: number
  /** Each row depends on the one before, so all are measured if one is chosen. */
  readonly isWhole?: true
  readonly rows: readonly Row[]
}

const PARTS: readonly Part[] = [
  {
    heading: 'a quorum of 3',
    monitors: 3,
    rows: [
      cpuRow('the first 200', 0, 200, '<= 1 x'),
      cpuRow('after 1,000', 800, 1000, '<= 0.5 x'),
      diskRow,
      writeRow('warm', '<= 1 ms'),
      rateRow('writes', 'write', 128, '>= 15 x'),
      rateRow('pool creations', 'pool', 1),
      rateRow('pool creations', 'pool', 16),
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
  { heading: 'memory of the leader and two peons', monitors: 3, isWhole: true, rows: MEMORY_ROWS },
]

const namesOf = (table: string, title: string): readonly string[] => [title, `${table}: ${title}`]
const isChosen = (table: string, title: string): boolean =>
  namesOf(table, title).some((name) => new RegExp(options.rows).test(name))

exitOnProblem(
  ...(['jobs', 'trials', 'runs'] as const).map((name) => countProblem(name, options[name])),
  onlyProblem(options.only, ALL_CONTENDERS),
  rowsProblem(options.rows, [
    ...PARTS.flatMap(({ rows }) => rows.flatMap(({ title }) => namesOf('quorum', title))),
    ...FAILOVER_ROWS.flatMap(({ title }) => namesOf('commands', title)),
    ...pauseRows(options.rows),
    ...MODEL_ROWS,
  ])?.concat(`\nThese benchmarks are selected by their whole names: ${PROGRAMS.join(', ')}`),
)

// Pools of one placement group: thousands of them must not run into a limit meant for full disks.
const SETTINGS = ['mon max pg per osd = 100000', 'mon max pools = 100000']

const measureMonitors = async (
  contender: Contender,
  part: Part,
  rows: readonly Row[],
): Promise<readonly Cell[]> => {
  const cluster = makeQuorum(
    FIRST_PORT + 10 * CONTENDERS.indexOf(contender),
    Array.from({ length: part.monitors }, () => implementationOf(contender)),
    [...SETTINGS, ...settingsOf(contender)],
  )
  try {
    const cells: Cell[] = []
    for (const row of rows) {
      cells.push(await row.measure(cluster))
      process.stderr.write(`${contender}: ${row.title}: ${cells.at(-1)?.text}\n`)
    }
    return cells
  } finally {
    cluster.stop()
  }
}

const runs = Number(options.runs)
const isWanted = (column: Contender): boolean => (options.only ?? column) === column
const contenders = CONTENDERS.filter(isWanted)

const printPart = async (part: Part): Promise<readonly Table[]> => {
  const matching = part.rows.filter(({ title }) => isChosen('quorum', title))
  const chosen = part.isWhole && matching.length > 0 ? part.rows : matching
  if (chosen.length === 0 || contenders.length === 0) return []
  const rows = [startRow, ...chosen]
  const results = await takeTurns(contenders, runs, (column) => measureMonitors(column, part, rows))
  // The start is shown once for each number of monitors.
  const from = part === PARTS.find(({ monitors }) => monitors === part.monitors) ? 0 : 1
  const medians = [...results].map(([column, turns]) => {
    const byRow = rows.map((_, i) => turns.flatMap((cells) => cells[i] ?? []))
    return [column, byRow.slice(from).map(medianCell)] as const
  })
  return [printComparison(part.heading, rows.slice(from), new Map(medians))]
}

const tables: Table[] = []
for (const part of PARTS) tables.push(...(await printPart(part)))
const isComplete = PARTS.every(({ rows }) => rows.every(({ title }) => isChosen('quorum', title)))
if (isComplete && runs >= PUBLISHED_TURNS_MIN && options.only === undefined) leaveFigures('quorum', tables)

await printCommandPauses((title) => isChosen('commands', title), ALL_CONTENDERS.filter(isWanted), runs)

if ((options.only ?? 'real') === 'real') await printModel(options.rows, Number(options.jobs))

const pauses = choosePauseRows(options.rows)
const hasPauses = await printPauseRows(pauses, contenders, Number(options.trials), Number(options.jobs))
if (!hasPauses && options.rows !== '') process.exitCode = 1
