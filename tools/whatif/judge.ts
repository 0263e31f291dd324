/**
 * `make whatif-judge`: predicts random changes with a read-only key, applies them to a cluster of Ceph's own daemons, and compares.
 * It fails if a placement or the number of inactive or undersized PGs differs, and prints the errors of objects and bytes.
 *
 *   node tools/whatif/judge.ts [--release 16|18|20] [--trials N] [--stretch N] [--rounds N] [--first N] [--seed N] [--save DIRECTORY]
 *
 * The trials come first, and judge the verdict; see verdicts.ts, and stretch.ts for `--stretch`. The rounds judge the figures.
 * A round is one kind of change, and takes one to three minutes. The kinds take turns, from number `--first` on.
 * `--save` keeps the dumps of the cluster before the first change.
 */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import { findFreePortBase } from '#toolkit/launch/cluster-location.ts'
import { sumOf } from '#toolkit/whatif/health.ts'
import type { whatifResultJson } from '#toolkit/whatif/json.ts'
import { Random } from '../harness/random.ts'
import { cephReleases } from '../harness/real/ceph-release.ts'
import { type Change, KINDS } from './changes.ts'
import { type JudgedCluster, POOLS, startJudged } from './cluster.ts'
import { type Observed, settled, writtenBytes } from './observe.ts'
import { judgeStretchVerdicts } from './stretch.ts'
import { judgeVerdicts } from './verdicts.ts'

type Prediction = NonNullable<ReturnType<typeof whatifResultJson>['prediction']>

const MONCLAVE = resolve(import.meta.dirname, '../../bin/monclave')
const HOLDING_FLAGS = ['nobackfill', 'norecover']

const { values: options } = parseArgs({
  options: {
    release: { type: 'string', default: '16' },
    trials: { type: 'string', default: '50' },
    stretch: { type: 'string', default: '4' },
    rounds: { type: 'string', default: String(KINDS.length) },
    first: { type: 'string', default: '0' },
    save: { type: 'string' },
    seed: { type: 'string', default: String(Date.now() % 100_000) },
  },
})
const counts = [options.trials, options.stretch, options.rounds]
if (
  counts.some((text) => !/^\d+$/.test(text)) ||
  (counts.every((text) => Number(text) === 0) && options.save === undefined)
)
  throw new Error('--trials, --stretch and --rounds take whole numbers, and not all may be 0')

const predict = ({ reader }: JudgedCluster, words: readonly string[]): Prediction => {
  const { stdout, stderr } = spawnSync(MONCLAVE, ['whatif', ...reader, '-f', 'json', ...words], {
    encoding: 'utf8',
  })
  assert.equal(stderr, '')
  const { prediction } = JSON.parse(stdout) as ReturnType<typeof whatifResultJson>
  assert.ok(prediction !== null, stdout)
  return prediction
}

/** PGs that the prediction does not list must have stayed. */
const wrongPlacements = ({ pools }: Prediction, before: Observed, after: Observed): readonly string[] => {
  const wanted = new Map(
    [...before.pgs, ...pools.flatMap(({ pgs }) => pgs)].map(({ pgid, up }) => [pgid, up]),
  )
  // A PG that a split leaves on the OSDs of its parent is not listed.
  const upOf = (pgid: string): readonly number[] | undefined => {
    const [pool = '', hex = ''] = pgid.split('.')
    const seed = parseInt(hex, 16)
    return wanted.get(pgid) ?? upOf(`${pool}.${(seed - 2 ** Math.floor(Math.log2(seed))).toString(16)}`)
  }
  return after.pgs.flatMap(({ pgid, up }) =>
    upOf(pgid)?.join() === up.join() ? [] : [`${pgid} is on ${up.join()}, not ${upOf(pgid)?.join() ?? ''}`],
  )
}

const wrongConditions = (
  prediction: Prediction,
  when: 'at_once' | 'in_the_end',
  observed: Observed,
): readonly string[] => {
  // The manager's own pool may be empty, and then recovers in spite of the flags.
  const pools = prediction.pools.filter(({ name }) => POOLS.some((pool) => pool === name))
  const pgs = observed.pgs.filter(({ pgid }) => pools.some(({ id }) => pgid.startsWith(`${id}.`)))
  const inactive = pgs.filter(({ state }) => !state.includes('active')).length
  const degraded = pgs.filter(({ state }) => /active.*(?:undersized|degraded)/.test(state)).length
  const real = `${inactive} inactive, ${degraded} degraded`
  const counts = pools.map(({ conditions }) => conditions[when])
  const said = `${sumOf(counts, (one) => one.inactive + one.down)} inactive, ${sumOf(counts, (one) => one.degraded)} degraded`
  return real === said ? [] : [`${when}: ${real}, not ${said}`]
}

