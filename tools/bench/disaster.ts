/**
 * `make bench ARGS="--rows disaster"`: measures how a large cluster recovers from disasters, with our monitors and with real ceph-mon, in
 * one run on one machine.
 *
 *   node tools/bench/disaster.ts [--only ours|real|short-lease] [--osds N] [--clients N] [--pools N] [--rows REGEXP] [--limit SECONDS]
 *     [--runs N]
 *
 * The OSDs, the clients and the manager are light ones (tools/light), which behave towards monitors like real ones. There are half as many
 * clients as OSDs unless --clients is given. A row that is not over after --limit seconds, 1200 by default, is aborted and shows its
 * progress. The next rows are then left out, because they would begin with a broken cluster.
 *
 * The cluster has pools and upmaps from the start (tools/light/light-pools.ts). The last row is the first start of a second cluster,
 * without pools. With --pools, the only cluster starts without pools, and that many pools of 8,192 PGs are created after its first start.
 *
 * With --runs, the monitors take that many turns, each with a new cluster; see runs.ts.
 */
import { parseArgs } from 'node:util'
import { Fleet } from '../light/fleet.ts'
import { startLightCluster } from '../light/light-cluster.ts'
import {
  type Contender,
  CONTENDERS,
  implementationOf,
  PUBLISHED_TURNS_MIN,
  settingsOf,
  takeTurns,
} from './contender.ts'
import {
  type Disaster,
  DISASTERS,
  endure,
  FIRST_START,
  NOT_REACHED,
  type Outcome,
  POOL_PGS,
  poolCreation,
} from './endure.ts'
import { leaveFigures, type Table } from './figures.ts'
import { type Cell, printComparison } from './report.ts'
import { ofRuns } from './runs.ts'
import { exitOnProblem, onlyProblem, rowsProblem } from './selection.ts'

const USUAL_OSDS = 1000
const FIRST_PORT = 22_600
const PORTS = 20
const METRICS_OFFSET = 10
/** In place of Ceph's 300 s, so that silent OSDs are marked down sooner: after three intervals. */
const BEACON_S_MIN = 10
const BEACONS_PER_S_MAX = 250

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    osds: { type: 'string', default: String(USUAL_OSDS) },
    clients: { type: 'string' },
    pools: { type: 'string' },
    rows: { type: 'string', default: '' },
    runs: { type: 'string', default: '1' },
    limit: { type: 'string', default: '1200' },
  },
})
const osds = Number(options.osds)
const clients = Number(options.clients ?? Math.floor(osds / 2))
const beaconSeconds = Math.max(BEACON_S_MIN, Math.ceil(osds / BEACONS_PER_S_MAX))
const pools = Number(options.pools ?? 0)
const runCount = Number(options.runs)
if (!Number.isInteger(runCount) || runCount < 1)
  throw new Error(`--runs ${options.runs}: give a whole number from 1`)
const limitMs = Number(options.limit) * 1000

const settingsFor = (port: number): readonly string[] => [
  `mon osd report timeout = ${3 * beaconSeconds}`,
  `osd beacon report interval = ${beaconSeconds}`,
  // Otherwise OSDs that were down for ten minutes are moved out, which is another subject.
  'mon osd down out interval = 0',
  // Otherwise a manager would have to split the placement groups of a large pool.
  `mon osd max initial pgs = ${POOL_PGS}`,
  // Light OSDs do not peer, so they would never ask to remove such mappings.
  'mon osd prime pg temp = false',
  ...['a', 'b', 'c'].flatMap((name, i) => [
    `[mon.${name}]`,
    `monclave metrics addr = 127.0.0.1:${port + METRICS_OFFSET + i}`,
  ]),
]

/** The rows that are measured in one cluster, in this order. */
interface Series {
  readonly hasPools: boolean
  readonly rows: readonly Disaster[]
}

