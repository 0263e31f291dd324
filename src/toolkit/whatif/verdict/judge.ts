/** Judges the cluster after each step and after the monitor's own reactions, and collects the reasons against an all-clear. */
import { parsePgKey } from '#ceph/codec/type/pg-key.ts'
import { OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import { osdIds, osdIsIn, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '#service/contract.ts'
import { mapOf, withDownOsdsOut, withSitesRestored, withTick } from '../copy.ts'
import type { Snapshot } from '../dumps.ts'
import type { OsdLimits } from '../osd-limits.ts'
import { followMap, type Power } from '../power.ts'
import type { StepOutcome } from '../step.ts'
import { type CapacityReport, createCapacityCheck } from './capacity.ts'
import { degradedModeFindings } from './degraded-mode.ts'
import { doubt, type Finding, harm, REMEDY } from './finding.ts'
import { blockingFlagFindings, featureFindings, mapChangeFindings, quotaFindings } from './map-changes.ts'
import { mdsFindings } from './metadata-servers.ts'
import { judgeQuorum, siteFindings } from './monitors.ts'
import {
  createdOsds,
  reporterFindings,
  stopFindings,
  stoppedOsds,
  undetectedFindings,
  wipedOsds,
  wipeFindings,
} from './osd-changes.ts'
import { startFindings } from './osd-start.ts'
import { pgFindings } from './pg-state.ts'
import { PgTracker } from './pg-tracker.ts'
import { obstacleFinding } from './recovery.ts'
import { unknownMachineFindings, unknownOptionFindings } from './unknown-input.ts'

/** Everything that is known about the cluster before the first step. */
export interface Evidence {
  readonly snapshot: Snapshot
  readonly copy: Context
  readonly limits: OsdLimits
  readonly power: Power
  /** The doubts about the user's settings. */
  readonly findings: readonly Finding[]
  readonly oldestClient: number | undefined
}

export interface StepFinding extends Finding {
  /** The first and last index of the steps after which it holds; undefined if it holds once the monitor has marked OSDs out. */
  readonly steps: readonly [first: number, last: number] | undefined
}

/** Sums of the shares of PGs keep rounding errors, which are far below this. */
const MIN_SHARE = 1e-6

/** The commands whose effect does not show in a comparison of maps. */
const COMMAND_FINDINGS: ReadonlyMap<unknown, Finding> = new Map([
  ['osd force-create-pg', harm('a PG is created anew, without its data')],
  [
    'osd pg-temp',
    doubt('the effect of a pg_temp that the OSDs have not requested is not modelled', REMEDY.trial),
  ],
])

/** The findings for the processes that end between `before` and `after`, besides those of single PGs and of the quorum. */
export const outageFindings = (
  { snapshot, copy: { options } }: Evidence,
  tracker: PgTracker,
  power: Power,
  [before, after]: readonly [OsdMap, OsdMap],
  stopped: readonly number[],
  end: StepOutcome['end'],
): readonly Finding[] => {
  const serving = stopped.filter(
    (osd) => (tracker.loads[osd]?.pgs ?? 0) + (tracker.loads[osd]?.pgsOut ?? 0) > 0,
  )
  return [
    ...(stopped.length > 0 ? stopFindings(tracker) : []),
    ...(end === undefined ? [] : undetectedFindings(options, before, stopped, tracker)),
    ...(end === 'power' && serving.length > 0 ? reporterFindings(options, after) : []),
    ...mdsFindings(snapshot, power),
    ...unknownOptionFindings(snapshot, before, after),
    ...unknownMachineFindings(power),
  ]
}

export class Judge {
  readonly tracker: PgTracker
  power: Power
  checkCapacity: (map: OsdMap) => CapacityReport
  readonly caveats = new Set<string>()
  /** The highest usage that an OSD reaches if the data moves after each step. */
  fullest: CapacityReport['fullest']
  private readonly evidence: Evidence
  private readonly findings = new Map<string, StepFinding>()
  /** The OSDs that have had no PG since they were created, or since `safe-to-destroy` would have succeeded. */
  private emptied: readonly number[] = []

  /** `later` is the map after the first step. */
  constructor(evidence: Evidence, later: OsdMap) {
    const { snapshot, limits } = evidence
    this.evidence = evidence
    this.power = evidence.power
    this.tracker = new PgTracker(snapshot.map, snapshot.statistics, later)
    this.checkCapacity = createCapacityCheck(snapshot, limits, this.tracker)
  }

  /** Judges the outcome of steps that began with the map `before`, and returns the copy after the monitor's next tick. */
  afterStep(before: OsdMap, outcome: StepOutcome, steps: StepFinding['steps']): Context {
    const { tracker, evidence } = this
    const { snapshot, oldestClient } = evidence
    const { commands = [], end, firstBoot, findings = [], caveat, waitsFor } = outcome
    const commanded = mapOf(outcome.copy)
    const power = followMap(outcome.power ?? this.power, before, commanded)
    this.power = power
    if (caveat !== undefined) this.caveats.add(caveat)
    const quorum = judgeQuorum(snapshot, commanded, power)
    const copy = withTick(outcome.copy, quorum.running)
    const map = mapOf(copy)
    const [stopped, wiped] = [stoppedOsds(before, map), wipedOsds(before, map)]
    this.emptied = (tracker.totals.unclean === 0 ? osdIds(before) : this.emptied).filter(
      (osd) => (tracker.loads[osd]?.pgs ?? 0) < MIN_SHARE,
    )
    if (wiped.some((osd) => !this.emptied.includes(osd))) this.note(wipeFindings(tracker), steps)
    this.emptied = [...this.emptied, ...createdOsds(before, map)]
    if (firstBoot !== undefined) this.note(this.firstBootFindings(firstBoot), steps)
    tracker.advance(
      map,
      new Set(wiped),
      commands.flatMap(({ pgid }) => (typeof pgid === 'string' ? (parsePgKey(pgid) ?? []) : [])),
    )
    const capacity = this.checkCapacity(map)
    if ((capacity.fullest?.ratio ?? 0) > (this.fullest?.ratio ?? 0)) this.fullest = capacity.fullest
    const haltsRecovery =
      (map.flags & ~before.flags & OSDMAP_FLAG.NORECOVER) !== 0 && tracker.initial.recovering > 0
    this.note(
      [
        ...quorum.findings,
        ...pgFindings(tracker.risks),
        ...outageFindings(evidence, tracker, power, [before, map], stopped, end),
        ...startFindings(snapshot, evidence.limits, before, commanded),
        ...siteFindings(snapshot, before, map),
        ...degradedModeFindings(before, map),
        ...capacity.findings,
        ...mapChangeFindings(snapshot, before, commanded),
        ...blockingFlagFindings(before, map),
        ...quotaFindings(snapshot, before, map),
        ...featureFindings(snapshot.map, map, oldestClient),
        ...(haltsRecovery
          ? [doubt('norecover is set while PGs lack objects, for which requests may wait', REMEDY.recovery)]
          : []),
        ...commands.flatMap(({ prefix }) => COMMAND_FINDINGS.get(prefix) ?? []),
        ...findings,
        ...evidence.findings,
      ],
      steps,
    )
    return waitsFor === undefined
      ? copy
      : this.wait(copy, quorum.running, steps, waitsFor === 'all' ? undefined : waitsFor)
  }

  /** Whether the OSD has no copy of any PG, and gets none. */
  isEmpty(osd: number): boolean {
    const { loads, totals } = this.tracker
    return (
      (loads[osd]?.pgs ?? 0) + (loads[osd]?.pgsOut ?? 0) < MIN_SHARE &&
      (totals.unclean === 0 || this.emptied.includes(osd))
    )
  }

  private wait(
    copy: Context,
    running: readonly string[],
    steps: StepFinding['steps'],
    osds?: readonly number[],
  ): Context {
    const { tracker, evidence } = this
    const { crowded } = this.checkCapacity(mapOf(copy))
    const obstacles = [...tracker.recover((osd) => crowded.has(osd), osds)]
    if (obstacles.length === 0) this.emptied = [...this.emptied, ...(osds ?? [])]
    this.note(
      obstacles.map(([obstacle, count]) => obstacleFinding(obstacle, count)),
      steps,
    )
    this.checkCapacity = createCapacityCheck(evidence.snapshot, evidence.limits, tracker)
    const next = obstacles.length === 0 && osds === undefined ? withSitesRestored(copy, running) : copy
    if (next !== copy) tracker.advance(mapOf(next), new Set(), [])
    return next
  }

  /** The findings of the steps so far. */
  get found(): readonly StepFinding[] {
    return [...this.findings.values()]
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
    return this.found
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
