/**
 * Random behaviours of five monitors. TLC's simulator generates them and checks the invariants in each state; the production code must
 * then pass through the same states.
 */
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { type Model, SPEC } from '#conformance/tlc/manifest.ts'
import { findMismatches } from '#conformance/tlc/model-run.ts'
import { parseState } from '#conformance/tlc/tla-value.ts'
import { runTlc } from '#conformance/tlc/tlc.ts'
import { ADAPTERS } from '../counterexample/adapter.ts'
import { digest } from '../counterexample/file.ts'

/** `spec/random/RandomNAME.tla` extends `spec/MCMonNAME.tla`, and uses that module's configuration with these constants overridden. */
const CONSTANTS = {
  Election: { Size: '5', MaxEpoch: '20', MaxQueue: '4', MaxWrites: '2', MaxFaults: '8' },
  Paxos: {
    Size: '5',
    Elections: 'AnyElections',
    MaxProposals: '12',
    MaxCrashes: '4',
    MaxRenewals: '3',
    Trims: 'TRUE',
  },
  // Only one lease duration is used: after a restart the code waits for the longest lease, whereas the specification allows a shorter wait.
  Lease: { Monitors: '{a, b, c, d, e}', Lengths: '{2}', MaxEpoch: '6', MaxVersion: '6', MaxRestarts: '3' },
  Quorum: { Size: '5', MaxEpoch: '20', Script: '{}', MaxFaults: '8', Strict: 'TRUE' },
}

export type SpecName = keyof typeof CONSTANTS
export const SPEC_NAMES: readonly SpecName[] = ['Election', 'Paxos', 'Lease', 'Quorum']

const createModel = (specName: SpecName): Model => ({
  name: `Random${specName}`,
  module: `MCMon${specName}.tla`,
  config: `MCMon${specName}.cfg`,
  tier: 'nightly',
  expect: 'ok',
  about: 'Random behaviours of five monitors.',
  constants: CONSTANTS[specName],
})

/**
 * Replays a behaviour that TLC has written, and returns its number of steps. Errors: throws at the first step at which the code diverges.
 */
export const replayBehaviour = (specName: SpecName, behaviour: string): number => {
  const model = createModel(specName)
  const adapter = expectDefined(ADAPTERS[model.module], `the adapter of ${model.module}`)
  const { specText } = expectDefined(
    'specText' in adapter ? adapter : undefined,
    'an adapter that compares states',
  )
  const states = behaviour
    .replace(/^=+\s*$/m, '')
    .split(/^STATE_\d+ == $/m)
    .slice(1)
  const texts = states.map((state) => specText(parseState(state)))
  // TLC's files do not include action names, and they contain stuttering steps.
  const steps = texts.flatMap((text, at) =>
    at === 0 || text === texts[at - 1] ? [] : [`STATE_${at + 1} ${digest(text)}`],
  )
  try {
    adapter.replay({ source: '', steps, shared: steps.length }, model)
  } catch (error) {
    const [, number] = /STATE_(\d+)/.exec(String(error)) ?? []
    const expected = number === undefined ? '' : `\nto\n${texts[Number(number) - 1] ?? ''}`
    throw new Error(`${error instanceof Error ? error.message : String(error)}${expected}`, { cause: error })
  }
  return steps.length
}

export interface SamplingOptions {
  readonly seed: number
  readonly count: number
  readonly depth: number
}

/** Generates `count` behaviours with TLC and returns their texts. Errors: a violation with its trace, or the reason why TLC failed. */
export const generateBehaviours = async (
  specName: SpecName,
  { seed, count, depth }: SamplingOptions,
): Promise<E.Either<string, readonly string[]>> => {
  const model = createModel(specName)
  const directory = await mkdtemp(join(tmpdir(), 'monclave-behaviours-'))
  try {
    const run = await runTlc({
      module: join(SPEC, 'random', `${model.name}.tla`),
      config: join(SPEC, model.config),
      library: SPEC,
      specification: 'RandomSpec',
      constants: CONSTANTS[specName],
      workerCount: 1,
      countsActions: false,
      isSmall: count * depth < 2000,
      simulation: { seed, depth, files: { prefix: join(directory, 'behaviour'), count } },
    })
    if (E.isLeft(run)) return run
    const problems = findMismatches(model, run.right)
    if (problems.length > 0) return E.left(problems.join('\n'))
    const files = await readdir(directory)
    if (files.length !== count) return E.left(`TLC wrote ${files.length} behaviours instead of ${count}`)
    return E.right(await Promise.all(files.map((file) => readFile(join(directory, file), 'utf8'))))
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

/** Replays random behaviours and returns a summary. Errors: those of `generateBehaviours`, or the first step at which the code diverges. */
export const checkBehaviours = async (
  specName: SpecName,
  sampling: SamplingOptions,
): Promise<E.Either<string, string>> =>
  E.flatMap(await generateBehaviours(specName, sampling), (behaviours) =>
    E.tryCatch(() => {
      const steps = behaviours.reduce((sum, behaviour) => sum + replayBehaviour(specName, behaviour), 0)
      return `the code follows ${behaviours.length} behaviours with ${steps} steps`
    }, String),
  )
