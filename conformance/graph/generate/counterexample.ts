/** Runs TLC to find the counterexample of a model with an injected bug, and the step at which the correct specification diverges. */
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { readStateGraph, type StateGraph } from '#conformance/tlc/dot.ts'
import { type Model, SPEC } from '#conformance/tlc/manifest.ts'
import { findMismatches, tlcOptionsOf } from '#conformance/tlc/model-run.ts'
import { formatState, parseState, type TlaState } from '#conformance/tlc/tla-value.ts'
import { runTlc } from '#conformance/tlc/tlc.ts'
import type { TraceState } from '#conformance/tlc/tlc-output.ts'
import { type Counterexample, digest, sourceHashOf } from '../counterexample/file.ts'
import type { Adapter } from '../counterexample/replay.ts'

/** Returns the model's counterexample. TLC runs with one worker, so that it finds the same shortest trace each time. */
export const findTrace = async (model: Model): Promise<readonly TraceState[]> => {
  const run = await runTlc({ ...tlcOptionsOf(model), workerCount: 1, countsActions: false })
  if (E.isLeft(run)) throw new Error(run.left)
  const { verdict } = run.right
  const problems = findMismatches(model, run.right)
  if (verdict._tag !== 'Violated' || problems.length > 0)
    throw new Error(`${model.name}: ${problems.join('; ')}`)
  // The counterexample of a liveness property ends with an entry that has no state and only marks the loop.
  return verdict.trace.filter(({ state }) => state !== '')
}

/** Computes the state graph of the model without its bug, expanding only the states of the trace. */
const computeCorrectGraph = async (
  model: Model,
  trace: readonly TraceState[],
): Promise<StateGraph<TlaState>> => {
  const directory = await mkdtemp(join(tmpdir(), 'monclave-counterexample-'))
  try {
    await cp(SPEC, directory, { recursive: true })
    const [module, dump] = [join(directory, 'Along.tla'), join(directory, 'graph.dot')]
    const states = trace.map(({ state }) => `  \\/\n${state.replace(/^/gm, '     ')}\n`).join('')
    await writeFile(
      module,
      `---- MODULE Along ----\nEXTENDS ${basename(model.module, '.tla')}\nOnTrace ==\n${states}====\n`,
    )
    const config = (await readFile(join(SPEC, model.config), 'utf8')).replace(
      /^(?:SYMMETRY|CONSTRAINT) .*$/gm,
      '',
    )
    await writeFile(join(directory, 'Along.cfg'), `ACTION_CONSTRAINT OnTrace\n${config}`)
    const { constants, specification } = model
    const run = await runTlc({
      module,
      dump,
      isSmall: true,
      invariants: [],
      constants: { ...constants, MutantId: '"none"' },
      ...(specification !== undefined && { specification }),
    })
    if (E.isLeft(run)) throw new Error(run.left)
    if (run.right.verdict._tag !== 'Ok')
      throw new Error(`${model.name}: ${JSON.stringify(run.right.verdict)}`)
    return await readStateGraph(dump, (state) => state)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

export const buildCounterexample = async (
  model: Model,
  adapter: Adapter,
  trace: readonly TraceState[],
): Promise<Counterexample> => {
  const source = await sourceHashOf(model)
  const stateAt = (at: number): TlaState => parseState(expectDefined(trace[at], 'a state').state)
  const moves = trace
    .slice(1)
    .map(({ action }, at) => ({ action, before: stateAt(at), after: stateAt(at + 1) }))
  if ('parameters' in adapter)
    return {
      source,
      steps: moves.map(({ action, before, after }) =>
        [action, ...adapter.parameters(action, before, after)].join(' '),
      ),
    }
  const stepOf = (action: string, state: TlaState | undefined): string =>
    `${action} ${digest(adapter.specText(expectDefined(state, 'a state')))}`
  const { nodes, edges } = await computeCorrectGraph(model, trace)
  const texts = nodes.map(formatState)
  const indexOf = (state: TlaState): number => texts.indexOf(formatState(state))
  const faultyMove = moves.find(
    ({ before, after }) => edges[indexOf(before)]?.some(({ to }) => to === indexOf(after)) !== true,
  )
  const shared = faultyMove === undefined ? moves.length : moves.indexOf(faultyMove)
  const last = stateAt(shared)
  const instead = expectDefined(edges[indexOf(last)], 'the initial state')
    .filter(({ action }) => faultyMove === undefined || action === faultyMove.action)
    .flatMap(({ action, to }) =>
      stepOf(action, nodes[to]) === stepOf(action, last) ? [] : [stepOf(action, nodes[to])],
    )
  return {
    source,
    steps: moves.map(({ action, after }) => stepOf(action, after)),
    shared,
    instead: [...new Set(instead)].sort(),
  }
}
