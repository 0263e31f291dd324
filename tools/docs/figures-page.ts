/** Generates docs/reference/figures.md and the README's benchmark table from the last results, docs/figures.json. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { expectDefined } from '../../src/base/assert.ts'
import { Figures, type Table } from '../bench/figures.ts'
import { SHORT_LEASE, TIMER_SETS } from '../bench/pause/timers.ts'
import { code, table, wrapped } from './markdown.ts'
import { pauseChart } from './pause-chart.ts'
import { gainText, ratioChart } from './ratio-chart.ts'

export const FIGURES_FILE = 'docs/figures.json'

interface Benchmark {
  readonly name: string
  readonly title: string
  readonly command: string
  readonly about: string
  /** A file in docs/reference/. */
  readonly plot?: string
  /** The headings of tables with the same rows, which are shown as one. */
  readonly shown?: RegExp
  /** Markdown that follows the tables. */
  readonly appendix?: string
}

const SHORT_TIMERS = `### Short timers

They apply to all daemons and clients, and to both kinds of monitors, whose timers for elections and leases keep their defaults.
[Troubleshooting](../troubleshooting.md#long-pauses-of-io) states their risk.

${table(
  ['option', 'seconds'],
  Object.entries(TIMER_SETS.short).map(([name, seconds]) => [code(name), String(seconds)]),
)}`

const SHORT_LEASE_TEXT = Object.entries(SHORT_LEASE)
  .map(([name, seconds]) => code(`${name} = ${seconds}`))
  .join(', ')
const BUSY_MACHINE =
  '**The machine was not idle:** compilers and test suites kept both cores busy, and the benchmark ran at a raised priority.'

