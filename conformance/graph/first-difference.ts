/** Explores the code along TLC's state graph, and describes a shortest behaviour after which the two differ. */
import { changesText, stepText } from '../tlc/steps.ts'
import { expectDefined } from '../../src/base/assert.ts'
import { fieldsOf } from './fields.ts'
import type { TextGraph } from './graph.ts'

/** The production handlers in a model of disks and network. */
export interface Code<World> {
  readonly initial: World
  readonly textOf: (world: World) => string
  readonly successors: (world: World) => readonly (readonly [{ readonly action: string }, World])[]
}

/** For each state, the state and the action by which it was first reached. */
type Predecessors = ReadonlyMap<string, readonly [text: string, action: string] | undefined>

const EDGES_SHOWN_MAX = 2

const changedLines = (before: string, after: string): readonly string[] =>
  changesText(fieldsOf(before), fieldsOf(after))

const stepsTo = (text: string, predecessors: Predecessors): readonly string[] => {
  const path: (readonly [action: string, details: readonly string[]])[] = []
  for (let at = text, from = predecessors.get(at); from !== undefined; from = predecessors.get(at)) {
    path.unshift([from[1], changedLines(from[0], at)])
    at = from[0]
  }
  return path.map(([action, details], at) => stepText(at + 1, action, details))
}

const describeUniqueEdges = (
  side: string,
  sideEdges: ReadonlySet<string>,
  other: ReadonlySet<string>,
  from: string,
  number: number,
): readonly string[] => {
  const edges = [...sideEdges].filter((edge) => !other.has(edge)).slice(0, EDGES_SHOWN_MAX)
  return edges.flatMap((edge) => {
    const [action = '', to = ''] = edge.split('\t')
    return [`Only ${side} can then take this step:`, stepText(number, action, changedLines(from, to))]
  })
}

/** Describes the first difference; undefined when the code has exactly the states and edges of `spec`. */
export const firstDifference = <World>(code: Code<World>, spec: TextGraph): string | undefined => {
  const initial = code.textOf(code.initial)
  if (!spec.has(initial)) return `The specification lacks the code's initial state:\n${initial}`
  const predecessors = new Map<string, readonly [string, string] | undefined>([[initial, undefined]])
  const report = (text: string, end: (number: number) => readonly string[]): string => {
    const steps = stepsTo(text, predecessors)
    const start = steps.length === 0 ? [] : ['The code and the specification both take these steps:']
    return [...start, ...steps, ...end(steps.length + 1)].join('\n')
  }
  // Breadth first: a Map is iterated in the order of insertion, also over entries that are added meanwhile.
  const frontier = new Map([[initial, code.initial]])
  for (const [text, world] of frontier) {
    frontier.delete(text)
    let moves: readonly (readonly [action: string, text: string, world: World])[]
    try {
      moves = code.successors(world).map(([{ action }, next]) => [action, code.textOf(next), next])
    } catch (error) {
      return report(text, () => [`Then the code fails: ${String(error)}`])
    }
    const codeEdges = new Set(moves.map(([action, to]) => `${action}\t${to}`))
    const specEdges = expectDefined(spec.get(text), 'the end of an edge of the specification')
    if (codeEdges.size !== specEdges.size || [...codeEdges].some((edge) => !specEdges.has(edge)))
      return report(text, (number) => [
        ...describeUniqueEdges('the code', codeEdges, specEdges, text, number),
        ...describeUniqueEdges('the specification', specEdges, codeEdges, text, number),
      ])
    for (const [action, to, next] of moves) {
      if (predecessors.has(to)) continue
      predecessors.set(to, [text, action])
      frontier.set(to, next)
    }
  }
  return predecessors.size === spec.size
    ? undefined
    : `The code has ${predecessors.size} states, and the specification ${spec.size}.`
}
