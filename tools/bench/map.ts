/**
 * `make bench ARGS="--rows map"`: measures the cost of an osdmap epoch for a quorum of our monitors and one of real ceph-mon, in one
 * run, as the cluster grows.
 *
 *   node tools/bench/map.ts [--only ours|real] [--osds 100,1000,10000] [--rows REGEXP] [--seconds N]
 *
 * The OSDs are up and in according to the map, eight per host, with realistic addresses, but none of them runs. The map has pools and
 * upmaps (tools/light/light-pools.ts), except in the last row, and a light manager runs.
 */
import { rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { expectDefined } from '#base/assert.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { medianBy } from '../harness/median.ts'
import { until } from '../harness/real/daemons.ts'
import { leaderOfAll } from '../harness/real/mon-status.ts'
import {
  makeQuorum,
  type Implementation,
  type QuorumCluster,
  waitForQuorum,
} from '../harness/real/quorum-cluster.ts'
import { largeMap, OSDS_PER_HOST } from '../harness/simulated/large-cluster.ts'
import { Fleet } from '../light/fleet.ts'
import { lightKeyring } from '../light/light-cluster.ts'
import { POOL_SETTINGS, withPools } from '../light/light-pools.ts'
import { leaveFigures, type Table } from './figures.ts'
import { load } from './load.ts'
import { type Cell, cpuMsOf, IMPLEMENTATIONS, memoryRow, printComparison, type Row } from './report.ts'
import { exitOnProblem, onlyProblem, rowsProblem } from './selection.ts'
import { spreadMs } from './subscribers.ts'
import { growth, processorMs, sentBytes } from './usage.ts'

const FIRST_PORT = 22_400
/** Light clients, each with a connection of its own. */
const SUBSCRIBERS = 2000
const SETTINGS = ['mon osd report timeout = 100000', 'mon max pg per osd = 100000', ...POOL_SETTINGS]
/** Each of these hosts is marked out once. */
const HOSTS_OUT = 3
/** A leader counts as idle when it uses less CPU time than `cpuMs` in `ms`. */
const IDLE = { ms: 500, cpuMs: 10 }

const OSDS_DEFAULT = '100,1000,10000'
const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    osds: { type: 'string', default: OSDS_DEFAULT },
    rows: { type: 'string', default: '' },
    seconds: { type: 'string', default: '5' },
  },
})
const seconds = Number(options.seconds)

/** Writes the first osdmap of a cluster with `count` OSDs. */
const writeMap = (count: number, hasPools: boolean): string => {
  const path = join(tmpdir(), `osdmap-${process.pid}-${count}`)
  const map = largeMap(count, 0)
  writeFileSync(path, osdMapBytes(hasPools ? withPools(map) : map))
  return path
}

const milliseconds = (figure: number): Cell => ({ text: `${figure.toFixed(1)} ms`, figure })

/** How long the reply to a command takes. */
const commandRow = (title: string, kind = title, target = '<= 1 x'): Row => ({
  title,
  target,
  measure: (cluster) => milliseconds(load(cluster, kind, 1, seconds).p50Ms),
})

const EPOCH_ROW: Row = {
  title: 'an epoch (osd set, unset): CPU of all three',
  target: '<= 0.5 x with 10,000 OSDs',
  measure: (cluster) => {
    const before = processorMs(cluster)
    const { count } = load(cluster, 'flag', 1, seconds)
    return milliseconds(growth(before, processorMs(cluster)) / count)
  },
}

/** The monitor's CPU time so far, once it is idle: ceph-mon goes on mapping PGs after its reply. */
const cpuMsWhenIdle = async (cluster: QuorumCluster, name: string): Promise<number> => {
  for (;;) {
    const before = cpuMsOf(cluster, name)
    await sleep(IDLE.ms)
    if (cpuMsOf(cluster, name) - before < IDLE.cpuMs) return before
  }
}

