/** Replays a counterexample on production code. */
import assert from 'node:assert/strict'
import type { Model } from '../../spec/manifest.ts'
import type { TlaState } from '../../spec/tla-value.ts'
import { type Counterexample, digest } from './file.ts'

export type Adapter = {
  /** Errors: throws when the code has the bug. */
  readonly replay: (counterexample: Counterexample, model: Model) => void
} & (
  | { /** For code that has the specification's states. */ readonly specText: (state: TlaState) => string }
  | {
      /** For code that only takes its actions. */ readonly parameters: (
        action: string,
        before: TlaState,
        after: TlaState,
      ) => readonly number[]
    }
)

export interface Code<World> {
  readonly initial: World
  readonly moves: (world: World) => Iterable<readonly [{ readonly action: string }, World]>
  readonly text: (world: World) => string
  /** The violated property, where a bug need not show in the text of a state. */
  readonly holds?: (world: World) => boolean
}

export const actionOf = (step: string): string => step.split(' ')[0] ?? ''

/** Takes the actions with all parameters; each may also be left out, since the code may refuse it. */
const checkRest = <World>(
  { moves, text, holds }: Code<World>,
  from: World,
  steps: readonly string[],
): void => {
  if (holds === undefined) return
  const reached = new Map([[text(from), from]])
  for (const step of steps)
    for (const [{ action }, next] of [...reached.values()].flatMap((world) => [...moves(world)]))
      if (action === actionOf(step)) reached.set(text(next), next)
  for (const [state, world] of reached) assert.ok(holds(world), `the property is violated in\n${state}`)
}

/** The code must pass through the same states up to the bug, and there do what the correct specification does instead. */
export const replayStates = <World>(
  code: Code<World>,
  { steps, shared = steps.length, instead = [] }: Counterexample,
): void => {
  const after = (world: World, step: string): World | undefined =>
    [...code.moves(world)].find(([, next]) => step.endsWith(digest(code.text(next))))?.[1]
  const take = (world: World, step: string): World =>
    after(world, step) ?? assert.fail(`the code does not take the step ${step} from\n${code.text(world)}`)
  const world = steps.slice(0, shared).reduce(take, code.initial)
  const faulty = steps[shared]
  if (faulty !== undefined && !(code.holds !== undefined && instead.includes(faulty)))
    assert.ok(
      after(world, faulty) === undefined,
      `the code takes the faulty step ${faulty} from\n${code.text(world)}`,
    )
  for (const step of instead) take(world, step)
  checkRest(code, world, steps.slice(shared))
}

/** Runs each step by the function that has the name of its action. */
export const replayActions = (
  steps: readonly string[],
  actions: Readonly<Record<string, (...parameters: number[]) => void>>,
): void => {
  for (const step of steps) {
    const act = actions[actionOf(step)] ?? assert.fail(`the adapter lacks the action of ${step}`)
    act(...step.split(' ').slice(1).map(Number))
  }
}