export const BENCHMARKS: readonly Benchmark[] = [
  {
    name: 'pause',
    title: 'Pauses of I/O',
    command: 'make bench ARGS="--rows pause --jobs 5"',
    about:
      'Each case has its own cluster of Ceph 20, with three monitors, four OSDs, and an active and a standby MDS. A client of librados ' +
      'writes to all eight PGs of a pool at once, and a trial shows the longest such write. In the rows of the MDS, a client of ' +
      'libcephfs creates a directory and syncs. Killed processes get SIGKILL. Those that hang get SIGSTOP, and answer as little as ' +
      "after a loss of power. A reboot stops a host's OSD and monitor with SIGTERM, and includes their return. In stretch mode there " +
      'are five monitors, and the two sites are lost in turn, each with two monitors and two OSDs. Before each trial, the client moves ' +
      'to the next monitor, and the daemons to random ones, which are the same for both programs. The table was measured in parts, ' +
      'with two to eight clusters at a time and no other load. The rows in which an MDS is lost with the leader are from versions ' +
      'up to 0.5.0, whose grace period was shorter: [it is now](../troubleshooting.md#long-pauses-of-io) 75 s, or 8 s with short timers. ' +
      'In the timelines of the worst trials, each pair of bars has its own scale.',
    plot: 'pause.svg',
    appendix: SHORT_TIMERS,
  },
  {
    name: 'lease-io',
    title: 'Pauses of I/O with a short lease',
    command: 'make bench-lease ARGS="--rows ^I/O"',
    about:
      `Most of Ceph's pause after a crash of its leader comes from two timers. Here ceph-mon has a _short lease_: ${SHORT_LEASE_TEXT}. ` +
      "Monclave keeps its defaults. The method is that of the table above, but with three trials, and with the two programs' clusters " +
      `running at the same time. ${BUSY_MACHINE}`,
  },
  {
    name: 'lease-commands',
    title: 'Pauses of commands with a short lease',
    command: 'make bench-lease ARGS="--rows ^commands --trials 1"',
    about: `The faults are those of [a quorum](#a-quorum). Each is measured once, on a new quorum, and the programs take turns. ${BUSY_MACHINE} Monclave's pauses are longer here than on the idle machine.`,
  },
  {
    name: 'lease-cost',
    title: 'What a short lease costs',
    command: 'make bench-lease ARGS="--rows ^cost"',
    about:
      'No monitor fails here, so every election is needless. The method is that of [lasting faults](#lasting-faults): three clients ' +
      'write five times a second for 30 s, and a write that takes over 0.5 s counts as waiting. Each case runs once, up to two at a time. ' +
      `libfaketime shifts the clock. Whether reads are stale is not measured. The rows were measured in two parts. ` +
      `At that commit, a peon whose fsyncs take 1 s was left out; now it stays a member, and clients wait for it. ${BUSY_MACHINE}`,
  },
  {
    name: 'quorum',
    title: 'A quorum',
    command: 'make bench',
    about:
      'Clients use librados. A write is a `config-key set`, acknowledged when a quorum has it on disk. Three monitors share one ' +
      'machine and its disk. If `etcd` is in `PATH`, three etcd members are measured in the same way, with fsyncs and default ' +
      'timeouts. They get the same number of clients, which use gRPC from Node.js and retry after 0.1 s during faults. etcd commits with ' +
      "a majority, and monitors with their whole quorum. Only the monitors' clients authenticate, and only the monitors' pauses in " +
      'writes include the time in which the failed member rejoins. Each fault is measured once, on a new quorum, and lasts a few ' +
      'seconds or until writes resume. In the table of operations, "epoch" is a command that creates an osdmap epoch. ' +
      "In some runs Ceph's start or pause is longer by 5 s, the length of its `mon_election_timeout`. " +
      "**The lead in pool creations is mostly Ceph's `paxos_propose_interval` of one second.** The second table has that option and " +
      '`paxos_min_wait` at 1 ms.',
    plot: 'figures.svg',
  },
  {
    name: 'memory',
    title: 'Memory',
    command: 'make bench ARGS="--rows memory"',
    about:
      'Both quorums are new, and get the same number of small writes from 100 clients, as fast as they accept them. Private memory ' +
      "is `RssAnon`. Resident memory also counts the program's files, which the monitors of one machine share.",
  },
  {
    name: 'lasting',
    title: 'Lasting faults',
    command: 'make bench ARGS="--rows lasting"',
    about:
      'Each member has a network namespace, which needs root, iproute2 and nftables. One client starts at each member and writes five ' +
      'times a second. Writes that take over 0.5 s count as waiting, for 30 s from 10 s after the fault begins. In each case some member ' +
      'has good links to a majority. For the slow disk, strace delays each fsync. Each case runs once, and for all programs as many ' +
      "cases run at a time as the machine has cores. etcd's client changes its member after 0.4 s, so such a change does not count as waiting. " +
      "Monclave's columns come from a later run, of release 0.5.0, with three cases at a time. That release left out a monitor " +
      'that keeps stalling or crashing. Such a monitor now stays a member, so expect more waiting in the rows with lost packets, with 3 s of ' +
      'every 6 and with crashes, which have not been measured again.',
  },
  {
    name: 'soak',
    title: 'An hour under load',
    command: 'make bench-soak',
    about:
      'Both quorums run at the same time. Each gets 5 writes per second, to keys, options, the log, health mutes and the maps; a tenth ' +
      'are values of 60 kB. There is a short session every 2 s and an election every 2 minutes, and tickets last 1 to 2 minutes. No ' +
      "OSD or manager runs. Figures for a period are means. Ceph's monitors may fill caches up to `mon_memory_target`.",
    // .cache/bench/soak.svg, converted with rsvg-convert.
    plot: 'soak.png',
  },
  {
    name: 'disaster-in-use',
    title: 'Disasters',
    command: 'make bench-disaster',
    about:
      'Simulated OSDs, clients and a manager, which talk to monitors as real ones do, share the machine with the three monitors. ' +
      'The cluster has pools and upmaps, except in the last row.',
    shown: /until all|memory|processor time of|bytes sent/,
  },
  {
    name: 'disaster-10000',
    title: 'Disasters of 10,000 OSDs',
    command: 'make bench-disaster OSDS=10000 ARGS="--only ours --pools 0 --limit 2400"',
    about:
      'The two cores are the bottleneck here, for the monitors and the simulated daemons together. The cluster has no pools. ' +
      'Each OSD sends a beacon every 40 s. Times differ by up to a factor of two between runs. When every OSD is reported as ' +
      'failed, the simulated OSDs fall so far behind in reading maps that their sessions may be [closed](protocol.md#limits). ' +
      'The longest step is listed with the event or message that it handled.',
    shown: /until all|longest step|elections|memory/,
  },
]

