/**
 * Projects a state graph of the whole cluster onto single monitors. The result is a set of transitions `mode -action-> mode`.
 *
 * The statecharts are generated from these transitions (generate/chart.ts).
 */
import type { TextGraph } from './graph.ts'

const modeOf = (line: string): string => line.slice(0, line.indexOf(' '))

/** The in-memory part of a monitor's line in a state's text: mode, epochs except the one on disk, votes, quorum. */
const inMemoryPart = (line: string): string =>
  line.replace(/ \|.*$/, '').replace(/^(\w+ \d+\/\d+)\/\d+/, (_, inMemoryFields: string) => inMemoryFields)

/** Calls `visit` for every edge of a graph, with the action and the text lines of the two states. */
const forEachEdge = (
  graph: TextGraph,
  visit: (before: readonly string[], action: string, after: readonly string[]) => void,
): void => {
  for (const [text, edges] of graph) {
    const before = text.split('\n')
    for (const edge of edges) {
      const tab = edge.indexOf('\t')
      visit(before, edge.slice(0, tab), edge.slice(tab + 1).split('\n'))
    }
  }
}

/**
 * Returns the transitions in the election's state graph for `size` monitors, whose nodes have the texts of election/text.ts.
 *
 * An edge yields a transition if it changes a monitor's in-memory state. Edges that change only the store or the network yield none.
 */
export const electionModeTransitions = (graph: TextGraph, size: number): ReadonlySet<string> => {
  const transitions = new Set<string>()
  forEachEdge(graph, (before, action, after) => {
    for (let at = 0; at < size; at++) {
      const old = before[at] ?? ''
      const changed = after[at] ?? ''
      if (old !== changed && inMemoryPart(old) !== inMemoryPart(changed))
        transitions.add(`${modeOf(old)} -${action}-> ${modeOf(changed)}`)
    }
  })
  return transitions
}

/** Returns the changes of mode in the pre-vote's state graph, whose nodes have the texts of pre-vote/state.ts. */
export const preVoteModeTransitions = (graph: TextGraph, size: number): ReadonlySet<string> => {
  const transitions = new Set<string>()
  forEachEdge(graph, (before, action, after) => {
    for (let at = 0; at < size; at++) {
      const [from, to] = [modeOf(before[at] ?? ''), modeOf(after[at] ?? '')]
      if (from !== to) transitions.add(`${from} -${action}-> ${to}`)
    }
  })
  return transitions
}

const epochOf = (line: string): string | undefined => line.split(' ', 2)[1]

const QUEUE_LINE_PATTERN = /^\d+>(\d+): (.*)$/

/** The rank of the monitor that received a message along an edge; -1 when no monitor did. */
const receiverOf = (before: readonly string[], after: readonly string[]): number => {
  for (const line of before) {
    const [, to, items] = QUEUE_LINE_PATTERN.exec(line) ?? []
    if (to === undefined || items === undefined) continue
    const head = line.slice(0, line.length - items.length)
    const remainingItems = (after.find((other) => other.startsWith(head)) ?? head).slice(head.length)
    if (remainingItems !== items && !remainingItems.startsWith(`${items};`)) return Number(to)
  }
  return -1
}

/** Actions of the specifications that are not a single event of one monitor, or that leave the monitor's state unchanged. */
export const NON_EVENT_ACTIONS: ReadonlySet<string> = new Set([
  'Crash',
  'Lose',
  'LoseConnection',
  'Ignore',
  'Sync',
  'LeaseExpire',
])

/**
 * Returns the transitions in the state graph of Paxos for `size` monitors, whose nodes have the texts of paxos/text.ts.
 *
 * An `Elect` action yields a `Restart` and then a `LeaderInit` or `PeonInit` for each member of the new quorum. Any other step that leads
 * to mode `electing` yields two transitions: a self-loop for its action, and a `Restart` to `electing`.
 */
export const paxosModeTransitions = (graph: TextGraph, size: number): ReadonlySet<string> => {
  const transitions = new Set<string>()
  forEachEdge(graph, (before, action, after) => {
    if (NON_EVENT_ACTIONS.has(action)) return
    const receiver = action.startsWith('Handle') ? receiverOf(before, after) : -1
    for (let at = 0; at < size; at++) {
      const [old = '', changed = ''] = [before[at], after[at]]
      const hasChanged = old.slice(0, old.indexOf(' / ')) !== changed.slice(0, changed.indexOf(' / '))
      if (!hasChanged && at !== receiver) continue
      const [from, to] = [modeOf(old), modeOf(changed)]
      if (action === 'Elect') {
        // Monitors outside the quorum may lose their lease in an election, as the spec assumes, but they handle no event.
        if (epochOf(old) === epochOf(changed)) continue
        transitions.add(`${from} -Restart-> electing`)
        transitions.add(`electing -${to.startsWith('peon') ? 'PeonInit' : 'LeaderInit'}-> ${to}`)
      } else if (to === 'electing') {
        transitions.add(`${from} -${action}-> ${from}`)
        transitions.add(`${from} -Restart-> electing`)
      } else transitions.add(`${from} -${action}-> ${to}`)
    }
  })
  return transitions
}

export interface TransitionDifference {
  readonly onlyInChart: readonly string[]
  readonly onlyInGraph: readonly string[]
}

/** The transitions that only the statechart or only the graph has, in alphabetical order. */
export const transitionDifference = (
  chart: ReadonlySet<string>,
  graph: ReadonlySet<string>,
): TransitionDifference => ({
  onlyInChart: [...chart].filter((transition) => !graph.has(transition)).sort(),
  onlyInGraph: [...graph].filter((transition) => !chart.has(transition)).sort(),
})
