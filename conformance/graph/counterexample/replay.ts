/** Replays a counterexample on production code. */
import assert from 'node:assert/strict'
import type { Model } from '#conformance/tlc/manifest.ts'
import type { TlaState } from '#conformance/tlc/tla-value.ts'
import { type Counterexample, digest } from './file.ts'

export type Adapter = {
  /** Replays the steps on the code. Errors: throws when the code has the bug. */
  readonly replay: (counterexample: Counterexample, model: Model) => void
} & (
  | {
      /** Formats a TLA+ state, for adapters that compare states. */ readonly specText: (
        state: TlaState,
      ) => string
    }
  | {
      /** Derives a step's parameters, for adapters that only replay actions. */ readonly parameters: (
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
  /** Evaluates the property that the counterexample violates. Needed if the bug may not be visible in the text of a state. */
  readonly holds?: (world: World) => boolean
}

export const actionOf = (step: string): string => step.split(' ')[0] ?? ''

/**
 * Checks the property in every state that the remaining actions reach with any parameters. Each action may also be skipped, since the code
 * may refuse it.
 */
const checkRemainingSteps = <World>(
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

/**
 * Asserts that the code passes through the counterexample's states up to the bug, and then takes the steps of the correct specification
 * instead of the faulty step.
 */
export const replayStates = <World>(
  code: Code<World>,
  { steps, shared = steps.length, instead = [] }: Counterexample,
): void => {
  const worldAfter = (world: World, step: string): World | undefined => {
    for (const [, next] of code.moves(world)) if (step.endsWith(digest(code.text(next)))) return next
    return undefined
  }
  const take = (world: World, step: string): World =>
    worldAfter(world, step) ??
    assert.fail(`the code does not take the step ${step} from\n${code.text(world)}`)
  const world = steps.slice(0, shared).reduce(take, code.initial)
  const faultyStep = steps[shared]
  if (faultyStep !== undefined && !(code.holds !== undefined && instead.includes(faultyStep)))
    assert.ok(
      worldAfter(world, faultyStep) === undefined,
      `the code takes the faulty step ${faultyStep} from\n${code.text(world)}`,
    )
  for (const step of instead) take(world, step)
  checkRemainingSteps(code, world, steps.slice(shared))
}

/** For each step, calls the function in `actions` that has the name of the step's action. */
export const replayActions = (
  steps: readonly string[],
  actions: Readonly<Record<string, (...parameters: number[]) => void>>,
): void => {
  for (const step of steps) {
    const act = actions[actionOf(step)] ?? assert.fail(`the adapter lacks the action of ${step}`)
    act(...step.split(' ').slice(1).map(Number))
  }
}