const figuresOf = (name: string): Figures => {
  const all: unknown = JSON.parse(readFileSync(FIGURES_FILE, 'utf8'))
  const figures = Figures.decode((all as Readonly<Record<string, unknown>>)[name])
  if (E.isLeft(figures)) throw new Error(`${FIGURES_FILE} has no figures of ${name}`)
  return figures.right
}

/** Labels of the benchmarks, and their longer text on the page. The benchmarks keep theirs, because `--rows` selects rows by label. */
const LABELS: readonly (readonly [label: string, text: string])[] = [
  ['start until one leads all', 'time from the start until all are in the quorum'],
  ["the leader's counts for one", "the leader's operations per command"],
  ['no write is acknowledged for', 'pause in writes'],
  ["writes, the leader's CPU for each", "the leader's CPU time per write"],
  ['beside etcd: writes, and the time without any', 'compared with etcd: writes, and pauses in writes'],
  ['reported by 10 others', 'reported as failed by 10 others'],
  ['elections, those after the quorum was whole', 'elections: total, and after the quorum was complete'],
  ['were called for', 'were forced'],
  ['leader does not hear a follower', 'one-way partition, peon to leader'],
  ['follower does not hear a leader', 'one-way partition, leader to peon'],
  ['follower', 'peon'],
  ['synced writes', 'writes with an fsync'],
  ['ciphers', 'encryptions and decryptions'],
  ['processor time', 'CPU time'],
  ['writes, Monclave', 'write and send system calls, Monclave'],
  ['writes, ceph-mon', 'write and send system calls, ceph-mon'],
  ['all clients return at once', 'all clients reconnect at once'],
  ['power failure of all', 'power failure of all machines'],
]

const withFullLabels = (text: string): string =>
  LABELS.reduce((result, [label, full]) => result.replaceAll(label, full), text)

const measured = ({ date, commit, machine }: Figures): string =>
  `Measured on ${date}, at commit ${commit}: ${machine}.`

/** Benchmarks compare their results with targets, which are for developers only. */
const markdownOf = ([head = [], ...rows]: Table): string => {
  // A ratio needs two kinds of monitors before it.
  const columns = head.filter((title, i) => title !== 'target' && (title !== 'ratio' || i > 2)).length
  const ratioAt = head.indexOf('ratio')
  return table(
    head.slice(0, columns).map((title, i) => (i === ratioAt ? 'Monclave is' : title)),
    rows.map((row) => row.slice(0, columns).map((cell, i) => (i === ratioAt ? gainText(row) : cell))),
  )
}

/** A column for each table, with the values of both kinds of monitors in one cell. */
const joined = (tables: readonly Table[]): Table => {
  const [head = [], ...rows] = tables[0] ?? []
  const end = head.indexOf('ratio')
  return [
    [
      `${head[0]?.split(': ')[0]}: ${head.slice(1, end).join(' / ')}`,
      ...tables.map((one) => one[0]?.[0]?.split(': ')[1] ?? ''),
    ],
    ...rows.map(([title = ''], i) => [
      title,
      ...tables.map((one) => one[i + 1]?.slice(1, end).join(' / ') ?? ''),
    ]),
  ]
}

export const figuresChart = (): string =>
  withFullLabels(ratioChart([...figuresOf('quorum').tables, ...figuresOf('memory').tables]))

const isTimeline = ([head]: Table): boolean => head?.[0]?.startsWith('worst trial') === true

export const timelineChart = (): string =>
  pauseChart(expectDefined(figuresOf('pause').tables.find(isTimeline), 'the timelines'))

/** The plot shows these. */
const EARLIER_PERIODS = /minutes \d+ to (?:15|30|45)$/

