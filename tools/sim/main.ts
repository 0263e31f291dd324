/**
 * `make sim`, the fault simulator: random runs of whole quorums on all processors, until the time is over.
 *
 *   node tools/sim/main.ts [--minutes N] [--kinds lease,copy] [--seed FIRST] [--rounds N] [--jobs N] [--limit SECONDS] [--log]
 *
 * With `--runs N` instead of the time, it ends after N seeds of each kind. Without `--seed` the seeds are new ones. A run that
 * takes longer than the limit is killed, and counts as failed. `--log` prints the options and limits of each run, and its monitors' logs.
 *
 * The kinds, and their faults in addition to crashes, power failures, pauses and partitions:
 * - `plain`: none
 * - `lease`: TCP segments delayed by up to two seconds, and broken sockets; drifting clocks, a wrong time of day, suspended machines;
 *   changing lease lengths
 * - `mixed`: monitors that switch between the strict lease protocol and Ceph's
 * - `slow`: round trips that are longer than a lease, and fsyncs that take seconds or hang
 * - `copy`: monitors that fall behind and sync their store, with as little as one key per chunk, on slow disks
 * - `monmap`: `mon add`, `rm`, `set-addrs`, `set-rank`, and monitors that join by themselves
 * - `cold`: reads of the store that have to wait for the disk, and a manager that checks the order of its messages
 * - `overlap`: monitors that are lost within one lease of each other, or restart under a lease that is longer than their own
 * - `restart`: a monitor that restarts with a slow disk: it must join the quorum
 * - `large`: values up to the limits and beyond, bursts, monitors that miss large values, clients that stop reading, long outages
 * - `disaster`: a majority or all monitors are lost; `recover` or `restore`, then new monitors join; 1 to 5 monitors, with and without
 *   stretch mode
 * - `forget`: stores that are recreated, damaged or forced to sync; reused names; interrupted and chained syncs; 1 to 5 monitors
 * - `lasting`: only faults that never heal: cut and flapping links, MTU black holes, pauses, disks that hang; waiting time and
 *   elections are judged
 * - `second`: a slow disk or a faulty link, and then a second failure, a rolling restart, a rollback of the other stores, or in stretch
 *   mode the loss and return of a site; see second-event.ts
 * - `fork`: stores that are rolled back or cloned: the other history must be refused
 * - `procedures`: operators' procedures between crashes and partitions: injected monmaps, survivors, growth, moves; each must end with
 *   one quorum
 * - `all`: for each seed, a random mix of faults that keep the stores, with overload, moved machines, stretch mode and steady writes;
 *   checks docs/guarantees.md
 * - `live`: the same, and a healthy majority must serve while the other monitors stay faulty
 * - `move`: monitors whose addresses change, also while they are down
 */
import { type ChildProcess, fork } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { START_MS } from '../harness/simulated/simulated-network.ts'
import { wholeNumber } from '../harness/whole-number.ts'
import { POINTS } from './coverage.ts'
import { runWithFaults, FaultRun } from './fault-run.ts'
import { WORLD_KINDS, type WorldKind, worldOf } from './world.ts'

interface Order {
  readonly kind: WorldKind
  readonly seed: number
}

interface Outcome extends Order {
  readonly simulatedMs: number
  readonly versions: number
  /** Whether a lease of Ceph's rule has outlasted an election; see rule/lease.ts. */
  readonly hasOutlasted: boolean
  /** Points of coverage.ts. */
  readonly reached: readonly string[]
  readonly failure?: string
}

const PROGRESS_MS = 10_000
const NIGHT_HOURS = 8
const DAY_MS = 86_400_000

const { values: options } = parseArgs({
  options: {
    minutes: { type: 'string', default: '1' },
    runs: { type: 'string' },
    kinds: { type: 'string', default: WORLD_KINDS.join() },
    seed: { type: 'string', default: String(randomInt(1, 1_000_000)) },
    rounds: { type: 'string', default: '25' },
    limit: { type: 'string', default: '600' },
    log: { type: 'boolean', default: false },
    jobs: { type: 'string', default: String(availableParallelism()) },
  },
})

for (const [option, text] of Object.entries(options))
  if (option !== 'kinds' && typeof text === 'string') wholeNumber(option, text)

const failed = (order: Order, failure: string): Outcome => ({
  ...order,
  simulatedMs: 0,
  versions: 0,
  hasOutlasted: false,
  reached: [],
  failure,
})

const simulate = async (order: Order): Promise<Outcome> => {
  const world = worldOf(order.kind, order.seed)
  const run = new FaultRun(world)
  if (options.log) {
    console.log(JSON.stringify(world.simulation))
    run.cluster.onLine = console.log
  }
  try {
    const { cluster, rules } = await runWithFaults(world, Number(options.rounds), run)
    return {
      ...order,
      simulatedMs: cluster.now - START_MS,
      versions: rules.agreement.chosen.size,
      hasOutlasted: rules.leases.outlastedCount > 0,
      reached: [...cluster.coverage.reached],
    }
  } catch (error) {
    const failure =
      error instanceof Error
        ? `${error.message}\n${error.stack?.match(/^ +at .*$/gm)?.join('\n') ?? ''}`
        : String(error)
    return failed(order, failure)
  }
}

