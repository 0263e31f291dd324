/** Works through the ordered steps, several at a time, until the deadline. */
import { readFileSync, renameSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { execute, POLL_MS, type Results, stemOf, summary } from './execute.ts'
import type { PlannedStep } from './order.ts'
import { mayRunAgain, SECOND_RUNS_MAX } from './second-run.ts'
import type { Lane, Need } from './step.ts'

/** The steps that run at the same time. */
const WIDTHS: Readonly<Record<Lane, number>> = { computing: 2, serial: 1, ceph: 3 }
const LOAD_MAX = 3
/** After this part of the time, other steps wait for those that always run. At low priority, these would otherwise overrun the deadline. */
const ALWAYS_PART = 0.5
/** After this part of the time, the steps go only by their turns, so that large changes keep none from ever running. */
const CHANGES_PART = 0.75
/** The part of the time that is kept free for each second run, and by which the last one may exceed the deadline. */
const SECOND_RUN_PART = 0.06

export interface Setup {
  /** The directory for results and logs. */
  readonly results: string
  /** The part of the time that has passed: 1 is the deadline. */
  readonly progress: () => number
  /** Why this machine cannot run the steps with a need. */
  readonly lacks: Readonly<Partial<Record<Need, string | undefined>>>
  readonly print: (text: string) => void
  readonly record: (name: string, hasPassed: boolean) => Promise<void>
}

const isWaiting = ({ lane }: PlannedStep): boolean => lane !== 'computing'

/** Steps with containers, virtual machines or many daemons run beside only one other. */
const loadOf = (step: PlannedStep): number => (step.need === 'containers' ? 1.5 : Number(isWaiting(step)))

export class Run {
  private readonly setup: Setup
  private readonly queue: Set<PlannedStep>
  private readonly running = new Set<PlannedStep>()
  private readonly cutOff: PlannedStep[] = []
  /** The failures of the steps that are to run once more. */
  private readonly again = new Map<PlannedStep, readonly string[]>()
  private recorded = Promise.resolve()

  constructor(steps: readonly PlannedStep[], setup: Setup) {
    this.setup = setup
    this.queue = new Set(steps)
  }

  private isOver(step: PlannedStep): boolean {
    const reserve = isWaiting(step) ? this.again.size * SECOND_RUN_PART : 0
    return step.rank !== 'always' && this.setup.progress() >= 1 - reserve
  }

  private get unfinishedAlways(): readonly PlannedStep[] {
    return [...this.running, ...this.queue].filter(({ rank }) => rank === 'always')
  }

  private mayStart(step: PlannedStep): boolean {
    const running = [...this.running]
    if (this.isOver(step) || running.filter(({ lane }) => lane === step.lane).length >= WIDTHS[step.lane])
      return false
    if (step.path !== undefined && running.some(({ path }) => path === step.path)) return false
    if (!isWaiting(step) || step.rank === 'always') return true
    // The real monitors of `make check` are not disturbed, and the newer releases of Ceph are there.
    return !this.unfinishedAlways.some((other) => isWaiting(other) || this.setup.progress() >= ALWAYS_PART)
  }

  private next(isMine: (step: PlannedStep) => boolean): PlannedStep | undefined {
    const ready = [...this.queue].filter((step) => isMine(step) && this.mayStart(step))
    const isLate = this.setup.progress() >= CHANGES_PART
    // Otherwise the many steps with Ceph would take every place.
    const lane = ready.some((step) => step.lane === 'serial') ? 'serial' : ready[0]?.lane
    const ofLane = ready.filter((step) => step.lane === lane)
    const [step] = isLate ? ofLane.sort((a, b) => a.turn - b.turn) : ofLane
    // A heavy step waits for room, and no lighter one overtakes it.
    const load = step && [...this.running, step].reduce((sum, one) => sum + loadOf(one), 0)
    return load !== undefined && load <= LOAD_MAX ? step : undefined
  }

  private async attempt(
    step: PlannedStep,
    stem: string,
    isOver: () => boolean,
  ): Promise<Results | undefined> {
    const { print, record } = this.setup
    const beganMs = performance.now()
    print(`--- ${step.name} (${step.rank}): started`)
    const results = await execute(step, stem, isOver)
    const verdict = results === undefined ? 'cut off' : results.failed > 0 ? 'failed' : 'ok'
    const log = results === undefined ? '' : readFileSync(`${stem}.log`, 'utf8')
    print(`${log}--- ${step.name}: ${verdict}, ${((performance.now() - beganMs) / 1000).toFixed(0)} s`)
    if (results === undefined) return undefined
    const { passed, failed, skipped } = results
    const hasPassed = failed + skipped === 0 && (passed > 0 || step.mayBeEmpty === true)
    this.recorded = this.recorded.then(() => record(step.name, hasPassed))
    await this.recorded
    return results
  }

  private async runFirst(step: PlannedStep): Promise<void> {
    const stem = stemOf(this.setup.results, step)
    const lack = step.need === undefined ? undefined : this.setup.lacks[step.need]
    if (lack !== undefined) {
      this.setup.print(`--- ${step.name}: skipped: ${lack}`)
      summary('skip', `${stem}.json`, lack)
      return
    }
    const results = await this.attempt(step, stem, () => this.isOver(step))
    if (results === undefined) this.cutOff.push(step)
    else if (results.failed > 0 && mayRunAgain(step, results.failures) && this.again.size < SECOND_RUNS_MAX)
      this.again.set(step, results.failures)
  }

  /** If the time ends first, the failure stands. */
  private async runAgain(step: PlannedStep, failures: readonly string[]): Promise<void> {
    const isOver = (): boolean => this.setup.progress() >= 1 + SECOND_RUN_PART
    if (isOver()) return
    const stem = stemOf(this.setup.results, step)
    this.setup.print(`--- run again, alone: ${step.name}`)
    const results = await this.attempt(step, `${stem}-again`, isOver)
    if (results === undefined) return
    renameSync(`${stem}-again.json`, `${stem}.json`)
    const notes = failures.map((failure) => `failed beside other tests, and passed alone: ${failure}`)
    if (results.failed === 0) summary('note', `${stem}-first.json`, notes.join('\n'))
  }

  /** Runs the steps of the waiting or the computing lanes. */
  private async work(isMine: (step: PlannedStep) => boolean): Promise<void> {
    const started: Promise<unknown>[] = []
    for (;;) {
      const step = this.next(isMine)
      if (step !== undefined) {
        this.queue.delete(step)
        this.running.add(step)
        started.push(this.runFirst(step).finally(() => this.running.delete(step)))
      } else if ([...this.running].some(isMine) || this.unfinishedAlways.length > 0) await sleep(POLL_MS)
      else break
    }
    await Promise.all(started)
  }

  /** Returns the steps that the deadline has cut off, or that were not started. */
  async untilDeadline(): Promise<readonly PlannedStep[]> {
    await Promise.all([
      this.work((step) => !isWaiting(step)),
      this.work(isWaiting).then(async () => {
        for (const [step, failures] of this.again) await this.runAgain(step, failures)
      }),
    ])
    return [...this.cutOff, ...this.queue]
  }
}
