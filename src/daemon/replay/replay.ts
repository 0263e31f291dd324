/**
 * Runs the recorded steps of one monitor again, and compares the result of each with the recording.
 *
 * Later events are reactions to what the monitor did during the recording. So after a step whose state or writes differ, the replay
 * continues only where the next file begins. If only messages or timers differ, it continues with the next step.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { Memo } from '#base/memo.ts'
import type { ResultRecorder } from '#ceph/auth/entropy.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { ReadError } from '#ceph/store/read-error.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorConfig, MonitorState } from '#monitor/core/state.ts'
import { Jobs, type StepResult } from '#monitor/jobs.ts'
import { initialMonitor } from '#monitor/start.ts'
import type { step } from '#monitor/step.ts'
import { type Digest, computeDigest, mixWord, type DigestPart, DIGEST_PARTS, stateHashOf } from './digest.ts'
import type { RecordingFile } from './file.ts'
import { namesOfVersion } from './older-names.ts'
import { RecordedDisk } from './recorded-disk.ts'
import { firstDifference, restoreState } from './snapshot.ts'
import { type Cause, readSteps, type StepRecord } from './step-record.ts'

export interface ReplayedStep {
  /** The zero-based index of the step across all of the monitor's recording files. */
  readonly number: number
  readonly cause: Cause
  /** Undefined before the first step of a process. */
  readonly before: MonitorState | undefined
  /** Undefined after a step that did not complete. */
  readonly after: MonitorState | undefined
  readonly effects: readonly MonitorEffect[]
}

export interface ReplaySettings {
  /** Config overrides, by option name. The caller must have validated them. */
  readonly options?: ReadonlyMap<string, string>
  /** Whether steps also emit trace lines. */
  readonly trace?: boolean
  readonly onStep?: (step: ReplayedStep) => void
  /** Called for each step that is not replayed. */
  readonly onSkipped?: (step: Pick<ReplayedStep, 'number' | 'cause'>) => void
  /** Replaces the monitor's step function. */
  readonly step?: typeof step
}

export type Finding =
  | { readonly _tag: 'Differs'; readonly parts: readonly DigestPart[] }
  /** The replayed state before this step differs from the snapshot with which a file begins. */
  | { readonly _tag: 'StateDiffers'; readonly field: string }
  | { readonly _tag: 'ReadsMore'; readonly key: string }
  | { readonly _tag: 'Fails'; readonly error: unknown; readonly isRecorded: boolean }
  | { readonly _tag: 'FailsNoMore' }
  | { readonly _tag: 'SnapshotUnreadable'; readonly why: string }

export interface ReplayResult {
  stepCount: number
  /** How many steps were replayed. Steps are skipped after a difference, and in a file whose beginning is lost. */
  replayedCount: number
  /** The versions of Monclave that have recorded the files. */
  readonly versions: Set<string>
  findingCount: number
  /** The first FINDINGS_MAX distinct findings. */
  readonly findings: (Finding & { readonly number: number })[]
  /** The hash of all replayed steps in order. */
  readonly hash: { recorded: number; replayed: number }
  /** Unix time in ms of the first and the last event. */
  fromMs: number
  untilMs: number
}

const FINDINGS_MAX = 8

/** False for the earliest recordings, which lack the field. */
const hasSteadyClock = (config: MonitorConfig): boolean => Number.isFinite(config.awakeOriginMs)

const findingKey = (finding: Finding): string =>
  finding._tag === 'Differs'
    ? finding.parts.join()
    : finding._tag === 'Fails'
      ? String(finding.error)
      : finding._tag

const withDigest = (hash: number, digest: Digest): number =>
  DIGEST_PARTS.reduce((all, part) => mixWord(all, digest[part]), mixWord(hash, 1)) >>> 0

/** Returns a recorder that replays a step's recorded results. A result that was not recorded is computed from redacted values. */
const createResultReplayer = (
  { recordedResults }: StepRecord,
  missedStepResults: ReadonlyMap<string, unknown>,
): ResultRecorder => {
  const results = new Map<string, unknown[]>()
  for (const [label, result] of recordedResults.toReversed()) {
    const resultsOfLabel = results.get(label) ?? []
    resultsOfLabel.push(result)
    results.set(label, resultsOfLabel)
  }
  // The cast is safe, because a label identifies the same computation as when it was recorded.
  return <A>(label: string, compute: () => A): A =>
    ((results.get(label)?.pop() ?? missedStepResults.get(label)) as A | undefined) ?? compute()
}

export class MonitorReplay {
  readonly result: ReplayResult = {
    stepCount: 0,
    replayedCount: 0,
    versions: new Set(),
    findingCount: 0,
    findings: [],
    hash: { recorded: 0, replayed: 0 },
    fromMs: Infinity,
    untilMs: 0,
  }
  private readonly settings: ReplaySettings
  private readonly jobs: Jobs
  /** Supplies the recorded results of the current step, also to a job that an earlier step has begun. */
  private tap: ResultRecorder = (_, compute) => compute()
  private readonly entropy = Object.assign<Buffer, { tap: ResultRecorder }>(Buffer.alloc(32), {
    tap: (label, compute) => this.tap(label, compute),
  })
  private disk = new RecordedDisk()
  private state: MonitorState | undefined
  /**
   * By label, the recorded results of steps that were aborted by a store miss. During the recording a cache may have kept such a result,
   * but the replay of that step stops before computing it.
   */
  private readonly missedStepResults = new Map<string, unknown>()
  /** The head that a file must have to be the continuation of the last file. */
  private next = { startedMs: 0, firstStep: 0 }

  constructor(settings: ReplaySettings = {}) {
    this.settings = settings
    this.jobs = new Jobs(settings.step)
  }

