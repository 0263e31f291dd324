/**
 * Lets the election's model follow changes of the monmap. The model keeps monitors and queues by the index of their trace, which is
 * constant; the handlers and the trace lines use ranks.
 */
import { expectDefined } from '#base/assert.ts'
import { rank, type Rank } from '#base/brand.ts'
import type { ElectionEffect } from '#consensus/election/effect.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { indexesByRank, UNTRACED } from '#consensus/trace/ranks.ts'
import type { ElectionStep } from './world.ts'

/** The place of a line's monitor in its monmap. */
export interface Ranks {
  /** The indexes of the monitor, and of the sender if the line receives a message. */
  readonly node: number
  readonly from: number
  readonly indexes: readonly number[]
  /** What the election knows of the monmap. A monitor that is not in it only probes, with rank 0. */
  readonly own: { readonly rank: Rank; readonly size: number }
}

export const ranksOf = (line: TraceLine, indexOf: ReadonlyMap<string, number>): Ranks => {
  const node = expectDefined(indexOf.get(line.node), `the trace of mon.${line.node}`)
  const indexes = indexesByRank(line, indexOf)
  const own = {
    rank: rank(Math.max(0, line.monmap?.ranks.indexOf(line.node) ?? node)),
    size: Math.max(1, indexes.length),
  }
  return { node, from: indexes[Number(line.args['from'])] ?? NaN, indexes, own }
}

/** Converts an event of the model to that of the handlers. */
export const rankedEvent = (event: ElectionEvent, { indexes, own }: Ranks): ElectionEvent =>
  'from' in event
    ? { ...event, from: rank(indexes.indexOf(event.from)) }
    : 'size' in event
      ? { ...event, ...own }
      : event

/** The handlers, with indexes in their events and effects. Messages to a monitor without a trace are dropped. */
export const indexedStep =
  (step: ElectionStep, ranks: Ranks): ElectionStep =>
  (state, event) => {
    const [next, effects] = step(state, rankedEvent(event, ranks))
    const indexed = (effect: ElectionEffect): readonly ElectionEffect[] => {
      if (!('to' in effect)) return [effect]
      const to = ranks.indexes[effect.to] ?? UNTRACED
      return to === UNTRACED ? [] : [{ ...effect, to: rank(to) }]
    }
    return [next, effects.flatMap(indexed)]
  }
