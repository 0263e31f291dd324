/**
 * `make simulation-judge`: starts a cluster of Ceph's own daemons and a simulation modelled on it, injects the same faults into both while
 * backfill is held and then running, and compares the state, the OSDs and the counts of each PG. It takes about ten minutes.
 */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { dirname, join, resolve } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { findFreePortBase } from '#toolkit/launch/cluster-location.ts'
import { startCluster } from '#toolkit/library/monclave.ts'
import { cephReleases } from '../harness/real/ceph-release.ts'
import { HOSTS, startJudged } from './cluster.ts'
import { type ReportedPg, settled } from './observe.ts'

const MONCLAVE = resolve(import.meta.dirname, '../../bin/monclave')

/** `stop N` and `start N` concern the OSDs of a host; other lines are commands. */
const FAULTS: readonly (readonly [lines: readonly string[], toTheEnd: boolean])[] = [
  [['osd set nobackfill', 'stop 1'], false],
  [['stop 2'], false],
  [['start 2', 'osd out 1 5'], false],
  [['osd unset nobackfill'], true],
  [['osd set nobackfill', 'start 1', 'osd in 1 5'], false],
  [['osd unset nobackfill'], true],
  [['osd set nobackfill', 'osd crush reweight-subtree host3 0'], false],
]

/** Which waiting PG is the next, and in which order its OSDs serve it, is chance. */
const textOf = ({ pgid, state, up, acting, stat_sum: sum }: ReportedPg): string =>
  JSON.stringify([
    pgid,
    state.replace(/\+scrubbing|\+deep/g, '').replace('backfilling', 'backfill_wait'),
    up,
    acting.toSorted((a, b) => a - b),
    sum.num_objects_degraded,
    sum.num_objects_misplaced,
  ])

const real = await startJudged(await findFreePortBase(1), expectDefined(cephReleases()[0], "Ceph's programs"))
try {
  await settled(real, true)
  const dumps = join(real.quorum.directory, 'dumps')
  execFileSync(MONCLAVE, ['whatif', ...real.reader, '--save', dumps])
  const cluster = await startCluster({ monitors: 1, like: dumps })
  const directory = dirname(cluster.conf)
  const apply = async (line: string): Promise<void> => {
    const [verb, host = ''] = line.split(' ')
    const osds = [Number(host), Number(host) + HOSTS].map(String)
    if (verb === 'stop') for (const osd of osds) real.daemons.kill('osd', osd)
    else if (verb === 'start') for (const osd of osds) real.daemons.start('osd', osd)
    else real.quorum.ok(line.split(' '))
    if (verb === 'stop' || verb === 'start') await cluster.simulation[verb](`host${host}`)
    else assert.ok(E.isRight(await runQuorumCommand(directory, line.split(' '))), line)
    while (
      real.json<{ num_up_osds: number }>('osd', 'stat').num_up_osds !== (await cluster.simulation.status()).up
    );
  }
  try {
    for (const [lines, toTheEnd] of FAULTS) {
      for (const line of lines) await apply(line)
      const [theirs, ours] = await Promise.all([
        settled(real, toTheEnd),
        settled({ ...real, quorum: { ...real.quorum, directory } }, toTheEnd),
      ])
      const simulated = new Map(ours.pgs.map((pg) => [pg.pgid, textOf(pg)]))
      const different = theirs.pgs.filter((pg) => textOf(pg) !== simulated.get(pg.pgid))
      console.log(
        `${lines.join(', ')}: ${theirs.pgs.length - different.length} of ${theirs.pgs.length} PGs are equal`,
      )
      for (const pg of different)
        console.log(`  real      ${textOf(pg)}\n  simulated ${simulated.get(pg.pgid) ?? ''}`)
      if (different.length > 0) process.exitCode = 1
    }
  } finally {
    await cluster.stop()
  }
} finally {
  real.stop()
}
