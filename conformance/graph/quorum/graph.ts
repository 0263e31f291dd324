/**
 * Compares the state graph of complete production monitors with TLC's, for models of spec/MonQuorum.tla:
 *
 *   node conformance/graph/quorum/graph.ts [MODEL …]
 *
 * The tests do this for the small models. The default is `MonQuorum`, which needs some minutes and 1 GB in the temporary directory.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { readManifest } from '#conformance/tlc/manifest.ts'
import { asInt, asItems, asString, parseValue, type TlaValue } from '#conformance/tlc/tla-value.ts'
import { type Code, differenceOnWalks } from '../first-difference.ts'
import { edgeCountOf, enumerate, type GraphDifference, graphDifference } from '../graph.ts'
import { specGraph } from '../spec-graph.ts'
import { quorumSpecText, quorumText } from './text.ts'
import { initialQuorumWorld, type QuorumBounds, quorumSuccessors, type QuorumWorld } from './world.ts'

const SMALL_STATES_MAX = 20_000

/** The left graph is the specification's, the right graph the code's. */
interface Comparison extends GraphDifference {
  /** The size of the code's graph. */
  readonly counts: readonly [states: number, edges: number]
}

export const quorumBounds = (constants: Readonly<Record<string, string>>): QuorumBounds => {
  const value = (name: string): TlaValue => parseValue(expectDefined(constants[name], `the constant ${name}`))
  return {
    size: asInt(value('Size')),
    isStrict: constants['Strict'] === 'TRUE',
    isolated: asItems(parseValue(constants['Isolated'] ?? '{}')).map(asInt),
    maxEpoch: asInt(value('MaxEpoch')),
    script: asItems(value('Script')).map(asString),
    maxFaults: asInt(value('MaxFaults')),
  }
}

/**
 * Compares the two graphs of the model `name`. Errors: a message when the manifest has no such model, when the model checker fails, or
 * when equal graphs differ on a random walk.
 */
export const compareQuorum = async (
  name: string,
  print: (text: string) => void = () => undefined,
): Promise<E.Either<string, Comparison>> => {
  const manifest = await readManifest()
  if (E.isLeft(manifest)) return manifest
  const models = manifest.right.filter(
    ({ module, distinct }) => module === 'MCMonQuorum.tla' && distinct !== undefined,
  )
  const model = models.find((candidate) => candidate.name === name)
  if (model === undefined)
    return E.left(
      `${name} cannot be compared; choose from ${models.map((candidate) => candidate.name).join(', ')}`,
    )
  const { constants = {}, distinct = 0 } = model
  print(`${name}: running the model checker`)
  const specResult = await specGraph({
    module: 'MCMonQuorum',
    constants,
    textOf: quorumSpecText,
    textFiles: ['quorum/text.ts', 'election/text.ts', 'paxos/text.ts', 'paxos/value.ts'],
    isSmall: distinct <= SMALL_STATES_MAX,
  })
  if (E.isLeft(specResult)) return specResult
  print(`the model checker: ${specResult.right.size} states, ${edgeCountOf(specResult.right)} edges`)
  const bounds = quorumBounds(constants)
  const code: Code<QuorumWorld> = {
    initial: initialQuorumWorld(bounds),
    textOf: quorumText,
    successors: (world) => quorumSuccessors(world, bounds),
  }
  const codeGraph = enumerate(code.initial, code.textOf, code.successors, 2 * specResult.right.size)
  print(`the code:          ${codeGraph.size} states, ${edgeCountOf(codeGraph)} edges`)
  const difference = graphDifference(specResult.right, codeGraph, 1)
  const areEqual = difference.onlyInLeft.length + difference.onlyInRight.length === 0
  const onWalk = areEqual ? differenceOnWalks(code, specResult.right) : undefined
  if (onWalk !== undefined) return E.left(onWalk)
  return E.right({ ...difference, counts: [codeGraph.size, edgeCountOf(codeGraph)] })
}

const isEqual = async (name: string): Promise<boolean> => {
  let minutes = 0
  const progress = setInterval(() => console.log(`${name}: ${++minutes} min`), 60_000)
  const comparison = await compareQuorum(name, console.log).finally(() => clearInterval(progress))
  const problems = E.isLeft(comparison)
    ? [comparison.left]
    : [
        ...comparison.right.onlyInLeft.map((text) => `only in the specification:\n${text}`),
        ...comparison.right.onlyInRight.map((text) => `only in the code:\n${text}`),
      ]
  console.log(problems.length === 0 ? 'the graphs are equal' : problems.join('\n'))
  return problems.length === 0
}

if (process.argv[1] === import.meta.filename)
  for (const name of process.argv.length > 2 ? process.argv.slice(2) : ['MonQuorum'])
    if (!(await isEqual(name))) process.exitCode = 1
