/**
 * `make bench-map`: measures the cost of an osdmap epoch for a quorum of our monitors and one of real ceph-mon, in one
 * run, as the cluster grows.
 *
 *   npx tsx tools/bench/map.ts [--only ours|real] [--osds 100,1000,10000] [--rows REGEXP] [--seconds N]
 *
 * The OSDs are up and in according to the map, eight per host, with realistic addresses, but none of them runs.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { entityAddr } from '../../src/codec/type/entity-addr.ts'
import { packAddrs, type PackedAddrs } from '../../src/codec/type/packed-addrs.ts'
import { FEATURES_16 } from '../../src/codec/type/feature.ts'
import { osdMapBytes, osdMapOf } from '../../src/map/osd-map/codec.ts'
import { OSD_STATE, OSD_WEIGHT_IN } from '../../src/map/osd-map/constant.ts'
import type { Osd } from '../../src/map/osd-map/osd-map.ts'
import {
  makeQuorum,
  type Implementation,
  type QuorumCluster,
  waitForQuorum,
} from '../harness/real/quorum-cluster.ts'
import { leaveFigures, type Table } from './figures.ts'
import { load } from './load.ts'
import { type Cell, cpuMsOf, IMPLEMENTATIONS, memoryRow, printComparison, type Row } from './report.ts'
import { spreadMs } from './subscribers.ts'

const FIRST_PORT = 22_400
const OSD_PORT = 6800
/** Light clients, each with a connection of its own. */
const SUBSCRIBERS = 2000
const SETTINGS = ['mon osd report timeout = 100000', 'mon max pg per osd = 100000']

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

const packedAddrsOf = (osd: number, offset: number): PackedAddrs =>
  packAddrs(
    (['msgr2', 'legacy'] as const).map((type, i) =>
      entityAddr(
        type,
        `10.${osd >> 11}.${(osd >> 3) & 255}.1`,
        OSD_PORT + (osd & 7) * 8 + offset + i,
        osd + 1000,
      ),
    ),
  )

/** Writes the first osdmap of a cluster with `count` OSDs. */
const writeMap = (count: number): string => {
  const path = join(tmpdir(), `osdmap-${process.pid}-${count}`)
  const args = ['--createsimple', String(count), '--clobber', path]
  execFileSync('osdmaptool', args, { stdio: 'ignore' })
  const map = osdMapOf(readFileSync(path))
  if (E.isLeft(map)) throw new Error('osdmaptool wrote a map that cannot be decoded')
  const osds = map.right.osds.map((osd, id): Osd => ({
    ...osd,
    state: OSD_STATE.EXISTS | OSD_STATE.UP,
    weight: OSD_WEIGHT_IN,
    info: { ...osd.info, upFrom: 1 },
    xinfo: { ...osd.xinfo, features: FEATURES_16 },
    clientAddrs: packedAddrsOf(id, 0),
    clusterAddrs: packedAddrsOf(id, 2),
    hbBackAddrs: packedAddrsOf(id, 4),
    hbFrontAddrs: packedAddrsOf(id, 6),
  }))
  writeFileSync(path, osdMapBytes({ ...map.right, osds }))
  return path
}

const milliseconds = (figure: number): Cell => ({ text: `${figure.toFixed(1)} ms`, figure })

/** How long the reply to a command takes. */
const commandRow = (title: string, kind = title, target = '<= 1 x'): Row => ({
  title,
  target,
  measure: (cluster) => milliseconds(load(cluster, kind, 1, seconds).p50Ms),
})

const cpuMsOfAll = (cluster: QuorumCluster): number =>
  cluster.names.reduce((sum, name) => sum + cpuMsOf(cluster, name), 0)

const ALL_ROWS: readonly Row[] = [
  {
    title: 'an epoch (osd set, unset): CPU of all three',
    target: '<= 0.5 x with 10,000 OSDs',
    measure: (cluster) => {
      const before = cpuMsOfAll(cluster)
      const { count } = load(cluster, 'flag', 1, seconds)
      return milliseconds((cpuMsOfAll(cluster) - before) / count)
    },
  },
  commandRow('an epoch: time until the answer', 'flag'),
  {
    title: `an epoch reaches the last of ${SUBSCRIBERS} subscribers`,
    target: '<= 1000 ms',
    measure: async (cluster) => milliseconds(await spreadMs(cluster, SUBSCRIBERS)),
  },
  commandRow('osd dump'),
  commandRow('osd tree'),
  commandRow('osd find', 'find'),
  commandRow('osd metadata'),
  memoryRow('memory, each', '<= 400 MiB'),
  commandRow('growth by an OSD (osd create)', 'osd create', '<= 0.2 x'),
]

const ROWS = ALL_ROWS.filter(({ title }) => new RegExp(options.rows).test(title))

const measure = async (implementation: Implementation, count: number): Promise<readonly Cell[]> => {
  const map = writeMap(count)
  const port = FIRST_PORT + 10 * IMPLEMENTATIONS.indexOf(implementation)
  const quorum = [implementation, implementation, implementation]
  const cluster = makeQuorum(port, quorum, SETTINGS, ['--osdmap', map])
  try {
    for (const name of cluster.names) cluster.start(name)
    await waitForQuorum(cluster)
    const cells: Cell[] = []
    for (const row of ROWS) {
      process.stderr.write(`${implementation}, ${count} OSDs: ${row.title}\n`)
      cells.push(await row.measure(cluster))
    }
    return cells
  } finally {
    cluster.stop()
    rmSync(map)
  }
}

const chosen = IMPLEMENTATIONS.filter((name) => options.only === undefined || options.only === name)
const tables: Table[] = []
for (const count of options.osds.split(',').map(Number)) {
  const measured = new Map<Implementation, readonly Cell[]>()
  for (const name of chosen) measured.set(name, await measure(name, count))
  tables.push(printComparison(`${count} OSDs`, ROWS, measured))
}

if (options.only === undefined && options.osds === OSDS_DEFAULT && options.rows === '')
  leaveFigures('map', tables)
