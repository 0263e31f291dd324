/**
 * The order of the steps in a run of `make ci`. Pure.
 *
 * Edited tests go by their last change, the newest first. The others take turns: first the step whose last pass is oldest. A new machine
 * knows of no pass, so there each lane begins at a place in its list that moves on with each commit. It moves slowly, so that a run begins
 * within the stretch that the previous one has covered.
 */
import { dirname } from 'node:path'
import type { Step } from './step.ts'

/** The commits after which the beginning has gone round a lane's list. A prime, so that pushes of one size meet every place. */
export const COMMITS_PER_ROUND = 251

/** `passed` is for steps that have passed on this very source. */
const RANKS = ['always', 'edited', 'mirrored', 'other', 'passed'] as const
export type Rank = (typeof RANKS)[number]

export interface PlannedStep extends Step {
  readonly rank: Rank
  /** Its place in the turns of its lane, whatever has changed. */
  readonly turn: number
}

export interface History {
  readonly commitCount: number
  /** The files that recent commits have changed, the newest change first. */
  readonly changedPaths: readonly string[]
  readonly hasPassed: (name: string) => boolean
  /** When the step has last passed on this machine, on any source; 0 if never. */
  readonly passedAtMs: (name: string) => number
}

/** `service/kv` for `src/service/kv/get.ts` and for `test/ceph/service/kv/get.test.ts`. */
const subjectOf = (path: string): string => dirname(path).replace(/^(src|tools|test\/\w+)(\/|$)/, '')

/** A test of `monitor/client` mirrors changes in that directory and below it. */
const mirrors = (path: string, changed: string): boolean =>
  changed.startsWith(`${path}/`) ||
  (path.startsWith('test/') &&
    !changed.startsWith('test/') &&
    `${subjectOf(changed)}/`.startsWith(`${subjectOf(path)}/`))

const rankOf = ({ name, path = '', isAlways }: Step, { changedPaths, hasPassed }: History): Rank => {
  if (isAlways === true) return 'always'
  if (hasPassed(name)) return 'passed'
  if (changedPaths.includes(path)) return 'edited'
  return changedPaths.some((changed) => mirrors(path, changed)) ? 'mirrored' : 'other'
}

const inTurns = (lane: readonly Step[], history: History): readonly Step[] => {
  const first = Math.floor(((history.commitCount % COMMITS_PER_ROUND) / COMMITS_PER_ROUND) * lane.length)
  return [...lane.slice(first), ...lane.slice(0, first)].sort(
    (a, b) =>
      Number(history.hasPassed(a.name)) - Number(history.hasPassed(b.name)) ||
      history.passedAtMs(a.name) - history.passedAtMs(b.name),
  )
}

export const ordered = (steps: readonly Step[], history: History): readonly PlannedStep[] => {
  const lanes = Map.groupBy(steps, ({ lane, isAlways }) => (isAlways === true ? 'always' : lane))
  const planned = [...lanes].flatMap(([name, lane]) =>
    (name === 'always' ? lane : inTurns(lane, history)).map((step, at) => ({
      ...step,
      rank: rankOf(step, history),
      turn: name === 'always' ? -1 : at,
    })),
  )
  const age = ({ rank, path = '' }: PlannedStep): number =>
    rank === 'edited' ? history.changedPaths.indexOf(path) : 0
  return planned.sort((a, b) => RANKS.indexOf(a.rank) - RANKS.indexOf(b.rank) || age(a) - age(b))
}
