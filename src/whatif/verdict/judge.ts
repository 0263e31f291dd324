/** Judges the cluster after each step and after the monitor's own reactions, and collects the reasons against an all-clear. */
import { parsePgKey } from '../../codec/type/pg-key.ts'
import { OSDMAP_FLAG } from '../../map/osd-map/constant.ts'
import { osdIds, osdIsIn, type OsdMap } from '../../map/osd-map/osd-map.ts'
import type { Context } from '../../service/contract.ts'
import { mapOf, withDownOsdsOut, withTick } from '../copy.ts'
import type { Snapshot } from '../dumps.ts'
import type { OsdLimits } from '../osd-limits.ts'
import type { StepOutcome } from '../step.ts'
import { type CapacityReport, createCapacityCheck } from './capacity.ts'
import { doubt, type Finding, harm, REMEDY } from './finding.ts'
import { blockingFlagFindings, featureFindings, mapChangeFindings, quotaFindings } from './map-changes.ts'
import { judgeQuorum, type MonitorPlace, type PowerChange, withPowerChange } from './monitors.ts'
import { stopFindings, stoppedOsds, undetectedFindings, wipedOsds, wipeFindings } from './osd-changes.ts'
import { pgFindings } from './pg-state.ts'
import { PgTracker } from './pg-tracker.ts'

/** Everything that is known about the cluster before the first step. */
export interface Evidence {
  readonly snapshot: Snapshot
  readonly copy: Context
  readonly limits: OsdLimits
  readonly monitors: readonly MonitorPlace[]
  readonly oldestClient: number | undefined
}

export interface StepFinding extends Finding {
  /** The first and last index of the steps after which it holds; undefined if it holds once the monitor has marked OSDs out. */
  readonly steps: readonly [first: number, last: number] | undefined
}

/** The commands whose effect does not show in a comparison of maps. */
const COMMAND_FINDINGS: ReadonlyMap<unknown, Finding> = new Map([
  ['osd force-create-pg', harm('a PG is created anew, without its data')],
  [
    'osd pg-temp',
    doubt('the effect of a pg_temp that the OSDs have not requested is not modelled', REMEDY.trial),
  ],
])

export class Judge {
  private readonly evidence: Evidence
  private readonly tracker: PgTracker
  private readonly checkCapacity: (map: OsdMap) => CapacityReport
  private readonly findings = new Map<string, StepFinding>()
  private power: readonly PowerChange[] = []

  /** `later` is the map after the first step. */
  constructor(evidence: Evidence, later: OsdMap) {
    const { snapshot, limits } = evidence
    this.evidence = evidence
    this.tracker = new PgTracker(snapshot.map, snapshot.statistics, later)
    this.checkCapacity = createCapacityCheck(snapshot, limits, this.tracker)
  }

  /** Judges the outcome of steps that began with the map `before`, and returns the copy after the monitor's next tick. */
  afterStep(before: OsdMap, outcome: StepOutcome, steps: StepFinding['steps']): Context {
    const {
      tracker,
      evidence: { snapshot, monitors, oldestClient },
    } = this
    const { commands = [], switched, firstBoot, findings = [] } = outcome
    const commanded = mapOf(outcome.copy)
    for (const bucket of switched?.buckets ?? [])
      this.power = withPowerChange(this.power, {
        bucket,
        isOff: switched?.isOff === true,
        crush: before.crush,
      })
    const quorum = judgeQuorum(snapshot, commanded, monitors, this.power)
    const copy = withTick(outcome.copy, quorum.running)
    const map = mapOf(copy)
    const [stopped, wiped] = [stoppedOsds(before, map), wipedOsds(before, map)]
    if (wiped.length > 0) this.note(wipeFindings(tracker), steps)
    if (firstBoot !== undefined) this.note(this.firstBootFindings(firstBoot), steps)
    tracker.advance(
      map,
      new Set(wiped),
      commands.flatMap(({ pgid }) => (typeof pgid === 'string' ? (parsePgKey(pgid) ?? []) : [])),
    )
    const haltsRecovery =
      (map.flags & ~before.flags & OSDMAP_FLAG.NORECOVER) !== 0 && tracker.initial.recovering > 0
    this.note(
      [
        ...quorum.findings,
        ...pgFindings(tracker.risks),
        ...(stopped.length > 0 ? stopFindings(tracker) : []),
        ...(switched?.isOff === true ? undetectedFindings(copy.options, before, stopped, tracker) : []),
        ...this.checkCapacity(map).findings,
        ...mapChangeFindings(snapshot, before, commanded),
        ...blockingFlagFindings(before, map),
        ...quotaFindings(snapshot, before, map),
        ...featureFindings(snapshot.map, map, oldestClient),
        ...(haltsRecovery
          ? [doubt('norecover is set while PGs lack objects, for which requests may wait', REMEDY.recovery)]
          : []),
        ...commands.flatMap(({ prefix }) => COMMAND_FINDINGS.get(prefix) ?? []),
        ...findings,
      ],
      steps,
    )
    return copy
  }

  /** Judges the cluster once the monitor has marked out the OSDs that stay down, and returns all findings. */
  finish(copy: Context): readonly StepFinding[] {
    const [map, later] = [mapOf(copy), mapOf(withDownOsdsOut(copy))]
    const markedOut = osdIds(map).filter((osd) => osdIsIn(map, osd) && !osdIsIn(later, osd))
    if (markedOut.length > 0) {
      const [first, anyway] = [this.evidence.snapshot.map, mapOf(withDownOsdsOut(this.evidence.copy))]
      const movesData =
        (['crush', 'osds', 'pgUpmap', 'pgUpmapItems', 'fullRatio'] as const).some(
          (field) => first[field] !== map[field],
        ) || this.tracker.totals.movedPgs > 0
      // Steps such as `osd set noscrub` are not blamed for OSDs that the monitor is about to mark out anyway.
      if (movesData || markedOut.some((osd) => osdIsIn(anyway, osd))) {
        this.tracker.advance(later, new Set(), [])
        this.note(
          [...pgFindings(this.tracker.risks), ...this.checkCapacity(later).findings].filter(
            ({ kind }) => !this.findings.has(kind),
          ),
          undefined,
        )
      }
    }
    return [...this.findings.values()]
  }

  private firstBootFindings(map: OsdMap): readonly Finding[] {
    this.tracker.advance(map, new Set(), [])
    const isOverloaded = this.checkCapacity(map).findings.some(({ kind }) => kind === 'overLimit')
    return isOverloaded
      ? [
          doubt(
            'the first OSD of the new host exceeds the hard limit of PGs until the others have started',
            'set noup until all of them run',
          ),
        ]
      : []
  }

  /** Keeps the largest finding of each kind, with the step that first reached that size. */
  private note(findings: readonly Finding[], steps: StepFinding['steps']): void {
    for (const finding of findings) {
      const known = this.findings.get(finding.kind)
      if (finding.count >= (known?.count ?? 0))
        this.findings.set(finding.kind, {
          ...finding,
          steps: finding.count === known?.count ? known.steps : steps,
        })
    }
  }
}
