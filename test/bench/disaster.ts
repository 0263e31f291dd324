/**
 * `make bench-disaster`: measures how a large cluster recovers from disasters, with our monitors and with real ceph-mon, in
 * one run on one machine.
 *
 *   npx tsx test/bench/disaster.ts [--only ours|real] [--osds N] [--clients N] [--pools N] [--rows REGEXP] [--limit SECONDS]
 *
 * The OSDs, the clients and the manager are light ones (test/light), which behave towards monitors like real ones. There are half as many
 * clients as OSDs unless N says otherwise. A row that is not over after --limit seconds, 1200 by default, is given up and
 * shows how far it came. The next rows are then left out, because they would begin with a broken cluster.
 *
 * With --pools, that many pools of 8,192 placement groups are created after the first start.
 */
import { parseArgs } from 'node:util'
import { Fleet } from '../light/fleet.ts'
import { startLightCluster } from '../light/light-cluster.ts'
import type { Implementation } from '../interop/quorum-cluster.ts'
import {
  DISASTERS,
  endure,
  FIRST_START,
  NOT_REACHED,
  type Outcome,
  POOL_PGS,
  poolCreation,
} from './endure.ts'
import { leaveFigures, type Table } from './figures.ts'
import { type Cell, IMPLEMENTATIONS, printComparison } from './report.ts'

const USUAL_OSDS = 1000
const FIRST_PORT = 22_600
const PORTS = 20
const METRICS_OFFSET = 10
const MANAGER_OFFSET = 19
/** The time until silent OSDs are marked down, in place of 15 minutes; beacons come three times as often. */
const REPORT_TIMEOUT_S = 30
const BEACON_S = 10

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    osds: { type: 'string', default: String(USUAL_OSDS) },
    clients: { type: 'string' },
    pools: { type: 'string', default: '0' },
    rows: { type: 'string', default: '' },
    limit: { type: 'string', default: '1200' },
  },
})
const osds = Number(options.osds)
const clients = Number(options.clients ?? Math.floor(osds / 2))
const pools = Number(options.pools)
const limitMs = Number(options.limit) * 1000

const settingsFor = (port: number): readonly string[] => [
  `mon osd report timeout = ${REPORT_TIMEOUT_S}`,
  `osd beacon report interval = ${BEACON_S}`,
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

const rows = [
  FIRST_START,
  ...(pools === 0 ? [] : [poolCreation(pools)]),
  ...DISASTERS.filter(({ title }) => new RegExp(options.rows).test(title)),
]

const measure = async (implementation: Implementation): Promise<readonly Outcome[]> => {
  const port = FIRST_PORT + PORTS * IMPLEMENTATIONS.indexOf(implementation)
  process.stderr.write(`${implementation}: making a cluster of ${osds} OSDs\n`)
  const monitors = [implementation, implementation, implementation]
  const cluster = await startLightCluster(port, monitors, osds, settingsFor(port))
  const size = {
    osds,
    clients,
    managerPort: port + MANAGER_OFFSET,
    beaconSeconds: BEACON_S,
    heartbeatSeconds: 6,
    hasPgs: true,
  }
  const fleet = await Fleet.launch(cluster, size)
  const metricsPort = implementation === 'ours' ? port + METRICS_OFFSET : undefined
  const tell = (line: string): void => void process.stderr.write(`${line}\n`)
  const scene = { cluster, fleet, implementation, metricsPort, limitMs, tell }
  try {
    const outcomes: Outcome[] = []
    for (const disaster of rows) {
      const outcome = outcomes.every(({ isWhole }) => isWhole) ? await endure(disaster, scene) : NOT_REACHED
      tell(
        `${implementation}: ${disaster.title}: ${outcome.recovery.text}; elections ${outcome.elections.text}`,
      )
      outcomes.push(outcome)
    }
    return outcomes
  } finally {
    fleet.stop()
    cluster.stop()
  }
}

const chosen = IMPLEMENTATIONS.filter((name) => options.only === undefined || options.only === name)
const measured = new Map<Implementation, readonly Outcome[]>()
for (const name of chosen) measured.set(name, await measure(name))

const figures: readonly (readonly [heading: string, target: string, cell: (outcome: Outcome) => Cell])[] = [
  ['until all are up and served', '<= 1 x', ({ recovery }) => recovery],
  ['longest step, in processor time', '<= 100 ms', ({ step }) => step],
  ['longest delay of the event loop', '', ({ delay }) => delay],
  ['elections, those after the quorum was whole', '0 after', ({ elections }) => elections],
  ['memory of the busiest monitor', '', ({ memory }) => memory],
  ['processor time of all monitors', '', ({ processor }) => processor],
]
const tables: Table[] = []
for (const [heading, target, cell] of figures) {
  const titles = rows.map(({ title }) => ({ title, target }))
  const cells = new Map([...measured].map(([name, outcomes]) => [name, outcomes.map(cell)]))
  tables.push(printComparison(`${osds} OSDs, ${clients} clients: ${heading}`, titles, cells))
  process.stdout.write('\n')
}
if (options.only === undefined && options.rows === '' && pools === 0)
  leaveFigures(osds === USUAL_OSDS ? 'disaster' : `disaster-${osds}`, tables)
process.exit()
