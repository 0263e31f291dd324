/** Creates the cluster of a layout: each monitor on its own host, and Ceph's own OSDs, manager and metadata servers. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { type Client, connect } from '#toolkit/library/client.ts'
import { type CephRelease, runProgram } from '../harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, type DaemonKind, Daemons } from '../harness/real/daemons.ts'
import { wholeQuorum } from '../harness/real/mon-status.ts'
import { ipOf, onHost } from '../harness/real/network.ts'
import {
  makeQuorum,
  type MonitorProgram,
  monmapMaker,
  type QuorumCluster,
} from '../harness/real/quorum-cluster.ts'
import {
  ERASURE_POOL,
  FILE_POOL,
  hostOf,
  hostOfDaemon,
  INITIAL_PGS,
  type Layout,
  MANAGERS,
  METADATA_SERVERS,
  OSDS,
  TIEBREAKER,
} from './layout.ts'
import { Processes } from './processes.ts'
import { WAIT_MS, waitFor } from './wait.ts'

export interface Cluster {
  readonly layout: Layout
  readonly release: CephRelease
  readonly quorum: QuorumCluster
  readonly processes: Processes
  readonly client: Client
}

/** They change no timer that detects a failure. */
const SETTINGS = [
  ...DAEMON_SETTINGS.filter((line) => !line.startsWith('mon tick interval')),
  'public network = 192.0.2.0/24',
  // Unlike memstore, it keeps its data when the OSD is killed.
  'osd objectstore = bluestore',
  'bluestore block size = 4294967296',
  // With the default, the OSDs of eight clusters exhaust the kernel's fs.aio-max-nr.
  'bdev aio max queue depth = 64',
  'osd op queue = wpq',
  'osd op num shards = 1',
  'osd recovery sleep hdd = 0',
  'osd snap trim sleep hdd = 0',
  'osd delete sleep hdd = 0',
  'osd max backfills = 8',
  'osd max markdown count = 1000',
  'osd crush initial weight = 1',
  'osd pool default size = 3',
  'osd pool default min size = 0',
  'osd pool default pg autoscale mode = off',
  'mgr initial modules = iostat',
  'mgr stats period = 2',
  'mon stretch recovery min wait = 5',
]

const stretchRule = (deviceClass: string | undefined): string => `rule sites {
  id 1
  type replicated
  min_size 1
  max_size 10
  step take default${deviceClass === undefined ? '' : ` class ${deviceClass}`}
  step choose firstn 0 type datacenter
  step choose firstn 2 type osd
  step emit
}
`

/** Creates a daemon and starts it. An OSD gets an empty store. */
export const addDaemon = (
  { layout, release, quorum, processes }: Cluster,
  kind: DaemonKind,
  id: string,
): void => {
  const daemons = new Daemons(quorum, () => release.programs)
  if (kind === 'osd') daemons.makeOsd(id)
  else daemons.make(kind, id)
  const site = layout.sites.find(({ osds }) => osds.includes(Number(id)))?.name ?? 'only'
  const location = ['--crush-location', `root=default datacenter=${site} host=host${id}`]
  const [name, command] = [`${kind}.${id}`, daemons.command(kind, id, kind === 'osd' ? location : [])]
  processes.start(name, layout.hasDaemonHosts === true ? onHost(hostOfDaemon(name), command) : command)
}

const enableStretchMode = async ({ layout, release, quorum, client }: Cluster): Promise<void> => {
  const path = join(quorum.directory, 'crush')
  writeFileSync(path, await client.commandBytes('osd getcrushmap'))
  const text = runProgram(release.programs, 'crushtool', ['-d', path])
  const deviceClass =
    layout.hasClassAndLatePool === true
      ? expectDefined(/^device 0 \S+ class (\w+)/m.exec(text)?.[1], 'the class of osd.0')
      : undefined
  writeFileSync(`${path}.txt`, text + stretchRule(deviceClass))
  runProgram(release.programs, 'crushtool', ['-c', `${path}.txt`, '-o', path])
  await client.commandBytes('osd setcrushmap', {}, readFileSync(path))
  await client.command('mon set election_strategy', { strategy: 'connectivity' })
  for (const name of layout.monitors) {
    const site = layout.sites.find(({ monitors }) => monitors.includes(name))?.name ?? 'third'
    await client.command('mon set_location', { name, args: [`datacenter=${site}`] })
  }
  // Monitors may reply before they have committed a new monmap.
  await waitFor('the locations of the monitors', async () =>
    (await client.commandBytes('mon dump')).includes('third'),
  )
  await client.command('mon enable_stretch_mode', {
    tiebreaker_mon: TIEBREAKER,
    new_crush_rule: 'sites',
    dividing_bucket: 'datacenter',
  })
}

