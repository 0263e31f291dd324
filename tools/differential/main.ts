/**
 * `make differential`: random commands for our monitors and for Ceph's. It compares each reply's errno and JSON, and after
 * a write also the dumps, the health checks, and what subscribers have received (feed.ts), and in which order (order.ts).
 * Besides commands, the steps are requests of
 * librados and messages of daemons. Unintended differences are saved in .cache/differential/.
 *
 * `--procedures N` instead runs N sequences of operators' procedures, `--jobs` at a time, each of `--steps` procedures.
 *
 * - `--releases 18,20`: default: `16,18,20`; another release needs a root directory with its programs in .cache/ceph-root/
 * - `--commands N`, `--length N`, `--seed N`: total steps (5,000), maximum steps per seed (1,000), first seed (random)
 * - `--stretch`: three monitors per cluster, in stretch mode; three of four seeds begin with a site outage
 * - `--ticks`: waits for a tick (`mon_tick_interval`) after writes, and lets timeouts pass (timeout-step.ts); otherwise monitors never tick
 * - `--times PATTERN`: instead, compares when OSDs, MDSs and managers time out, and when a daemon continues after its key is restored.
 *   It runs the scenarios of times/scenario.ts whose names match, such as `noout` or `.`, `--jobs` at a time
 * - `--wide`: the wider comparison below
 * - `--gateways`: instead, beacons, silences and commands of NVMe-oF gateways, with release 20 (gateway/compare.ts)
 * - `--shrink`: minimizes each difference
 * - `--replay FILE`: reproduces a saved difference
 * - `--daemons`: no comparison: four real OSDs and an MDS must survive Monclave's maps
 *
 * `--wide` also compares message texts, the exact text of plain, JSON and XML output, the lines of the cluster log file, and the fields
 * of the cluster log's Graylog messages. It adds `ceph tell` and the admin socket, options and erasure code profiles with values at their
 * limits, and restarts of the monitors. Before some restarts, `ceph-monstore-tool` compacts, copies or rebuilds the store, or replaces
 * its CRUSH map.
 *
 * Epochs and times are compared by the step at which they were set (timeline.ts); mask.ts and feed.ts list what is ignored. The comparison
 * does not cover trimming, priming of pg_temp, encodings for older clients, positional weight sets, the monitor's
 * own log, and commands about the process or quorum membership. `TMPDIR=/dev/shm` avoids the cost of fsyncs.
 */
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { requireRelease } from '../harness/real/ceph-release.ts'
import { compareGateways } from './gateway/compare.ts'
import { commandsOf } from './generate.ts'
import type { Setting } from './pair.ts'
import { compareProcedures } from './procedures.ts'
import { type Finding, runSeed, runSteps, shrink } from './sequence.ts'
import { compareTimes } from './times/compare.ts'
import { SCENARIOS } from './times/scenario.ts'
import { runWithDaemons } from './with-daemons.ts'

const { values: options } = parseArgs({
  options: {
    releases: { type: 'string', default: '16,18,20' },
    commands: { type: 'string', default: '5000' },
    length: { type: 'string', default: '1000' },
    seed: { type: 'string', default: String(randomInt(1e9)) },
    port: { type: 'string', default: '19800' },
    stretch: { type: 'boolean', default: false },
    ticks: { type: 'boolean', default: false },
    wide: { type: 'boolean', default: false },
    daemons: { type: 'boolean', default: false },
    gateways: { type: 'boolean', default: false },
    shrink: { type: 'boolean', default: false },
    replay: { type: 'string' },
    times: { type: 'string' },
    procedures: { type: 'string' },
    steps: { type: 'string', default: '3' },
    jobs: { type: 'string', default: '4' },
  },
})
const DIRECTORY = '.cache/differential'

/** Ends the run after the current step, so that its monitors are stopped and its findings printed. */
const interrupt = new AbortController()

const numberOf = (
  name: 'commands' | 'length' | 'seed' | 'port' | 'procedures' | 'steps' | 'jobs',
): number => {
  assert.match(
    options[name] ?? '',
    /^[1-9]\d*$/,
    `--${name} needs a positive integer, not ${options[name] ?? ''}`,
  )
  return Number(options[name])
}

