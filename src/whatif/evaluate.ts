/** Runs steps on a copy of a cluster, and predicts what follows from them. */
import * as E from 'fp-ts/lib/Either.js'
import { osdExists, osdIsDestroyed, type OsdMap } from '../map/osd-map/osd-map.ts'
import type { CommandReply, Context } from '../service/contract.ts'
import { commandsOfSteps, withBatch } from './batch.ts'
import { caveatsOf } from './caveats.ts'
import { createClusterCopy, mapOf } from './copy.ts'
import type { Setting, Snapshot } from './dumps.ts'
import { type OsdChange, osdChanges } from './fullness.ts'
import { type HealthChange, healthChanges, withFullness } from './health.ts'
import { type Change, type PoolChange, poolChanges } from './movement.ts'
import { osdLimitsOf } from './osd-limits.ts'
import { withSkippedStep, withStep } from './step.ts'
import { type Evidence, Judge, type StepFinding } from './verdict/judge.ts'
import { locateMonitors, type MonitorPlace } from './verdict/monitors.ts'

/** What the user adds to a snapshot. */
export interface Assumptions {
  /** Settings that override the cluster's options. */
  readonly settings: readonly Setting[]
  /** Monitor → the CRUSH bucket in which it runs. */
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
  readonly wiped: Change['wiped']
  readonly pools: readonly PoolChange[]
  readonly osds: readonly OsdChange[]
  readonly health: readonly HealthChange[]
  /** The reasons why clients could, or might, no longer read or write some data. */
  readonly findings: readonly StepFinding[]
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
export const gatherEvidence = (
  snapshot: Snapshot,
  { settings, monitorPlaces = new Map(), oldestClient, now }: Assumptions,
): E.Either<string, Evidence> =>
  E.map((monitors: readonly MonitorPlace[]) => {
    const copy = createClusterCopy(snapshot, settings, now)
    return { snapshot, copy, limits: osdLimitsOf(snapshot, settings, copy.release), monitors, oldestClient }
  })(locateMonitors(snapshot, monitorPlaces))

const predict = (snapshot: Snapshot, initialChange: Change, findings: readonly StepFinding[]): Prediction => {
  const pools = poolChanges(initialChange)
  const osds = osdChanges(initialChange, pools)
  const change = { ...initialChange, after: withFullness(initialChange.after, osds) }
  return {
    copy: initialChange.after,
    wiped: change.wiped,
    map: mapOf(initialChange.after),
    pools,
    osds,
    health: healthChanges(change, pools, osds),
    findings,
    caveats: caveatsOf(snapshot, change, pools, osds),
  }
}

/**
 * Runs the steps on a copy of `snapshot`, and predicts their effects. No data moves between the steps. Errors: a message for a step that
 * cannot be parsed.
 */
export const evaluateWhatif = (
  snapshot: Snapshot,
  request: WhatifRequest,
  onProgress?: OnProgress,
): E.Either<string, WhatifResult> => {
  const { steps, input, sources = [] } = request
  const evidence = gatherEvidence(snapshot, request)
  if (E.isLeft(evidence)) return evidence
  const before = evidence.right.copy
  const replies: WhatifResult['replies'][number][] = []
  const commonFields = { snapshot, release: before.release, replies }
  const wiped = new Set<number>()
  const recordWiped = (map: OsdMap): void =>
    snapshot.map.osds.forEach((_, osd) => {
      if (!osdExists(map, osd) || osdIsDestroyed(map, osd)) wiped.add(osd)
    })
  const commands = request.judgesEveryStep === true ? [] : commandsOfSteps(before.release, steps)
  let after = before
  let judge: Judge | undefined
  while (replies.length < steps.length) {
    const first = replies.length
    const [words = [], source, copy] = [steps[first], sources[first], after]
    recordWiped(mapOf(copy))
    const batch = withBatch(copy, commands, first)
    const tried = batch === undefined ? withStep(copy, words, source?.input ?? input) : E.right(batch)
    const outcome = E.isLeft(tried) && source !== undefined ? withSkippedStep(copy, words, tried.left) : tried
    if (E.isLeft(outcome))
      return E.left(`${source === undefined ? '' : `${source.place}: `}${words.join(' ')}: ${outcome.left}`)
    for (const reply of batch?.replies ?? [outcome.right.reply]) {
      const at = replies.length
      replies.push({ words: steps[at] ?? [], place: sources[at]?.place ?? `step ${at + 1}`, reply })
    }
    if (outcome.right.reply.code < 0) return E.right({ ...commonFields, prediction: undefined })
    judge ??= new Judge(evidence.right, mapOf(outcome.right.copy))
    after = judge.afterStep(mapOf(copy), outcome.right, [first, replies.length - 1])
    onProgress?.(replies.length, steps.length)
  }
  const change = { before, after, wiped, statistics: snapshot.statistics }
  return E.right({ ...commonFields, prediction: predict(snapshot, change, judge?.finish(after) ?? []) })
}
