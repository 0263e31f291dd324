/**
 * Judges the verdicts of `monclave whatif` on the loss and return of a site, under Ceph's own monitors. Each trial has a new cluster. The
 * rule may name a device class, and a pool may be created during the outage.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { findFreePortBase } from '#toolkit/launch/cluster-location.ts'
import type { Random } from '../harness/random.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import { TrialCluster } from './trial-cluster.ts'

const MONCLAVE = resolve(import.meta.dirname, '../../bin/monclave')
const PATIENCE_S = 40
const KINDS = [false, true].flatMap((hasClass) =>
  [false, true].map((hasLatePool) => ({ hasClass, hasLatePool })),
)

/** Whether requests hang during the outage, or PGs do not become clean after it. */
const isHarmful = async (
  cluster: TrialCluster,
  site: string,
  meanwhile: readonly string[],
): Promise<boolean> => {
  const isDegraded = async (): Promise<boolean> =>
    (await cluster.dump()).stretch_mode.degraded_stretch_mode > 0
  await cluster.apply(`down ${site}`)
  await cluster.until('stretch mode is degraded', isDegraded)
  for (const step of meanwhile) await cluster.ok(step)
  if (cluster.probe('check', PATIENCE_S) > 0) return true
  await cluster.apply(`up ${site}`)
  if (!(await cluster.recover())) return true
  await cluster.until('stretch mode is healthy', async () => !(await isDegraded()))
  return !(await cluster.recover())
}

/** Runs `count` trials, and returns whether none had a false all-clear. */
export const judgeStretchVerdicts = async (
  release: CephRelease,
  random: Random,
  count: number,
): Promise<boolean> => {
  const kinds = random.shuffled(KINDS)
  let wrong = 0
  for (let trial = 0; trial < count; trial++) {
    const { hasClass, hasLatePool } = kinds[trial % kinds.length]!
    const cluster = new TrialCluster(await findFreePortBase(1), release)
    const stop = (): void => cluster.stop()
    process.on('exit', stop)
    await cluster.create()
    await cluster.stretch(hasClass)
    const [site, meanwhile] = [`rack${random.below(2)}`, hasLatePool ? ['osd pool create late 8'] : []]
    const line = [`down ${site}`, ...meanwhile, `up ${site}`, 'wait'].join(' then ')
    const args = ['whatif', '-c', cluster.quorum.conf, '--mon=c=none', ...line.split(' ')]
    const { status, stderr } = spawnSync(MONCLAVE, args, { encoding: 'utf8' })
    assert.ok([0, 1, 4].includes(status ?? -1), stderr)
    const outcome = (await isHarmful(cluster, site, meanwhile)) ? 'harmful' : 'harmless'
    const isWrong = status === 0 && outcome === 'harmful'
    wrong += Number(isWrong)
    console.log(
      `stretched${hasClass ? ' by a class' : ''}: ${line}\n  exit ${status}; ${outcome}${isWrong ? '\n  FALSE ALL-CLEAR' : ''}`,
    )
    process.off('exit', stop)
    stop()
  }
  return wrong === 0
}
