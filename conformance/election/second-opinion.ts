/**
 * Cross-checks the steps of an election trace against TLC's state graph.
 *
 * The trace checker uses the production handlers; this check uses only TLC's graph. If a step begins in a state of the graph (after
 * its epochs are lowered, see rebase.ts), it must be an edge of the graph. Steps beyond the graph's bounds are counted but not checked.
 */
import { baseOf, shift } from './rebase.ts'
import type { ElectionWorld, WorldBounds } from './world.ts'
import { worldText } from './text.ts'
import type { TextGraph } from '../graph/graph.ts'

export interface Opinion {
  /** The number of steps that are edges of the graph. */
  readonly agreedCount: number
  /** The number of distinct edges among those steps. */
  readonly edgeCount: number
  /** The number of steps that begin or end in a state outside the bounds. */
  readonly beyondCount: number
  /** Descriptions of the steps that begin in a state of the graph but are not edges of it. */
  readonly denied: readonly string[]
}

/** Returns a checker that takes one step at a time and accumulates the result. */
export const secondOpinion = (graph: TextGraph, bounds: WorldBounds) => {
  let agreedCount = 0
  let beyondCount = 0
  const edges = new Set<string>()
  const denied: string[] = []

  /** The graph's node for this world with the lowest fault count, or null when the world is outside the bounds. */
  const locate = (world: ElectionWorld): ElectionWorld | null => {
    const rebased = shift(world, baseOf(world))
    for (let troubles = 0; troubles <= bounds.maxTroubles; troubles++) {
      const node = { ...rebased, troubles }
      if (graph.has(worldText(node))) return node
    }
    return null
  }

  return {
    step: (before: ElectionWorld, action: string, after: ElectionWorld): void => {
      const from = locate(before)
      const base = baseOf(before)
      const to: ElectionWorld = {
        ...shift(after, base),
        troubles: (from?.troubles ?? 0) + after.troubles - before.troubles,
      }
      const isWithin =
        to.troubles <= bounds.maxTroubles &&
        to.mon.every((state) => Number(state.epoch) <= bounds.maxEpoch) &&
        to.outbox.every((box) => box.filter(({ kind }) => kind === 'write').length <= bounds.maxWrites) &&
        to.net.every((queues) => queues.every((queue) => queue.length <= bounds.maxQueue))
      if (from === null || !isWithin) {
        beyondCount++
        return
      }
      const edge = `${action}\t${worldText(to)}`
      if (graph.get(worldText(from))?.has(edge) === true) {
        agreedCount++
        edges.add(`${worldText(from)}\t${edge}`)
      } else denied.push(`from\n${worldText(from)}\nby ${edge.replace('\t', ' to\n')}`)
    },
    opinion: (): Opinion => ({ agreedCount, edgeCount: edges.size, beyondCount, denied }),
  }
}
