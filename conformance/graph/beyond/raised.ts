/** Checks variants of the manifest's models, each with one bound raised by one, because a bound that is too small can hide violations. */
import * as E from 'fp-ts/lib/Either.js'
import type { Model } from '#conformance/tlc/manifest.ts'
import { findMismatches, tlcOptionsOf } from '#conformance/tlc/model-run.ts'
import { runTlc, type TlcOptions, type TlcRun } from '#conformance/tlc/tlc.ts'
import { constantsOf } from '../counterexample/file.ts'

/**
 * Matches the constants to raise. `Size` is excluded because the models' schedules specify fixed ranks and quorums; behaviour.ts covers
 * five monitors instead.
 */
const BOUND_NAME = /^(Max\w+|Drift|CephLength|Kept|KeyCount)$/
/** In these modules an election takes two epochs. */
const TWO_EPOCH_MODULES = ['MCMonElection.tla', 'MCMonElectionBarred.tla', 'MCMonQuorum.tla']
const SIMULATION_DEPTH = 200

const keyOf = (model: Model): string => JSON.stringify([model.module, constantsOf(model), model.invariants])

const variantsOf = (model: Model): readonly Model[] =>
  Object.entries(constantsOf(model))
    // A model without losses also checks that each message is expected, which does not hold after a loss.
    .filter(([name, value]) => BOUND_NAME.test(name) && !(name === 'MaxLosses' && value === '0'))
    .map(([name, value]) => {
      const raisedBound =
        Number(value) + (name === 'MaxEpoch' && TWO_EPOCH_MODULES.includes(model.module) ? 2 : 1)
      const { distinct: _distinct, actions: _actions, witnesses: _witnesses, ...rest } = model
      return {
        ...rest,
        name: `${model.name} ${name}=${raisedBound}`,
        constants: { ...model.constants, [name]: String(raisedBound) },
      }
    })

/** Returns the variants of the exhaustively checked safety models, except variants that are already in the manifest. */
export const raisedModels = (models: readonly Model[]): readonly Model[] => {
  const exhaustiveModels = models.filter(
    ({ expect, distinct, properties }) =>
      expect === 'ok' && distinct !== undefined && properties === undefined,
  )
  const keys = new Set(exhaustiveModels.map(keyOf))
  return exhaustiveModels.flatMap(variantsOf).filter((variant) => {
    const isFirstOccurrence = !keys.has(keyOf(variant))
    keys.add(keyOf(variant))
    return isFirstOccurrence
  })
}

const runAndJudge = async (model: Model, options: Partial<TlcOptions>): Promise<E.Either<string, TlcRun>> =>
  E.flatMap(await runTlc({ ...tlcOptionsOf(model), countsActions: false, ...options }), (run) => {
    const problems = findMismatches(model, run)
    return problems.length > 0 ? E.left(problems.join('\n')) : E.right(run)
  })

export interface SearchOptions {
  readonly seconds: number
  readonly seed: number
  readonly workerCount: number
}

/**
 * Searches the model breadth first for `seconds`. Such a search finds only short counterexamples, so if it has not finished by then, the
 * model is also simulated for the same time. Returns a summary of how far TLC got.
 *
 * Errors: the violation with its trace, or the reason why TLC failed.
 */
export const checkRaisedModel = async (
  model: Model,
  { seconds, seed, workerCount }: SearchOptions,
): Promise<E.Either<string, string>> => {
  const options = { stopAfterMs: seconds * 1000, workerCount, isSmall: seconds < 30 }
  const search = await runAndJudge(model, options)
  if (E.isLeft(search)) return search
  if (search.right.verdict._tag === 'Ok') return E.right(`complete, ${search.right.distinctCount} states`)
  if (search.right.generatedCount === 0)
    return E.left(`TLC reported no progress in ${seconds} s: raise --seconds`)
  const simulation = await runAndJudge(model, { ...options, simulation: { seed, depth: SIMULATION_DEPTH } })
  return E.isLeft(simulation)
    ? simulation
    : E.right(`incomplete; no violation in ${seconds} s each of search and simulation`)
}
