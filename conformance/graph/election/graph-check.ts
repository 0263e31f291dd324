/**
 * Cross-checks the steps of an election trace against TLC's state graph.
 *
 * The trace checker uses the production handlers; this check uses only TLC's graph. If a step begins in a state of the graph (after
 * its epochs are lowered, see rebase.ts), it must be an edge of the graph. Steps beyond the graph's bounds are counted but not checked.
 */
import type { TextGraph } from '../graph.ts'
import { epochBaseOf, lowerEpochs } from './rebase.ts'
import { worldText } from './text.ts'
import type { ElectionWorld, WorldBounds } from './world.ts'

export interface GraphCheckResult {
  /** The number of steps that are edges of the graph. */
  readonly matchedCount: number
  /** The number of distinct edges among those steps. */
  readonly edgeCount: number
  /** The number of steps that begin or end in a state outside the bounds. */
  readonly outOfBoundsCount: number
  /** Descriptions of the steps that begin in a state of the graph but are not edges of it. */
  readonly missingEdges: readonly string[]
}

/** Returns a checker that takes one step at a time and accumulates the result. */
export const graphChecker = (graph: TextGraph, bounds: WorldBounds) => {
  let matchedCount = 0
  let outOfBoundsCount = 0
  const edges = new Set<string>()
  const missingEdges: string[] = []

  /** Finds the graph's node that matches this cluster state and has the lowest fault count; null when the state is outside the bounds. */
  const locate = (world: ElectionWorld): ElectionWorld | null => {
    const rebased = lowerEpochs(world, epochBaseOf(world))
    for (let faults = 0; faults <= bounds.maxFaults; faults++) {
      const node = { ...rebased, faults }
      if (graph.has(worldText(node))) return node
    }
    return null
  }

  return {
    step: (before: ElectionWorld, action: string, after: ElectionWorld): void => {
      const from = locate(before)
      const base = epochBaseOf(before)
      const to: ElectionWorld = {
        ...lowerEpochs(after, base),
        faults: (from?.faults ?? 0) + after.faults - before.faults,
      }
      const isWithin =
        to.faults <= bounds.maxFaults &&
        to.mon.every((state) => Number(state.epoch) <= bounds.maxEpoch) &&
        to.outbox.every((box) => box.filter(({ kind }) => kind === 'write').length <= bounds.maxWrites) &&
        to.net.every((queues) => queues.every((queue) => queue.length <= bounds.maxQueue))
      if (from === null || !isWithin) {
        outOfBoundsCount++
        return
      }
      const edge = `${action}\t${worldText(to)}`
      if (graph.get(worldText(from))?.has(edge) === true) {
        matchedCount++
        edges.add(`${worldText(from)}\t${edge}`)
      } else missingEdges.push(`from\n${worldText(from)}\nby ${edge.replace('\t', ' to\n')}`)
    },
    result: (): GraphCheckResult => ({ matchedCount, edgeCount: edges.size, outOfBoundsCount, missingEdges }),
  }
}