  /** Replays the monitor's next file, yielding after each block. Returns an error message if a block cannot be decoded. */
  *play(file: RecordingFile): Generator<undefined, string | undefined> {
    this.begin(file)
    for (const block of file.blocks) {
      const records = E.flatten(E.tryCatch(() => readSteps(block, namesOfVersion(file.head.version)), String))
      if (E.isLeft(records))
        return `step ${this.result.stepCount} or a later one cannot be read: ${records.left}`
      for (const record of records.right) this.replay(record)
      yield
    }
    return undefined
  }

  private begin({ head: { startedMs, firstStep, version }, snapshot }: RecordingFile): void {
    const rename = namesOfVersion(version)
    this.result.versions.add(version)
    if (startedMs !== this.next.startedMs || firstStep !== this.next.firstStep) this.state = undefined
    this.next = { startedMs, firstStep }
    const field = this.state && snapshot && firstDifference(this.state, snapshot, rename)
    if (field !== undefined) this.addFinding({ _tag: 'StateDiffers', field })
    Memo.clear('inputs')
    this.missedStepResults.clear()
    if (this.state !== undefined && field === undefined) return
    this.disk = new RecordedDisk()
    const state = snapshot === undefined ? E.right(undefined) : restoreState(snapshot, this.disk, rename)
    if (E.isLeft(state)) this.addFinding({ _tag: 'SnapshotUnreadable', why: state.left })
    const snapshotState = E.isLeft(state) ? undefined : state.right
    this.state = snapshotState && { ...snapshotState, config: this.withSettings(snapshotState.config) }
  }

  private withSettings(config: MonitorConfig): MonitorConfig {
    const { options = new Map<string, string>(), trace = false } = this.settings
    return { ...config, trace, options: config.options.withAll('override', options).options }
  }

  private replay(record: StepRecord): void {
    const { cause, outcome } = record
    const { result, state: before } = this
    const nowMs = cause._tag === 'Start' ? cause.config.startedMs : cause.now
    result.fromMs = Math.min(result.fromMs, nowMs)
    result.untilMs = Math.max(result.untilMs, nowMs)
    if (before !== undefined || cause._tag === 'Start') {
      const stepResult = this.run(record)
      // A step that was aborted by a store miss had no effect, except on caches.
      const [after, effects] =
        E.isLeft(stepResult) || outcome === 'missed' ? [undefined, []] : stepResult.right
      if (outcome !== 'missed') this.state = this.compareStep(stepResult, outcome)
      this.settings.onStep?.({ number: result.stepCount, cause, before, after, effects })
      result.replayedCount++
    } else this.settings.onSkipped?.({ number: result.stepCount, cause })
    result.stepCount++
    this.next.firstStep++
  }

  private run(record: StepRecord): E.Either<unknown, StepResult> {
    const { cause } = record
    this.disk.loadStep(record)
    if (record.outcome === 'missed')
      for (const [label, result] of record.recordedResults) this.missedStepResults.set(label, result)
    this.tap = createResultReplayer(record, this.missedStepResults)
    return E.tryCatch(
      (): StepResult => {
        if (cause._tag !== 'Start') {
          const state = expectDefined(this.state, 'a state')
          const event = { ...cause, entropy: this.entropy }
          if (hasSteadyClock(state.config)) return this.jobs.step(state, event)
          // That release measured durations by the wall clock, and ran each job within one step. Half a millisecond covers rounding.
          // eslint-disable-next-line no-restricted-syntax -- Makes the steady clock show the time of day.
          const config = { ...state.config, awakeOriginMs: cause.now + 0.5 - cause.awakeMs }
          const [after, effects] = this.jobs.runToCompletion({ ...state, config }, event)
          return [{ ...after, config: { ...after.config, awakeOriginMs: NaN } }, effects]
        }
        const monmap = E.getOrElseW(() => undefined)(decodeFrom(decodeMonMap, cause.monmap))
        return [
          initialMonitor(
            this.withSettings(cause.config),
            StoreView.over(this.disk),
            expectDefined(monmap, 'a monmap'),
          ),
          [],
        ]
      },
      (error) => error,
    )
  }

  /** Compares a step with its recording. Returns the state with which the replay continues, or undefined if it cannot. */
  private compareStep(
    stepResult: E.Either<unknown, StepResult>,
    recorded: Digest | 'failed',
  ): MonitorState | undefined {
    if (E.isLeft(stepResult)) {
      const error = stepResult.left
      if (error instanceof ReadError && error.why._tag === 'StoreMiss')
        this.addFinding({ _tag: 'ReadsMore', key: error.why.key })
      else this.addFinding({ _tag: 'Fails', error, isRecorded: recorded === 'failed' })
      return undefined
    }
    if (recorded === 'failed') {
      this.addFinding({ _tag: 'FailsNoMore' })
      return undefined
    }
    const [state, effects] = stepResult.right
    const digest = computeDigest(stateHashOf(state), effects)
    const { hash } = this.result
    hash.recorded = withDigest(hash.recorded, recorded)
    hash.replayed = withDigest(hash.replayed, digest)
    const parts = DIGEST_PARTS.filter((part) => digest[part] !== recorded[part])
    if (parts.length > 0) this.addFinding({ _tag: 'Differs', parts })
    if (parts.includes('state') || parts.includes('writes')) return undefined
    for (const effect of effects) if (effect._tag === 'Write') this.disk.write(effect.transaction)
    return state
  }

  private addFinding(finding: Finding): void {
    const { findings, stepCount } = this.result
    this.result.findingCount++
    if (
      findings.length < FINDINGS_MAX &&
      findings.every((other) => findingKey(other) !== findingKey(finding))
    )
      findings.push({ ...finding, number: stepCount })
  }
}
