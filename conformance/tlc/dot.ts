/**
 * Reads a state graph dumped by `-dump dot,actionlabels`, line by line: a dump takes 2 KB per state, so it is never held in
 * memory as a whole. An edge label looks like `Inc` or, in newer TLC releases, `Inc(1)`. The dump may contain duplicate edges.
 */
import { createReadStream } from 'node:fs'
import { createInterface } from 'node:readline'
import { invariant, expectDefined } from '#base/assert.ts'
import { parseState, type TlaState } from './tla-value.ts'

/** A directed graph whose nodes are numbered from 0 in the order in which TLC found them. */
export interface StateGraph<Node> {
  readonly nodes: readonly Node[]
  readonly initial: readonly number[]
  /** The outgoing edges of each node, without duplicates. */
  readonly edges: readonly (readonly Edge[])[]
  readonly edgeCount: number
}

export interface Edge {
  readonly action: string
  readonly to: number
}

const EDGE_LINE = /^(-?\d+) -> (-?\d+) \[label="((?:[^"\\]|\\.)*)"/
const NODE_LINE = /^(-?\d+) \[label="((?:[^"\\]|\\.)*)"(,style = filled)?/

// Reverses the dump's escaping of quotes, backslashes and newlines in a state's text.
const unescape = (text: string): string =>
  text.replace(/\\(.)/g, (_, char: string) => (char === 'n' ? '\n' : char))

/** The action's name in an edge's label, without parameters. */
export const actionName = (label: string): string => /^\w+/.exec(label)?.[0] ?? label

/**
 * Loads a dumped graph; `project` converts each state to the value to keep, ideally a short string.
 *
 * Result: nodes[i] = project(state i); asserts that the dump contains a state for both ends of every edge.
 */
export const readStateGraph = async <Node>(
  path: string,
  project: (state: TlaState, at: number) => Node,
): Promise<StateGraph<Node>> => {
  const indexOf = new Map<string, number>()
  const nodes: Node[] = []
  const hasState: boolean[] = []
  const initial: number[] = []
  const edges: Map<string, Edge>[] = []
  const internNode = (id: string): number => {
    const existingIndex = indexOf.get(id)
    if (existingIndex !== undefined) return existingIndex
    const newIndex = indexOf.size
    indexOf.set(id, newIndex)
    edges.push(new Map())
    return newIndex
  }
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Infinity })) {
    const edge = EDGE_LINE.exec(line)
    if (edge !== null) {
      const from = internNode(edge[1] ?? '')
      const to = internNode(edge[2] ?? '')
      const action = actionName(unescape(edge[3] ?? ''))
      expectDefined(edges[from], 'edges of a node').set(`${action} ${to}`, { action, to })
      continue
    }
    const node = NODE_LINE.exec(line)
    if (node === null) continue
    const at = internNode(node[1] ?? '')
    if (node[3] !== undefined) initial.push(at)
    if (hasState[at] === true) continue
    hasState[at] = true
    nodes[at] = project(parseState(unescape(node[2] ?? '')), at)
  }
  for (let at = 0; at < edges.length; at++)
    invariant(hasState[at] === true, `node ${at} of ${path} has edges but no state`)
  const lists = edges.map((out) => [...out.values()])
  return { nodes, initial, edges: lists, edgeCount: lists.reduce((sum, out) => sum + out.length, 0) }
}