const mib = (bytes: number): string => (bytes / 2 ** 20).toFixed(1)

/** The line of a table, and what is wrong. */
const judge = async (cluster: JudgedCluster, change: Change, before: Observed) => {
  const ok = async (words: readonly string[]): Promise<void> =>
    assert.ok(E.isRight(await runQuorumCommand(cluster.quorum.directory, words)))
  const prediction = predict(cluster, change.words)
  const { pools, osds } = prediction
  const start = await writtenBytes(cluster)
  const flags = change.isGradual === true ? [] : HOLDING_FLAGS
  for (const flag of flags) await ok(['osd', 'set', flag])
  await change.make()
  const held = flags.length === 0 ? undefined : await settled(cluster, false)
  for (const flag of flags) await ok(['osd', 'unset', flag])
  const after = await settled(cluster, true)
  const written = sumOf([...(await writtenBytes(cluster))], ([osd, bytes]) => bytes - (start.get(osd) ?? 0))
  const errors = osds.flatMap(({ id, up, usage }) => {
    const used = after.used.get(id)
    return !up || usage === null || usage.estimated || used === undefined
      ? []
      : [Math.abs(usage.after - used)]
  })
  const objects = (kind: 'misplaced' | 'degraded'): string =>
    held === undefined
      ? '-'
      : `${sumOf(pools, (pool) => pool[`${kind}_objects`] ?? 0)}/${sumOf(held.pgs, (pg) => pg.stat_sum[`num_objects_${kind}`])}`
  const line =
    `${change.words.join(' ')}\n  predicted/real: ${sumOf(pools, ({ moved }) => moved.pgs)} PGs move, ` +
    `misplaced ${objects('misplaced')}, degraded ${objects('degraded')}, ` +
    `written ${mib(sumOf(pools, ({ moved }) => moved.bytes ?? 0))}/${mib(written)} MiB; ` +
    `largest error of an OSD's usage ${mib(Math.max(...errors))} MiB`
  const wrong = [
    ...wrongPlacements(prediction, before, after),
    ...(held === undefined || change.reusesData === true ? [] : wrongConditions(prediction, 'at_once', held)),
    ...wrongConditions(prediction, 'in_the_end', after),
  ]
  return { after, line, wrong }
}

const release = cephReleases().find(({ version }) => version.startsWith(`${options.release}.`))
assert.ok(release !== undefined, `Ceph ${options.release} is not installed; see tools/ci/ceph-root`)
console.log(`Ceph ${release.version}, seed ${options.seed}`)
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1))
const areVerdictsRight = ![
  options.trials === '0' ||
    (await judgeVerdicts(release, new Random(Number(options.seed)), Number(options.trials))),
  await judgeStretchVerdicts(release, new Random(Number(options.seed)), Number(options.stretch)),
].includes(false)
if (options.rounds === '0' && options.save === undefined) process.exit(Number(!areVerdictsRight))
const random = new Random(Number(options.seed))
const cluster = await startJudged(await findFreePortBase(1), release)
process.on('exit', cluster.stop)
try {
  let observed = await settled(cluster, true)
  if (options.save !== undefined)
    execFileSync(MONCLAVE, ['whatif', ...cluster.reader, '--save', options.save])
  let [changes, failures] = [0, 0]
  for (let round = 0; round < Number(options.rounds); round++)
    for (const change of KINDS[(Number(options.first) + round) % KINDS.length]?.(cluster, random) ?? []) {
      const { after, line, wrong } = await judge(cluster, change, observed)
      console.log([line, ...wrong.map((what) => `  WRONG: ${what}`)].join('\n'))
      observed = after
      changes++
      failures += Number(wrong.length > 0)
    }
  console.log(`${failures} of ${changes} predictions were wrong`)
  process.exitCode = Number(failures > 0 || !areVerdictsRight)
} finally {
  process.off('exit', cluster.stop)
  cluster.stop()
}
