/**
 * Judges the verdicts of `monclave whatif` by real reads and writes after each step, and by `ok-to-stop` and `safe-to-destroy`. Each
 * question is asked of the running cluster, of its `ceph report`, and of its JSON dumps. Some are also asked of outdated inputs: a report
 * taken without a manager, and a current report with an earlier `pg dump`.
 * The commands of `--hold` are judged by the OSDs of the real PGs.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findFreePortBase } from '#toolkit/launch/cluster-location.ts'
import type { Hold } from '#toolkit/whatif/hold.ts'
import type { Random } from '../harness/random.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import {
  type Draw,
  drawCommand,
  drawHazard,
  drawMove,
  drawReturn,
  drawRoutine,
  drawRunbook,
  drawStop,
  drawTrouble,
} from './draw.ts'
import { osdsOf, PROFILES, TrialCluster } from './trial-cluster.ts'

const MONCLAVE = resolve(import.meta.dirname, '../../bin/monclave')
/** Seconds without a reply after which requests count as hung. An all-clear gets longer, so that a slow machine does not refute it. */
const PATIENCE_S = { allClear: 40, trouble: 15, other: 8 }
const SHORT_WAIT_POLLS = 50
/** What the cluster's files do not show: options of its ceph.conf, and that one monitor has a machine of its own. */
const NOT_IN_FILES = [
  '--set=mon_allow_pool_delete=true',
  '--set=mon_allow_pool_size_one=true',
  '--set=osd_crush_update_on_start=false',
  '--set=osd_class_update_on_start=false',
  '--default-options',
  '--mon=c=none',
]
/** The time for the monitor's tick and for the OSDs' reports. */
const REACTION_MS = 2500
/** The sources of steps take turns, each with the source of the trouble that comes first, if any. */
const TURNS: readonly (readonly [steps: (draw: Draw) => string, trouble?: (draw: Draw) => string])[] = [
  [drawRunbook],
  [drawStop, drawReturn],
  [drawHazard],
  [drawCommand],
  [drawRoutine, drawTrouble],
  [drawRunbook],
  [drawRoutine],
  [drawHazard, drawTrouble],
  [drawMove],
  [drawRunbook],
  [drawCommand],
  [drawHazard],
  [drawRunbook, drawTrouble],
  [drawCommand, drawTrouble],
]

interface Trial {
  readonly isHealthy: boolean
  readonly isHarmful: boolean
  /** Whether `ok-to-stop` or `safe-to-destroy` objects, or a wait does not end, which rules out an all-clear. */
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

/** Saves the output of a command, and returns the options that name the file. */
const save = async (cluster: TrialCluster, command: string, prefix = ''): Promise<readonly string[]> => {
  const file = join(cluster.quorum.directory, prefix + command.replaceAll(' ', '-'))
  await cluster.ok(`${command} -f json -o ${file}`)
  return ['--from', file]
}

/** Carries out `steps`, and returns whether the cluster still serves. */
const causeTrouble = async (cluster: TrialCluster, steps: readonly string[]): Promise<boolean> => {
  // Requests after `up` would make the OSDs recover the objects that they are meant to lack.
  for (const step of steps)
    if (
      !(await cluster.apply(step)) ||
      (!step.startsWith('up') && cluster.probe('check', PATIENCE_S.trouble) > 0)
    )
      return false
  return true
}

/** Carries out the steps up to the first that does harm. A step that Ceph refuses is returned instead of the outcome. */
const carryOut = async (cluster: TrialCluster, steps: readonly string[], isAllClear: boolean) => {
  let [failures, isRefused, isStuck] = [0, false, false]
  for (const step of steps) {
    isRefused ||= await isRefusedByManager(cluster, step)
    if (step === 'wait')
      isStuck = !(await cluster.recover(isAllClear ? undefined : SHORT_WAIT_POLLS)) || isStuck
    else if (!(await cluster.apply(step))) return step
    else {
      await sleep(REACTION_MS)
      failures = cluster.probe('check', isAllClear ? PATIENCE_S.allClear : PATIENCE_S.other)
      if (failures > 0) break
    }
  }
  cluster.startMonitors()
  return { failures, isRefused, isStuck }
}

/** Undefined if the trial shows nothing: requests hang before the change, or Ceph refuses it. */
const runTrial = async (
  cluster: TrialCluster,
  draw: Draw,
  [drawSteps, drawFirst]: (typeof TURNS)[number],
  label: string,
): Promise<Trial | undefined> => {
  const [trouble, isHealthy] = [drawFirst?.(draw).split(' then ') ?? [], drawFirst === undefined]
  const skip = (why: string): void => console.log(`${label}: not counted, ${why}`)
  const oldDump = isHealthy ? undefined : await save(cluster, 'pg dump', 'old-')
  const [serves, blindReport] =
    drawFirst === drawReturn
      ? await cluster.withoutManager(
          async () =>
            [await causeTrouble(cluster, trouble), await save(cluster, 'report', 'blind-')] as const,
        )
      : [await causeTrouble(cluster, trouble)]
  if (!serves) return void skip(`requests hang after ${trouble.join(' then ')}`)
  if (!isHealthy) await sleep(REACTION_MS)
  const { conf, directory } = cluster.quorum
  let [line, answer] = ['', { status: null as number | null, stdout: '', stderr: '' }]
  while (![0, 1, 4].includes(answer.status ?? -1)) {
    line = drawSteps(draw)
    answer = whatif(line, '-c', conf, '--hold', join(directory, 'hold'))
    assert.doesNotMatch(answer.stderr, /^ +at |cannot be read/m, line)
  }
  const [report, dumps] = [await save(cluster, 'report'), [] as string[]]
  for (const command of ['osd dump', 'osd crush dump', 'pg dump', 'osd df', 'mon dump', 'config dump'])
    dumps.push(...(await save(cluster, command)))
  const inputs = [report, dumps, oldDump && [...report, ...oldDump], blindReport].filter(
    (files) => files !== undefined,
  )
  const codes = [
    answer.status,
    ...inputs.map((files) => {
      const { status, stderr } = whatif(line, ...files, ...NOT_IN_FILES)
      if (!files.includes(oldDump?.[1] ?? '')) assert.notEqual(status, 3, stderr)
      return status
    }),
  ]
  const before = await cluster.pgs()
  if (drawSteps === drawMove)
    for (const flag of ['nobackfill', 'norecover']) await cluster.ok(`osd set ${flag}`)
  const outcome = await carryOut(cluster, line.split(' then '), codes.includes(0))
  if (typeof outcome === 'string') return void skip(`Ceph refuses ${outcome}`)
  const { failures, isStuck } = outcome
  const isRefused = outcome.isRefused || isStuck
  const held =
    drawSteps === drawMove && failures === 0
      ? await judgeHold(cluster, (JSON.parse(answer.stdout) as { hold: Hold }).hold, before)
      : ''
  const isWrong = codes.includes(0) && (failures > 0 || isRefused)
  console.log(
    `${label}${isHealthy ? '' : `, after ${trouble.join(' then ')}`}: ${line}\n  exit ${codes.join(', ')}; ${failures} requests fail${outcome.isRefused ? '; the manager objects' : ''}${isStuck ? '; a wait does not end' : ''}${held}`,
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
