/**
 * Judges the verdicts of `monclave whatif` by real reads and writes after each step, and by `ok-to-stop` and `safe-to-destroy`. Each
 * question is asked of the running cluster, of its `ceph report`, and of its JSON dumps.
 * The commands of `--hold` are judged by the OSDs of the real PGs.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findFreePortBase } from '../../src/launch/cluster-location.ts'
import type { Hold } from '../../src/whatif/hold.ts'
import type { Random } from '../harness/random.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import { type Draw, drawCommand, drawHazard, drawMove, drawRoutine, drawTrouble } from './draw.ts'
import { osdsOf, PROFILES, TrialCluster } from './trial-cluster.ts'

const MONCLAVE = resolve(import.meta.dirname, '../../bin/monclave')
/** Seconds without a reply after which requests count as hung. An all-clear gets longer, so that a slow machine does not refute it. */
const PATIENCE_S = { allClear: 40, other: 8 }
/** The time for the monitor's tick and for the OSDs' reports. */
const REACTION_MS = 2500
/** The sources of steps take turns, each with whether the cluster is healthy. */
const TURNS = [
  [drawHazard, true],
  [drawCommand, true],
  [drawRoutine, false],
  [drawHazard, true],
  [drawRoutine, true],
  [drawCommand, true],
  [drawHazard, false],
  [drawMove, true],
  [drawHazard, true],
  [drawCommand, false],
] as const

interface Trial {
  readonly isHealthy: boolean
  readonly isHarmful: boolean
  /** Whether `ok-to-stop` or `safe-to-destroy` objects, which rules out an all-clear. */
  readonly isRefused: boolean
  readonly code: number | null
  readonly isWrong: boolean
}

const whatif = (line: string, ...options: readonly string[]) =>
  spawnSync(MONCLAVE, ['whatif', ...options, '-f', 'json', ...line.split(' ')], { encoding: 'utf8' })

const isRefusedByManager = async (cluster: TrialCluster, step: string): Promise<boolean> => {
  const check = step.startsWith('down')
    ? 'ok-to-stop'
    : /^osd (?:purge|destroy|rm |lost)/.test(step)
      ? 'safe-to-destroy'
      : undefined
  return (
    check !== undefined &&
    (await cluster.ceph(`osd ${check} ${osdsOf(step.split(' ')).join(' ')}`)).code !== 0
  )
}

/** Applies the commands of `--hold`, and checks that exactly the PGs that it could not hold have other OSDs than `before`. */
const judgeHold = async (
  cluster: TrialCluster,
  { commands, unheld, held }: Hold,
  before: Awaited<ReturnType<TrialCluster['pgs']>>,
): Promise<string> => {
  for (const command of commands) await cluster.ok(command.replace('ceph ', ''))
  const replicated = (await cluster.dump()).pools.find((pool) => pool.pool_name === 'replicated')?.pool
  const moves = ({ pgid, up }: (typeof before)[number]): boolean => {
    const old = before.find((pg) => pg.pgid === pgid)?.acting ?? []
    return up.some(
      (osd, shard) =>
        osd < 2 ** 31 - 1 &&
        (pgid.startsWith(`${replicated ?? ''}.`) ? !old.includes(osd) : old[shard] !== osd),
    )
  }
  await sleep(REACTION_MS)
  await cluster.until('only the PGs move that cannot be held', async () =>
    (await cluster.pgs()).every((pg) => moves(pg) === unheld.some(({ pgid }) => pgid === pg.pgid)),
  )
  return `; ${held} PGs held, ${unheld.length} not`
}