const report = async (setting: Setting, found: Finding, name: string): Promise<void> => {
  process.exitCode = 1
  const { logs, ...finding } = options.shrink
    ? await shrink(setting, found, (length) => console.log(`shrinking: ${length} steps`))
    : found
  const file = `${DIRECTORY}/${name}.json`
  writeFileSync(file, JSON.stringify(finding))
  if (logs !== undefined) writeFileSync(`${DIRECTORY}/${name}.log`, logs)
  console.log(`DIFFERS ${finding.kind}: ${finding.detail} (${file})`)
  for (const step of finding.steps.slice(options.shrink ? 0 : -1)) console.log(`  ${JSON.stringify(step)}`)
}

const explore = async (setting: Setting, release: number): Promise<void> => {
  const never = new Set(commandsOf(release).map(({ prefix }) => prefix))
  const intended = new Map<string, number>()
  const kinds = new Set<string>()
  const count = { sent: 0, succeeded: 0 }
  for (let seed = numberOf('seed'); count.sent < numberOf('commands') && !interrupt.signal.aborted; seed++) {
    const findings = await runSeed(setting, seed, numberOf('length'), ({ prefix }, outcome) => {
      count.sent++
      for (const file of new Set(outcome.intended)) intended.set(file, (intended.get(file) ?? 0) + 1)
      if (outcome.hasDiverged) console.log(`sequence ended by ${prefix} ${outcome.intended[0] ?? ''}`)
      if (outcome.code < 0) return
      count.succeeded++
      never.delete(prefix)
    })
    for (const finding of findings) {
      // A difference of derived output shows again after each step.
      const kind = finding.kind.replace(/^.*?(?=\.checks|\.mutes|\.read_balance)/, '')
      if (!kinds.has(kind)) await report(setting, finding, `${release}-${seed}-${kinds.add(kind).size}`)
    }
    console.log(
      `${setting.ceph.version}, seed ${seed}: ${count.sent} commands so far, ${count.succeeded} succeeded, ${findings.length} differences in this seed`,
    )
  }
  console.log(
    `intended differences: ${[...intended].map(([file, times]) => `${file} (${times})`).join(', ')}`,
  )
  console.log(`never succeeded: ${[...never].join(', ')}`)
}

const replay = async (setting: Setting, file: string): Promise<void> => {
  const { steps, kind } = JSON.parse(readFileSync(file, 'utf8')) as Finding
  const findings = await runSteps(setting, steps)
  const found = findings.find((each) => each.kind === kind) ?? findings[0]
  if (found === undefined) console.log(`${setting.ceph.version}: no difference`)
  else await report(setting, found, 'replayed')
}

if (!options.daemons && !options.shrink && options.replay === undefined)
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.once(signal, () => {
      process.exitCode = 1
      interrupt.abort()
    })
mkdirSync(DIRECTORY, { recursive: true })
for (const release of options.gateways ? ['20'] : options.releases.split(',')) {
  const ceph = requireRelease(release)
  const setting = {
    ceph,
    port: numberOf('port'),
    isStretched: options.stretch,
    hasTicks: options.ticks,
    isWide: options.wide,
    signal: interrupt.signal,
  }
  if (options.procedures !== undefined) {
    const first = { ceph, seed: numberOf('seed'), length: numberOf('steps'), signal: interrupt.signal }
    if (!(await compareProcedures(first, numberOf('procedures'), numberOf('jobs'), setting.port)))
      process.exitCode = 1
  } else if (options.times !== undefined) {
    const pattern = new RegExp(options.times)
    const scenarios = SCENARIOS.filter(({ name }) => pattern.test(name))
    assert.ok(
      scenarios.length > 0,
      `no scenario matches ${options.times}: ${SCENARIOS.map(({ name }) => name).join(' ')}`,
    )
    if (!(await compareTimes(setting, scenarios, numberOf('jobs')))) process.exitCode = 1
  } else if (options.gateways) {
    const run = {
      ...setting,
      seed: numberOf('seed'),
      steps: numberOf('commands'),
      length: numberOf('length'),
    }
    if (!(await compareGateways(run))) process.exitCode = 1
  } else if (options.daemons) {
    console.log(`${ceph.version}, seed ${options.seed}: ${options.length} steps with its daemons`)
    assert.deepEqual(await runWithDaemons(setting, numberOf('seed'), numberOf('length')), [])
    console.log('no daemon has aborted')
  } else if (options.replay === undefined) await explore(setting, Number(release))
  else await replay(setting, options.replay)
}
