/** Three of Ceph's own monitors that log their elections and Paxos while they are killed, fall behind and copy stores. */
import { join } from 'node:path'
import type { CephRelease } from '#tools/harness/real/ceph-release.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { wholeQuorum } from '#tools/harness/real/mon-status.ts'
import { makeQuorum, monmapMaker, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'

const SETTINGS = [
  '[mon]',
  'debug mon = 10',
  'debug paxos = 10',
  'debug ms = 1',
  // Ceph's own timers and limits, shortened.
  'mon lease = 2',
  'mon election timeout = 1',
  'paxos propose interval = 0.05',
  'paxos max join drift = 10',
  'paxos min = 40',
  'paxos trim min = 4',
]
const QUORUM_MS = 90_000

/** Writes that a monitor misses: then it mostly gets values from its leader, copies the recent ones, or copies a store. */
const MISSED = { few: 1, recent: 4, all: 25 }

export const makeLoggedQuorum = (port: number, release: CephRelease, size = 3): QuorumCluster => {
  const programs = Array.from({ length: size }, () => release.programs)
  return makeQuorum(port, programs, SETTINGS, [], 'v2', monmapMaker(release))
}

export const logFiles = ({ directory, names }: QuorumCluster): readonly string[] =>
  names.map((name) => join(directory, `mon.${name}.log`))

/** Runs the story: the leader is killed during a write, and mon.c misses ever more writes. */
export const runLoggedQuorum = async (cluster: QuorumCluster): Promise<void> => {
  const quorum = (...names: readonly string[]): Promise<string> =>
    wholeQuorum(cluster.adminSocket, names, QUORUM_MS)
  let written = 0
  const write = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left--)
      await cluster.okAt('b', ['config-key', 'set', 'n', `${++written}`])
  }
  for (const name of cluster.names) cluster.start(name)
  await quorum('a', 'b', 'c')
  await write(2)

  // The value cannot be committed without mon.c, so the next leader finds it uncommitted.
  const known = cluster.log('b').length
  cluster.kill('c', 'SIGSTOP')
  const pending = write(1)
  await until(
    'mon.b accepts a value',
    () => cluster.log('b').includes('accepting value for', known),
    () => cluster.log('b').slice(known),
  )
  cluster.kill('a')
  cluster.kill('c', 'SIGCONT')
  await quorum('b', 'c')
  await pending
  cluster.start('a')
  await quorum('a', 'b', 'c')

  for (const missed of Object.values(MISSED)) {
    cluster.kill('c')
    await quorum('a', 'b')
    await write(missed)
    cluster.start('c')
    await quorum('a', 'b', 'c')
    await write(1)
  }
}