const createErasurePool = async ({ release, client }: Cluster, pool: string): Promise<void> => {
  await client.command('osd erasure-code-profile set', {
    name: pool,
    profile: ['k=2', 'm=1', 'crush-failure-domain=osd'],
  })
  await client.command('osd pool create', {
    pool,
    pg_num: INITIAL_PGS,
    pool_type: 'erasure',
    erasure_code_profile: pool,
  })
  await client.command('osd pool set', { pool, var: 'allow_ec_overwrites', val: 'true' })
  if (Number.parseInt(release.version, 10) >= 20)
    await client.command('osd pool set', { pool, var: 'allow_ec_optimizations', val: 'true' })
}

/** Starts a monitor, by default with the program that it has had from the beginning. */
export const startMonitor = (
  { layout, quorum, processes }: Omit<Cluster, 'client' | 'release'>,
  name: string,
  as?: MonitorProgram,
): void => {
  const [program, args] = quorum.program(name, as)
  processes.start(`mon.${name}`, onHost(hostOf(layout, name), [program, [...args, '-f']]))
}

/** `isCephs` says which monitors are Ceph's. `settings` are lines of ceph.conf. */
export const createCluster = async (
  layout: Layout,
  release: CephRelease,
  isCephs: (monitor: string) => boolean,
  settings: readonly string[],
  beforeDaemons?: (cluster: Cluster) => Promise<void>,
): Promise<Cluster> => {
  const { monitors, pools } = layout
  const quorum = makeQuorum(
    (rank) => `${ipOf(hostOf(layout, monitors[rank] ?? ''))}:3300`,
    monitors.map((name) => (isCephs(name) ? release.programs : 'ours')),
    [...SETTINGS, ...settings],
    [],
    'v2',
    monmapMaker(release),
  )
  const processes = new Processes(quorum.directory)
  for (const name of monitors) startMonitor({ layout, quorum, processes }, name)
  await wholeQuorum(quorum.adminSocket, monitors, WAIT_MS)
  const client = await connect({ conf: quorum.conf, timeoutMs: WAIT_MS })
  const cluster = { layout, release, quorum, processes, client }
  await beforeDaemons?.(cluster)
  addDaemon(cluster, 'mgr', MANAGERS[0])
  for (const osd of OSDS) addDaemon(cluster, 'osd', String(osd))
  for (const mds of METADATA_SERVERS) addDaemon(cluster, 'mds', mds)
  await waitFor(
    'the OSDs to boot',
    async () => (await client.command('status')).osdmap.num_up_osds === OSDS.length,
  )
  if (layout.sites.length > 0) await enableStretchMode(cluster)
  const rule = layout.sites.length > 0 ? { rule: 'sites' } : {}
  await client.command('osd pool create', { pool: 'metadata', pg_num: 2, ...rule })
  await client.command('osd pool create', { pool: pools[0], pg_num: layout.pgs ?? INITIAL_PGS, ...rule })
  if (pools.includes(ERASURE_POOL))
    for (const pool of [ERASURE_POOL, FILE_POOL]) await createErasurePool(cluster, pool)
  else await client.command('osd pool create', { pool: FILE_POOL, pg_num: INITIAL_PGS, ...rule })
  await client.command('fs new', { fs_name: 'files', metadata: 'metadata', data: FILE_POOL, force: true })
  return cluster
}