function* ordersOf(kinds: readonly WorldKind[]): Generator<Order> {
  const endMs = performance.now() + Number(options.minutes) * 60_000
  for (let i = 0; options.runs === undefined ? performance.now() < endMs : i < Number(options.runs); i++)
    for (const kind of kinds) yield { kind, seed: Number(options.seed) + i }
}

const reportCoverage = (outcomes: readonly Outcome[]): void => {
  const runsOf = (point: string): number => outcomes.filter(({ reached }) => reached.includes(point)).length
  console.log('\n  runs  have reached')
  for (const point of POINTS)
    if (runsOf(point) > 0) console.log(`${String(runsOf(point)).padStart(6)}  ${point}`)
  const unreached = POINTS.filter((point) => runsOf(point) === 0)
  console.log(unreached.length === 0 ? '' : `\nno run has reached:\n  ${unreached.join('\n  ')}\n`)
}

const report = (kinds: readonly WorldKind[], outcomes: readonly Outcome[], tookMs: number): void => {
  const sum = (of: readonly Outcome[], field: 'simulatedMs' | 'versions'): number =>
    of.reduce((all, one) => all + one[field], 0)
  console.log('world       runs  failed  simulated hours  commits')
  for (const kind of kinds) {
    const own = outcomes.filter((outcome) => outcome.kind === kind)
    const failed = own.filter(({ failure }) => failure !== undefined).length
    const hours = (sum(own, 'simulatedMs') / 3_600_000).toFixed(2)
    const cells = [
      String(own.length).padStart(6),
      String(failed).padStart(6),
      hours.padStart(15),
      String(sum(own, 'versions')).padStart(7),
    ]
    console.log([kind.padEnd(8), ...cells].join('  '))
  }
  reportCoverage(outcomes)
  const outlasted = outcomes.filter(({ hasOutlasted }) => hasOutlasted).length
  if (outlasted > 0)
    console.log(
      `runs in which a lease of Ceph's rule has outlasted an election, as it can in Ceph: ${outlasted}`,
    )
  const speed = sum(outcomes, 'simulatedMs') / tookMs
  const days = (speed * NIGHT_HOURS * 3_600_000) / DAY_MS
  console.log(
    `${speed.toFixed(0)} times real time on ${options.jobs} processors: ${days.toFixed(0)} days, or ${(days / 365.25).toFixed(2)} years, in a night of ${NIGHT_HOURS} hours`,
  )
}

/** A worker that hangs is killed. One that has exited is no longer `connected`. */
const outcomeAt = (worker: ChildProcess, order: Order): Promise<Outcome> =>
  new Promise((resolve) => {
    let why: string | undefined
    const limit = setTimeout(
      () => {
        why = `not over after ${options.limit} s; --limit gives it more time`
        worker.kill('SIGKILL')
      },
      Number(options.limit) * 1000,
    )
    const settle = (outcome: Outcome): void => {
      clearTimeout(limit)
      worker.off('message', settle).off('close', ended)
      resolve(outcome)
    }
    const ended = (code: number | null, signal: string | null): void =>
      settle(failed(order, why ?? `its process has exited with ${String(signal ?? code)}`))
    worker.on('message', settle).on('close', ended).send(order)
  })

const lead = async (): Promise<void> => {
  const kinds = WORLD_KINDS.filter((kind) => options.kinds.split(',').includes(kind))
  if (kinds.length !== options.kinds.split(',').length)
    throw new Error(`--kinds ${options.kinds}: choose from ${WORLD_KINDS.join()}`)
  const orders = ordersOf(kinds)
  const outcomes: Outcome[] = []
  const beganMs = performance.now()
  const progress = setInterval(
    () => console.error(`${outcomes.length} runs, from seed ${options.seed}`),
    PROGRESS_MS,
  )
  const work = async (): Promise<void> => {
    let worker: ChildProcess | undefined
    for (let next = orders.next(); next.done !== true; next = orders.next()) {
      if (worker?.connected !== true) worker = fork(import.meta.filename, process.argv.slice(2))
      const outcome = await outcomeAt(worker, next.value)
      outcomes.push(outcome)
      const again = `make sim ARGS="--kinds ${outcome.kind} --seed ${outcome.seed} --runs 1 --rounds ${options.rounds}"`
      if (outcome.failure !== undefined) console.log(`FAILED: ${again}\n${outcome.failure}\n`)
    }
    if (worker?.connected === true) worker.disconnect()
  }
  await Promise.all(Array.from({ length: Number(options.jobs) }, work))
  clearInterval(progress)
  report(kinds, outcomes, performance.now() - beganMs)
  process.exitCode = outcomes.some(({ failure }) => failure !== undefined) ? 1 : 0
}

if (process.send === undefined) await lead()
else process.on('message', (order: Order) => void simulate(order).then((outcome) => process.send?.(outcome)))