/** Undefined if the trial shows nothing: requests hang before the change, or Ceph refuses it. */
const runTrial = async (
  cluster: TrialCluster,
  draw: Draw,
  [drawSteps, isHealthy]: (typeof TURNS)[number],
  label: string,
): Promise<Trial | undefined> => {
  const trouble = isHealthy ? [] : drawTrouble(draw).split(' then ')
  const skip = (why: string): void => console.log(`${label}: not counted, ${why}`)
  // Requests after `up` would make the OSDs recover the objects that they are meant to lack.
  for (const step of trouble)
    if (
      !(await cluster.apply(step)) ||
      (!step.startsWith('up') && cluster.probe('check', PATIENCE_S.other) > 0)
    )
      return void skip(`requests hang after ${trouble.join(' then ')}`)
  if (!isHealthy) await sleep(REACTION_MS)
  const { conf, directory } = cluster.quorum
  let [line, answer] = ['', { status: null as number | null, stdout: '', stderr: '' }]
  while (![0, 1, 4].includes(answer.status ?? -1)) {
    line = drawSteps(draw)
    answer = whatif(line, '-c', conf, '--hold', join(directory, 'hold'))
    assert.doesNotMatch(answer.stderr, /^ +at |cannot be read/m, line)
  }
  const ask = async (...commands: readonly string[]): Promise<number | null> => {
    const files = commands.map((command) => join(directory, command.replaceAll(' ', '-')))
    for (const [i, command] of commands.entries()) await cluster.ok(`${command} -f json -o ${files[i]!}`)
    const { status, stderr } = whatif(line, ...files.flatMap((file) => ['--from', file]))
    assert.notEqual(status, 3, stderr)
    return status
  }
  const codes = [
    answer.status,
    await ask('report'),
    await ask('osd dump', 'osd crush dump', 'pg dump', 'osd df', 'mon dump', 'config dump'),
  ]
  const [steps, before] = [line.split(' then '), await cluster.pgs()]
  let [failures, isRefused] = [0, false]
  if (drawSteps === drawMove)
    for (const flag of ['nobackfill', 'norecover']) await cluster.ok(`osd set ${flag}`)
  for (const step of steps) {
    isRefused ||= await isRefusedByManager(cluster, step)
    if (!(await cluster.apply(step))) return void skip(`Ceph refuses ${step}`)
    await sleep(REACTION_MS)
    failures = cluster.probe('check', codes.includes(0) ? PATIENCE_S.allClear : PATIENCE_S.other)
    if (failures > 0) break
  }
  const held =
    drawSteps === drawMove && failures === 0
      ? await judgeHold(cluster, (JSON.parse(answer.stdout) as { hold: Hold }).hold, before)
      : ''
  const isWrong = codes.includes(0) && (failures > 0 || isRefused)
  console.log(
    `${label}${isHealthy ? '' : `, after ${trouble.join(' then ')}`}: ${line}\n  exit ${codes.join(', ')}; ${failures} requests fail${isRefused ? '; the manager objects' : ''}${held}`,
  )
  if (isWrong)
    console.log(
      `  FALSE ALL-CLEAR\n${(await cluster.pgs()).map((pg) => `  ${pg.pgid} ${pg.state} up ${pg.up.join()} acting ${pg.acting.join()}`).join('\n')}`,
    )
  return { isHealthy, isHarmful: failures > 0, isRefused, code: answer.status, isWrong }
}

/** Runs `count` trials, and returns whether there was no false all-clear, and nine in ten harmless changes of a healthy cluster passed. */
export const judgeVerdicts = async (
  release: CephRelease,
  random: Random,
  count: number,
): Promise<boolean> => {
  const trials: Trial[] = []
  let cluster = new TrialCluster(await findFreePortBase(1), release)
  const stop = (): void => cluster.stop()
  process.on('exit', stop)
  await cluster.create()
  while (trials.length < count) {
    const profile = random.pick(Object.keys(PROFILES))
    await cluster.reset(profile).catch(async (error: unknown) => {
      console.log(`starting a new cluster, because: ${String(error).split('\n')[0] ?? ''}`)
      stop()
      cluster = new TrialCluster(await findFreePortBase(1), release)
      await cluster.create()
      await cluster.reset(profile)
    })
    const draw = {
      random,
      release: parseInt(release.version, 10),
      pgids: (await cluster.pgs()).map(({ pgid }) => pgid).sort(),
    }
    const trial = await runTrial(
      cluster,
      draw,
      TURNS[trials.length % TURNS.length]!,
      `${trials.length + 1}. ${profile}`,
    )
    if (trial !== undefined) trials.push(trial)
  }
  process.off('exit', stop)
  stop()
  const harmless = trials.filter(
    ({ isHealthy, isHarmful, isRefused }) => isHealthy && !isHarmful && !isRefused,
  )
  const [wrong, passed] = [
    trials.filter(({ isWrong }) => isWrong).length,
    harmless.filter(({ code }) => code === 0).length,
  ]
  console.log(
    `${count} changes, ${trials.filter(({ isHarmful }) => isHarmful).length} harmful, ${wrong} false all-clears; ${passed} of ${harmless.length} harmless changes of a healthy cluster got exit code 0`,
  )
  return wrong === 0 && 10 * passed >= 9 * harmless.length
}
