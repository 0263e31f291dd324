/**
 * Compares two graphs that must be equal: the model checker's, and that of the production handlers.
 *
 * Nodes are compared by their canonical text, edges by action and both ends. Nothing is sampled.
 */
import { expectDefined } from '#base/assert.ts'
import type { StateGraph } from '../tlc/dot.ts'

/** The text of each node → its outgoing edges. An edge is the action, a tab, and the text of the target node. */
export type TextGraph = ReadonlyMap<string, ReadonlySet<string>>

/**
 * Builds the graph of all cluster states (worlds) that are reachable from `initial`.
 *
 * Errors: returns an incomplete graph when there are more than `nodesMax` nodes.
 */
export const enumerate = <World>(
  initial: World,
  textOf: (world: World) => string,
  successors: (world: World) => readonly (readonly [{ readonly action: string }, World])[],
  nodesMax: number,
): TextGraph => {
  const graph = new Map<string, Set<string>>()
  let frontier: (readonly [string, World])[] = [[textOf(initial), initial]]
  graph.set(textOf(initial), new Set())
  while (frontier.length > 0 && graph.size <= nodesMax) {
    const next: (readonly [string, World])[] = []
    for (const [text, world] of frontier) {
      const out = expectDefined(graph.get(text), 'the node that is expanded')
      for (const [move, successor] of successors(world)) {
        const successorText = textOf(successor)
        out.add(`${move.action}\t${successorText}`)
        if (graph.has(successorText)) continue
        graph.set(successorText, new Set())
        next.push([successorText, successor])
      }
    }
    frontier = next
  }
  return graph
}

/** Converts a graph that TLC has dumped to a TextGraph. States with the same text become one node with all their edges: see merge.ts. */
export const textGraph = ({ nodes, edges }: StateGraph<string>): TextGraph => {
  const graph = new Map<string, Set<string>>()
  for (const [at, text] of nodes.entries()) {
    const out = graph.get(text) ?? new Set()
    for (const { action, to } of edges[at] ?? []) out.add(`${action}\t${nodes[to] ?? ''}`)
    graph.set(text, out)
  }
  return graph
}

export interface GraphDifference {
  readonly onlyInLeft: readonly string[]
  readonly onlyInRight: readonly string[]
}

const edgesMissing = (from: TextGraph, to: TextGraph, shownMax: number): readonly string[] => {
  const missing: string[] = []
  for (const [text, out] of from) {
    if (missing.length >= shownMax) break
    const other = to.get(text)
    if (other === undefined) missing.push(`state\n${text}`)
    else
      for (const edge of out)
        if (!other.has(edge)) missing.push(`from\n${text}\nby ${edge.replace('\t', ' to\n')}`)
  }
  return missing.slice(0, shownMax)
}

/** For each graph, returns up to `shownMax` states and edges that the other lacks; both lists are empty when the graphs are equal. */
export const graphDifference = (left: TextGraph, right: TextGraph, shownMax = 5): GraphDifference => ({
  onlyInLeft: edgesMissing(left, right, shownMax),
  onlyInRight: edgesMissing(right, left, shownMax),
})

/** The number of edges in a graph. */
export const edgeCountOf = (graph: TextGraph): number =>
  [...graph.values()].reduce((sum, out) => sum + out.size, 0)
