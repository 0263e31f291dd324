/** Runs steps on a copy of a cluster, and predicts what follows from them. */
import * as E from 'fp-ts/lib/Either.js'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { commandsOfSteps, withBatch } from './batch.ts'
import { caveatsOf } from './caveats.ts'
import { createClusterCopy, mapOf } from './copy.ts'
import type { Setting, Snapshot } from './dumps.ts'
import { createSpaceLookup, type OsdChange, osdChanges } from './fullness.ts'
import { type HealthChange, healthChanges, withFullness } from './health.ts'
import { locateDaemons, type Machines } from './machines.ts'
import { type PoolChange, sumUpMovement } from './movement.ts'
import { osdLimitsOf } from './osd-limits.ts'
import { initialPower } from './power.ts'
import { ActionRunner } from './procedure/action-runner.ts'
import { finishRemovals } from './procedure/orchestrator.ts'
import { actionOfStep, printStep } from './procedure/procedure.ts'
import { settingFindings } from './unrehearsed.ts'
import type { Evidence, Judge, StepFinding } from './verdict/judge.ts'
import { existingOutages } from './verdict/outages.ts'

/** What the user adds to a snapshot. */
export interface Assumptions {
  /** Settings that override the cluster's options. */
  readonly settings: readonly Setting[]
  /** The name of a monitor, or `mds.NAME` → the CRUSH bucket in which it runs. */
  readonly monitorPlaces?: ReadonlyMap<string, string>
  /** The release whose features all clients have. */
  readonly oldestClient?: number | undefined
  readonly now: number
}

export interface WhatifRequest extends Assumptions {
  readonly steps: readonly (readonly string[])[]
  /** The input data of every command that has none of its own. */
  readonly input: Buffer
  /** By step, for the steps of a runbook: the file and line, and the input data. */
  readonly sources?: readonly ({ readonly place: string; readonly input: Buffer | undefined } | undefined)[]
  /** Turns off batch.ts. */
  readonly judgesEveryStep?: boolean
}

export type OnProgress = (done: number, total: number) => void

export interface Prediction {
  /** The monitor and its map after all steps. */
  readonly copy: Context
  readonly map: OsdMap
  readonly pools: readonly PoolChange[]
  readonly osds: readonly OsdChange[]
  /** Of all steps. */
  readonly fullest: Judge['fullest']
  readonly health: readonly HealthChange[]
  /** The reasons why clients could, or might, no longer read or write some data. */
  readonly findings: readonly StepFinding[]
  /** What was unavailable before the first step. */
  readonly outages: readonly string[]
  readonly caveats: readonly string[]
}

export interface WhatifResult {
  readonly snapshot: Snapshot
  readonly release: number
  /** The reply of each step, up to the first refused step. */
  readonly replies: readonly {
    readonly words: readonly string[]
    readonly place: string
    readonly reply: CommandReply
  }[]
  /** The predicted effects; undefined if a step was refused. */
  readonly prediction: Prediction | undefined
}

/** Errors: a message for an assumption that does not fit the cluster. */
const gatherEvidence = (
  snapshot: Snapshot,
  { settings, monitorPlaces = new Map(), oldestClient, now }: Assumptions,
): E.Either<string, Evidence> =>
  E.map((machines: Machines) => {
    const copy = createClusterCopy(snapshot, settings, now)
    const [limits, power] = [
      osdLimitsOf(snapshot, settings, copy.release),
      initialPower(machines, snapshot.map),
    ]
    return { snapshot, copy, limits, power, oldestClient, findings: settingFindings(settings) }
  })(locateDaemons(snapshot, monitorPlaces))

/** The cluster after the steps. */
interface Rehearsal {
  readonly evidence: Evidence
  readonly replies: WhatifResult['replies']
  readonly copy: Context
  /** Undefined if a step was refused. */
  readonly judge: Judge | undefined
}

/** Runs the steps on a copy of `snapshot`, and judges each. Errors: a message for a step that cannot be parsed. */
export const rehearse = (
  snapshot: Snapshot,
  request: Assumptions & Partial<WhatifRequest>,
  onProgress?: OnProgress,
): E.Either<string, Rehearsal> => {
  const { steps = [], input = Buffer.alloc(0), sources = [] } = request
  const gathered = gatherEvidence(snapshot, request)
  if (E.isLeft(gathered)) return gathered
  const evidence = gathered.right
  const replies: WhatifResult['replies'][number][] = []
  const runner = new ActionRunner(evidence)
  const commands = request.judgesEveryStep === true ? [] : commandsOfSteps(evidence.copy.release, steps)
  while (replies.length < steps.length) {
    const first = replies.length
    const [words = [], source] = [steps[first], sources[first]]
    const batch = withBatch(runner.copy, commands, first)
    const last = first + (batch?.replies.length ?? 1) - 1
    const action = batch === undefined ? actionOfStep(words) : () => E.right(batch)
    const result = runner.run(
      last === steps.length - 1 ? [action, finishRemovals()] : [action],
      { input: source?.input ?? input, isInRunbook: source !== undefined },
      [first, last],
    )
    if (E.isLeft(result))
      return E.left(`${source === undefined ? '' : `${source.place}: `}${printStep(words)}: ${result.left}`)
    for (const reply of [...(batch?.replies.slice(0, -1) ?? []), result.right]) {
      const at = replies.length
      replies.push({ words: steps[at] ?? [], place: sources[at]?.place ?? `step ${at + 1}`, reply })
    }
    if (result.right.code < 0) return E.right({ evidence, replies, copy: runner.copy, judge: undefined })
    onProgress?.(replies.length, steps.length)
  }
  return E.right({ evidence, replies, copy: runner.copy, judge: runner.judgeFor(snapshot.map) })
}

const predict = ({ snapshot, copy: before }: Evidence, copy: Context, judge: Judge): Prediction => {
  const [map, { statistics }, { tracker, power }] = [mapOf(copy), snapshot, judge]
  const { pools, shares } = sumUpMovement(snapshot.map, map, tracker)
  const osds = osdChanges(
    snapshot.map,
    map,
    shares,
    createSpaceLookup(snapshot.map, statistics, tracker.held),
  )
  const change = { before, after: withFullness(copy, osds), statistics }
  return {
    copy,
    map,
    pools,
    osds,
    fullest: judge.fullest,
    health: healthChanges(change, pools, osds),
    outages: existingOutages(snapshot, map, tracker),
    caveats: [
      ...caveatsOf(snapshot, change, pools, osds),
      ...judge.caveats,
      ...(power.wasUsed ? power.machines.assumptions : []),
    ],
    // This comes last, because it takes the tracker beyond the last step.
    findings: judge.finish(copy),
  }
}

/** Runs the steps on a copy of `snapshot`, and predicts their effects. Errors: a message for a step that cannot be parsed. */
export const evaluateWhatif = (
  snapshot: Snapshot,
  request: WhatifRequest,
  onProgress?: OnProgress,
): E.Either<string, WhatifResult> =>
  E.map(({ evidence, replies, copy, judge }: Rehearsal) => ({
    snapshot,
    release: copy.release,
    replies,
    prediction: judge && predict(evidence, copy, judge),
  }))(rehearse(snapshot, request, onProgress))
