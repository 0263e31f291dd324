/** Random commands for our monitor while Ceph's own OSDs and a metadata server follow its maps. None of them may abort. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { runProgram } from '../harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, Daemons, until } from '../harness/real/daemons.ts'
import { generator } from './generate.ts'
import type { Setting } from './pair.ts'
import { Side } from './side.ts'
import type { Model, Step } from './step.ts'

const OSDS = ['0', '1', '2', '3']
const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd op queue = wpq',
  'osd pool default size = 2',
  'osd pool default pg num = 2',
  'osd max markdown count = 1000',
]

/** These stand in for daemons, end them on purpose, or override what they need in order to run. */
const LEFT_OUT =
  /^(boot|beacon|osd-report|remove-snaps|mgr-|config|osd (stop|rm$|destroy|purge|lost|force-create|pg-temp|primary-temp|pool stretch|erasure-code-profile set|tier)|mds (set_state|rmfailed)|fs (reset|compat|new))/

const FIRST_STEPS: readonly Step[] = [
  ...['p0', 'p1'].map((pool) => ({ prefix: 'osd pool create', pool })),
  { prefix: 'fs new', fs_name: 'f0', metadata: 'p0', data: 'p1' },
  { prefix: 'osd erasure-code-profile set', name: 'e0', profile: ['k=2', 'm=1', 'crush-failure-domain=osd'] },
  { prefix: 'osd pool create', pool: 'p2', pg_num: 4, pool_type: 'erasure', erasure_code_profile: 'e0' },
  { prefix: 'osd pool set', pool: 'p2', var: 'allow_ec_optimizations', val: 'true' },
]
/** Each causes pg_temps in the erasure-coded pool. */
const REMAPPING: readonly Step[] = [
  ...[0, 1, 2, 3].map((seed) => ({ prefix: 'pg repeer', pgid: `3.${seed}` })),
  { prefix: 'osd out', ids: ['0'] },
  { prefix: 'osd down', ids: ['1'] },
]
/** For peering, after each change. */
const PAUSE_MS = 100

/** The lines in which daemons say why they have aborted. */
export const runWithDaemons = async (
  { ceph, port }: Setting,
  seed: number,
  length: number,
): Promise<readonly string[]> => {
  const side = new Side(port, ceph, ['ours'], SETTINGS)
  const { cluster, release } = side
  const daemons = new Daemons(cluster, () => ceph.programs)
  const aborts = (): readonly string[] =>
    [...OSDS.map((id) => `osd.${id}`), 'mds.m0'].flatMap((name) => {
      const line = /.*(FAILED ceph_assert|Caught signal|failed to encode map).*/.exec(
        readFileSync(join(cluster.directory, `${name}.log`), 'utf8'),
      )
      return line === null ? [] : `${name}: ${line[0]}`
    })
  const rados = (input: string, ...args: string[]): string =>
    runProgram(ceph.programs, 'rados', ['-c', cluster.conf, '-p', 'p2', ...args], input)
  try {
    await side.ready()
    for (const id of OSDS) {
      daemons.makeOsd(id)
      daemons.start('osd', id)
    }
    daemons.make('mds', 'm0')
    daemons.start('mds', 'm0')
    for (const step of FIRST_STEPS) await side.run(step)
    const status = (): string => cluster.ok(['status'])
    await until('all daemons serve', () => /mds: 1\/1 [^]* 4 up/.test(status()), status)
    rados('content', 'put', 'object', '-')
    for (const step of REMAPPING) await side.run(step)
    assert.equal(rados('', 'get', 'object', '-'), 'content')
    const generate = generator(release, seed)
    for (let count = 0; count < length; count++) {
      const model: Model = {
        osdmap: await side.json('osd dump'),
        crush: await side.json('osd crush dump'),
        fsmap: await side.json('fs dump'),
      }
      const step = generate(model)
      if (!LEFT_OUT.test(step.prefix) && (await side.run(step)).code === 0) await sleep(PAUSE_MS)
    }
    await sleep(30 * PAUSE_MS)
    return aborts()
  } finally {
    daemons.stop()
    await side.stop()
  }
}