const BARE_START: Disaster = { ...FIRST_START, title: 'first start without pools' }
exitOnProblem(
  onlyProblem(options.only, CONTENDERS),
  rowsProblem(
    options.rows,
    [FIRST_START, poolCreation(Number(options.pools)), ...DISASTERS, BARE_START].map(({ title }) => title),
  ),
)
const isChosen = ({ title }: Disaster): boolean => new RegExp(options.rows).test(title)
const hasPools = options.pools === undefined
const allSeries: readonly Series[] = [
  {
    hasPools,
    rows: [FIRST_START, ...(pools === 0 ? [] : [poolCreation(pools)]), ...DISASTERS.filter(isChosen)],
  },
  ...(hasPools && isChosen(BARE_START) ? [{ hasPools: false, rows: [BARE_START] }] : []),
]
const rows = allSeries.flatMap((series) => series.rows)

const measure = async (contender: Contender, series: Series): Promise<readonly Outcome[]> => {
  const implementation = implementationOf(contender)
  const port = FIRST_PORT + PORTS * CONTENDERS.indexOf(contender)
  process.stderr.write(`${contender}: making a cluster of ${osds} OSDs\n`)
  const monitors = [implementation, implementation, implementation]
  const cluster = await startLightCluster(
    port,
    monitors,
    osds,
    [...settingsOf(contender), ...settingsFor(port)],
    series.hasPools,
  )
  const size = {
    osds,
    clients,
    beaconSeconds,
    heartbeatSeconds: 6,
    hasPgs: true,
  }
  const fleet = await Fleet.launch(cluster, size)
  const metricsPort = implementation === 'ours' ? port + METRICS_OFFSET : undefined
  const tell = (line: string): void => void process.stderr.write(`${line}\n`)
  const scene = { cluster, fleet, implementation, metricsPort, limitMs, tell }
  try {
    const outcomes: Outcome[] = []
    for (const disaster of series.rows) {
      const outcome = outcomes.every(({ isWhole }) => isWhole) ? await endure(disaster, scene) : NOT_REACHED
      tell(`${contender}: ${disaster.title}: ${outcome.recovery.text}; elections ${outcome.elections.text}`)
      outcomes.push(outcome)
    }
    return outcomes
  } finally {
    fleet.stop()
    cluster.stop()
  }
}

const chosen = CONTENDERS.filter((name) => (options.only ?? name) === name)
const runs = await takeTurns(chosen, runCount, async (name) => {
  const outcomes: Outcome[] = []
  for (const series of allSeries) outcomes.push(...(await measure(name, series)))
  return outcomes
})
const measured = new Map(
  [...runs].map(([name, all]) => [
    name,
    rows.map((_, row) => ofRuns(all.map((one) => one[row] ?? NOT_REACHED))),
  ]),
)
const size = `${osds} OSDs, ${clients} clients${runCount === 1 ? '' : `, ${runCount} runs`}`

const figures: readonly (readonly [heading: string, target: string, cell: (outcome: Outcome) => Cell])[] = [
  ['until all are up and served', '<= 1 x', ({ recovery }) => recovery],
  ['longest step, in CPU time', '<= 200 ms', ({ step }) => step],
  ['longest delay of the event loop', '', ({ delay }) => delay],
  ['elections in total, and after the quorum was complete', '0 after', ({ elections }) => elections],
  ['memory of the busiest monitor', '', ({ memory }) => memory],
  ['CPU time of all monitors', '', ({ processor }) => processor],
  ["the simulated daemons' share of the CPU time", '', ({ daemons }) => daemons],
  ['bytes sent by all monitors', '', ({ sent }) => sent],
]
const tables: Table[] = []
for (const [heading, target, cell] of figures) {
  const titles = rows.map(({ title }) => ({ title, target }))
  const cells = new Map([...measured].map(([name, outcomes]) => [name, outcomes.map(cell)]))
  tables.push(printComparison(`${size}: ${heading}`, titles, cells))
  process.stdout.write('\n')
}
const name = `disaster${osds === USUAL_OSDS ? '' : `-${osds}`}${hasPools ? '-in-use' : pools === 0 ? '' : '-pools'}`
const isComplete =
  osds === USUAL_OSDS
    ? options.only === undefined && runCount >= PUBLISHED_TURNS_MIN
    : options.only === 'ours'
if (options.rows === '' && isComplete) leaveFigures(name, tables)
process.exit()