const hostOut = async (cluster: QuorumCluster): Promise<Cell> => {
  const leader = expectDefined(await leaderOfAll(cluster.adminSocket, cluster.names), 'a leader')
  const times: number[] = []
  for (let host = 0; host < HOSTS_OUT; host++) {
    const before = await cpuMsWhenIdle(cluster, leader)
    load(cluster, `out:${host}`, 1, '1x')
    times.push((await cpuMsWhenIdle(cluster, leader)) - before)
    load(cluster, `in:${host}`, 1, '1x')
  }
  const { text, figure } = milliseconds(medianBy(times, (ms) => ms))
  return { text: `${text}, at most ${Math.max(...times).toFixed(0)}`, figure }
}

const ALL_ROWS: readonly Row[] = [
  EPOCH_ROW,
  {
    title: 'an epoch: bytes sent by all three',
    measure: async (cluster) => {
      const before = await sentBytes(cluster)
      const { count } = load(cluster, 'flag', 1, seconds)
      const kB = growth(before, await sentBytes(cluster)) / count / 1000
      return { text: `${kB.toFixed(1)} kB`, figure: kB }
    },
  },
  commandRow('an epoch: time until the answer', 'flag'),
  {
    title: `an epoch reaches the last of ${SUBSCRIBERS} subscribers`,
    target: '<= 1000 ms',
    measure: async (cluster) => milliseconds(await spreadMs(cluster, SUBSCRIBERS)),
  },
  {
    title: `osd out of a host of ${OSDS_PER_HOST}: CPU of the leader`,
    target: '<= 0.15 x with 4,000 OSDs',
    measure: hostOut,
  },
  commandRow('osd dump'),
  commandRow('osd tree'),
  commandRow('osd find', 'find'),
  commandRow('osd metadata'),
  memoryRow('memory, each', '<= 400 MiB'),
  commandRow('growth by an OSD (osd create)', 'osd create', '<= 0.2 x'),
]

const BARE_ROW = { ...EPOCH_ROW, title: 'an epoch without pools: CPU of all three' }
exitOnProblem(
  onlyProblem(options.only, IMPLEMENTATIONS),
  rowsProblem(
    options.rows,
    [...ALL_ROWS, BARE_ROW].map(({ title }) => title),
  ),
)
const isChosen = ({ title }: Row): boolean => new RegExp(options.rows).test(title)
const ROWS = ALL_ROWS.filter(isChosen)
const BARE_ROWS = [BARE_ROW].filter(isChosen)

const measure = async (
  implementation: Implementation,
  count: number,
  hasPools: boolean,
): Promise<readonly Cell[]> => {
  const rows = hasPools ? ROWS : BARE_ROWS
  if (rows.length === 0) return []
  const map = writeMap(count, hasPools)
  const port = FIRST_PORT + 10 * IMPLEMENTATIONS.indexOf(implementation)
  const quorum = [implementation, implementation, implementation]
  const cluster = makeQuorum(port, quorum, SETTINGS, ['--osdmap', map])
  let fleet: Fleet | undefined
  try {
    for (const name of cluster.names) cluster.start(name)
    await waitForQuorum(cluster)
    cluster.ok(['auth', 'import', '-i', '-'], lightKeyring(0))
    const size = { osds: count, clients: 0, beaconSeconds: 0, heartbeatSeconds: 0, hasPgs: false }
    fleet = await Fleet.launch(cluster, { ...size, withoutOsds: true })
    fleet.order({ _tag: 'Start', every: 1, clientsToo: false })
    await until(
      'the manager is available',
      () => fleet?.counts.managers === 1,
      () => cluster.ok(['status']),
    )
    const cells: Cell[] = []
    for (const row of rows) {
      process.stderr.write(`${implementation}, ${count} OSDs: ${row.title}\n`)
      cells.push(await row.measure(cluster))
    }
    return cells
  } finally {
    fleet?.stop()
    cluster.stop()
    rmSync(map)
  }
}

const chosen = IMPLEMENTATIONS.filter((name) => options.only === undefined || options.only === name)
const tables: Table[] = []
for (const count of options.osds.split(',').map(Number)) {
  const measured = new Map<Implementation, readonly Cell[]>()
  for (const name of chosen)
    measured.set(name, [...(await measure(name, count, true)), ...(await measure(name, count, false))])
  tables.push(printComparison(`${count} OSDs`, [...ROWS, ...BARE_ROWS], measured))
}

if (options.only === undefined && options.osds === OSDS_DEFAULT && options.rows === '')
  leaveFigures('map', tables)
