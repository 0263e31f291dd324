/**
 * Compares the state graph of the production code with TLC's, for models of spec/MonMembership.tla:
 *
 *   node conformance/graph/membership/graph.ts [MODEL …]
 *
 * MODEL is one of SMALL_MODELS, which the tests compare, or a model of the manifest. The default is `MonMembership`.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { readManifest } from '#conformance/tlc/manifest.ts'
import { asInt, asItems, asString, parseValue, type TlaValue } from '#conformance/tlc/tla-value.ts'
import { constantsOf } from '../counterexample/file.ts'
import { firstDifference } from '../first-difference.ts'
import { edgeCountOf, type TextGraph } from '../graph.ts'
import { specGraph } from '../spec-graph.ts'
import { specText } from './text.ts'
import { type MembershipBounds, membershipCode } from './world.ts'

type Constants = Readonly<Record<string, string>>

const THREE: Constants = {
  Monitors: '{0, 1, 2}',
  Founders: '{0, 1, 2}',
  Monmaps: '{{1, 2}, {0, 1, 2}}',
  Quorums: '{}',
  Candidates: '{}',
  Faults: '{"sync", "wipe", "damage"}',
  Injections: '{}',
  MaxFaults: '1',
  MaxTerm: '2',
  MaxVersion: '1',
}

export const SMALL_MODELS = {
  removal: { ...THREE, Quorums: '{{0, 1}, {1, 2}}' },
  leaders: { ...THREE, Quorums: '{{0, 1}, {1, 2}}', Candidates: '{0, 1, 2}', Faults: '{"wipe"}' },
  growth: {
    ...THREE,
    Monitors: '{0, 1}',
    Founders: '{0}',
    Monmaps: '{{0}, {1}, {0, 1}}',
    MaxTerm: '3',
    MaxVersion: '2',
  },
  syncs: {
    ...THREE,
    Monmaps: '{{0, 1, 2}}',
    Faults: '{"sync"}',
    MaxFaults: '2',
    MaxTerm: '1',
    MaxVersion: '2',
  },
  rollback: {
    ...THREE,
    Monmaps: '{{0, 1, 2}}',
    Quorums: '{{0, 1}, {1, 2}}',
    Faults: '{"rollback"}',
    MaxTerm: '3',
  },
} satisfies Readonly<Record<string, Constants>>

export const membershipBounds = (constants: Constants): MembershipBounds => {
  const value = (name: string): TlaValue => parseValue(expectDefined(constants[name], `the constant ${name}`))
  const numbers = (set: TlaValue): readonly number[] => asItems(set).map(asInt)
  const [monitors, quorums] = [numbers(value('Monitors')), asItems(value('Quorums')).map(numbers)]
  const subsets = monitors.reduce<number[][]>(
    (sets, m) => [...sets, [m], ...sets.map((set) => [...set, m])],
    [],
  )
  return {
    monitors,
    founders: numbers(value('Founders')),
    monmaps: asItems(value('Monmaps')).map(numbers),
    quorums: quorums.length > 0 ? quorums : subsets,
    candidates: numbers(value('Candidates')),
    faults: asItems(value('Faults')).map(asString),
    maxFaults: asInt(value('MaxFaults')),
    maxTerm: asInt(value('MaxTerm')),
    maxVersion: asInt(value('MaxVersion')),
  }
}

/** TLC's graph. Errors: a message when the model checker fails. */
export const membershipGraph = (constants: Constants): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonMembership',
    constants,
    invariant: 'OneHistoryInQuorum',
    textOf: specText(Number(constants['MaxVersion'])),
    textFiles: ['membership/text.ts', 'membership/value.ts'],
    isSmall: Object.values<Constants>(SMALL_MODELS).includes(constants),
  })

const differenceIn = async (name: string): Promise<string | undefined> => {
  const manifest = await readManifest()
  if (E.isLeft(manifest)) return manifest.left
  const listed = manifest.right.filter(
    ({ module, expect }) => module === 'MCMonMembership.tla' && expect === 'ok',
  )
  const models = new Map<string, Constants>([
    ...Object.entries(SMALL_MODELS),
    ...listed.map((model) => [model.name, constantsOf(model)] as const),
  ])
  const constants = models.get(name)
  if (constants === undefined)
    return `${name} cannot be compared; choose from ${[...models.keys()].join(', ')}`
  console.log(`${name}: running the model checker`)
  const graph = await membershipGraph(constants)
  if (E.isLeft(graph)) return graph.left
  console.log(`${name}: ${graph.right.size} states, ${edgeCountOf(graph.right)} edges`)
  const code = membershipCode(membershipBounds(constants))
  let count = 0
  const successors: typeof code.successors = (world) => {
    if (++count % 20_000 === 0) console.log(`${name}: ${count} states compared`)
    return code.successors(world)
  }
  return firstDifference({ ...code, successors }, graph.right)
}

if (process.argv[1] === import.meta.filename)
  for (const name of process.argv.length > 2 ? process.argv.slice(2) : ['MonMembership']) {
    const difference = await differenceIn(name)
    console.log(difference ?? 'the graphs are equal')
    if (difference !== undefined) process.exitCode = 1
  }