const section = ({ name, title, command, about, plot, shown, appendix }: Benchmark): string => {
  const picture = plot === undefined ? '' : `\n\n![${title}](${plot})`
  const figures = figuresOf(name)
  const tables =
    shown === undefined
      ? figures.tables
          .filter((rows) => !isTimeline(rows))
          .map((rows) => rows.filter(([label = '']) => !EARLIER_PERIODS.test(label)))
      : [joined(figures.tables.filter(([head]) => shown.test(head?.[0] ?? '')))]
  const body = withFullLabels(tables.map(markdownOf).join('\n\n'))
  return `## ${title}\n\n${wrapped(about)}${picture}\n\n\`${command}\`. ${measured(figures)}\n\n${body}${appendix === undefined ? '' : `\n\n${appendix}`}`
}

export const figuresPage = (): string => `# Benchmarks

Monclave's and Ceph's monitors are measured in one run on one machine, with the same clients. Unless a section says
otherwise, they have the same options, and run one after the other. The column
"Monclave is" shows how many times better or worse Monclave is: it compares rates, times or sizes, and for the writes of one client the
median latency. p50 and p99 are percentiles of the latency.
\`make pages\` updates this page from the results of the last complete runs.
\`make bench-map\`, \`bench-store\` and \`bench-steps\` measure osdmap epochs, a store of 1 GB and the slowest event handlers (steps);
\`make bench-library\`, \`bench-cluster\` and \`bench-page\` measure the start of local clusters and the HTML trace viewer.

${BENCHMARKS.map(section).join('\n\n')}
`

const CRASH = 'an OSD and the leader are killed'
const LOSS = 'an OSD and the leader hang'

interface ShownRow {
  /** Its title in the README. */
  readonly words: string
  readonly benchmark: string
  readonly title: string
  /** Monclave's column, which Ceph's follows; by default the first. */
  readonly column?: number
  /** The benchmark and the row with a short lease. */
  readonly shortLease?: readonly [benchmark: string, title: string]
}

const pauseRows = (words: string, title: string): readonly ShownRow[] => [
  { words, benchmark: 'pause', title, shortLease: ['lease-io', title] },
  {
    words: 'the same, with short timers',
    benchmark: 'pause',
    title,
    column: 3,
    shortLease: ['lease-io', `short timers: ${title}`],
  },
]

const SHOWN: readonly ShownRow[] = [
  ...pauseRows('I/O pause: processes crash', CRASH),
  ...pauseRows('I/O pause: a machine is lost', LOSS),
  {
    words: 'command pause: the leader crashes',
    benchmark: 'quorum',
    title: 'leader killed',
    shortLease: ['lease-commands', 'leader killed'],
  },
  {
    words: '`config-key set`, one client',
    benchmark: 'quorum',
    title: 'writes, 1 client at the leader, warm',
  },
  { words: '`config-key set`, 128 clients', benchmark: 'quorum', title: 'writes, 128 clients' },
  {
    words: 'private memory after 5,000 writes',
    benchmark: 'memory',
    title: 'private memory after 5,000 writes',
  },
]

/** The benchmarks list the memory of the leader and two peons as `88, 72, 69`, latencies after a rate, and the worst trial after the median. */
const firstFigure = (cell: string): string =>
  cell.replace(/^(\d+), \d+, \d+(?: MiB)?$/, '$1 MiB').replace(/, p50.*| \(.*/, '')

const figureAt = (benchmark: string, title: string, column: number): string => {
  const row = figuresOf(benchmark)
    .tables.flat()
    .find(([first]) => first === title)
  return firstFigure(expectDefined(row?.[column], `a row '${title}' of '${benchmark}'`))
}

export const figureLines = (): string =>
  table(
    ['', 'Monclave', 'ceph-mon', 'ceph-mon, short lease'],
    SHOWN.map(({ words, benchmark, title, column = 1, shortLease }) => [
      words,
      figureAt(benchmark, title, column),
      figureAt(benchmark, title, column + 1),
      shortLease === undefined ? '' : figureAt(...shortLease, 2),
    ]),
  )
