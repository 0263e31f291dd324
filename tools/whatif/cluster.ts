/** A small cluster of Ceph's own monitor, manager and BlueStore OSDs, with data in replicated and erasure-coded pools. */
import { join } from 'node:path'
import { type CephRelease, runProgram } from '../harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, Daemons, until } from '../harness/real/daemons.ts'
import { monmapMaker, type QuorumCluster, startQuorum } from '../harness/real/quorum-cluster.ts'

export const HOSTS = 4
export const OSDS = 2 * HOSTS
export const POOLS = ['replicated', 'erasure'] as const

const SETTINGS = [
  ...DAEMON_SETTINGS.filter((line) => !line.includes('store')),
  'bluestore block size = 2G',
  'bluestore fsck on mkfs = false',
  'osd memory target = 1G',
  'osd crush update on start = false',
  'osd pool default pg autoscale mode = off',
  'osd pool default size = 3',
  'mon osd down out interval = 100000',
  // Recovery and statistics are prompt.
  'osd op queue = wpq',
  'osd max backfills = 16',
  'osd recovery sleep hdd = 0',
  'osd delete sleep hdd = 0',
  'osd mon report interval = 1',
  'osd heartbeat interval = 1',
  'mgr stats period = 1',
  'mgr tick period = 1',
  'target max misplaced ratio = 1',
  // Logs are shorter than the PGs' history, as in a cluster in use, so that PGs move by backfill.
  'osd min pg log entries = 1',
  'osd max pg log entries = 2',
  'osd pg log trim min = 1',
]

/** Units: bytes. The second is no multiple of BlueStore's unit of allocation. */
const OBJECT_SIZES = [262_144, 50_000]
const OBJECTS_OF_A_SIZE = 400

export interface JudgedCluster {
  readonly quorum: QuorumCluster
  readonly daemons: Daemons
  /** The options of `monclave whatif` for a key that may only read. */
  readonly reader: readonly string[]
  readonly json: <A>(...words: readonly string[]) => A
  readonly stop: () => void
}

const makeOsds = ({ ok }: QuorumCluster, daemons: Daemons): void => {
  for (let osd = 0; osd < OSDS; osd++) {
    daemons.makeOsd(String(osd))
    const host = osd % HOSTS
    ok([
      'osd',
      'crush',
      'add',
      `osd.${osd}`,
      '1',
      `host=host${host}`,
      `rack=rack${host >> 1}`,
      'root=default',
    ])
    daemons.start('osd', String(osd))
  }
}

const makePools = ({ ok, conf }: QuorumCluster, { programs }: CephRelease): void => {
  for (const line of [
    'osd set-require-min-compat-client luminous',
    'osd crush rule create-replicated hosts default host',
    'osd crush rule create-replicated osds default osd',
    'osd erasure-code-profile set small k=2 m=2 crush-failure-domain=osd',
    'osd pool create replicated 32 32 replicated hosts --size 3',
    'osd pool set replicated min_size 2',
    'osd pool create erasure 16 16 erasure small',
    ...POOLS.map((pool) => `osd pool application enable ${pool} rados`),
  ])
    ok(line.split(' '))
  for (const pool of POOLS)
    for (const size of OBJECT_SIZES) {
      const write = `-p ${pool} bench 50 write -b ${size} -O ${size} --max-objects ${OBJECTS_OF_A_SIZE} --no-cleanup`
      runProgram(programs, 'rados', ['-c', conf, ...write.split(' ')])
    }
}

export const startJudged = async (port: number, release: CephRelease): Promise<JudgedCluster> => {
  const quorum = startQuorum(port, [release.programs], SETTINGS, 'v2', monmapMaker(release))
  const daemons = new Daemons(quorum, () => release.programs)
  const stop = (): void => {
    daemons.stop()
    quorum.stop()
  }
  const json = <A>(...words: readonly string[]): A => JSON.parse(quorum.ok([...words, '-f', 'json'])) as A
  const keyring = join(quorum.directory, 'reader.keyring')
  try {
    quorum.ok(['auth', 'get-or-create', 'client.reader', 'mon', 'allow r', 'mgr', 'allow r', '-o', keyring])
    // The balancer would change placements between a prediction and its check.
    quorum.ok(['config', 'set', 'mgr', 'mgr/balancer/active', 'false', '--force'])
    daemons.make('mgr', 'x')
    daemons.start('mgr', 'x')
    makeOsds(quorum, daemons)
    await until(
      'all OSDs are up',
      () => json<{ num_up_osds: number }>('osd', 'stat').num_up_osds === OSDS,
      () => quorum.ok(['status']),
    )
    makePools(quorum, release)
  } catch (error) {
    stop()
    throw error
  }
  return { quorum, daemons, json, stop, reader: ['-c', quorum.conf, '--id', 'reader', '-k', keyring] }
}
