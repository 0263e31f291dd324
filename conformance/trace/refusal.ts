/** Says which lines a checker has refused, and why. Several lines are equals: the checker cannot tell which of them is wrong. */
import { contradictionFinder, contradictionText, type OriginOf } from './contradiction.ts'
import type { Entry } from './entry.ts'

export interface Refusal {
  readonly at: Entry
  readonly reason: string
}

type PerNode = readonly (readonly Entry[])[]

/** Whether an adapter has stopped at a line only because it has not seen its cause. Such a line may be waiting for the wrong one. */
export const lacksCause = ({ reason }: { readonly reason: string }): boolean =>
  /^no (such message|message of epoch|other monitor has)/.test(reason)

/** The refusal of `line`, for which TLC has given the reason `text`. */
export const refusalByTlc = (line: Entry, text: string, perNode: PerNode, originOf: OriginOf): Refusal => {
  const numbers = 'numbers' in line ? ` ${JSON.stringify(line.numbers)}` : ''
  const hints = contradictionFinder(perNode)(line).map((one) => contradictionText(one, originOf))
  const reason = `${originOf(line) ?? 'a gap'}: mon.${line.node}, ${line.action}${numbers}: ${text}`
  return { at: line, reason: [reason, ...hints].join('\n') }
}

/**
 * `stops` are the next lines of the monitors at which a replay through the handlers has ended. Those that the handlers contradict are
 * refused. If all lack their cause, then both ends of each message that was not sent like that are; without one, all stops.
 */
export const refusalsByHandlers = (
  stops: readonly Refusal[],
  perNode: PerNode,
  originOf: OriginOf,
): readonly Refusal[] => {
  const find = contradictionFinder(perNode)
  const refused = stops.filter((stop) => !lacksCause(stop))
  const contradictions = (refused.length > 0 ? refused : stops).flatMap(({ at }) => find(at))
  const ends = stops.flatMap(({ at }) => find(at).flatMap(({ lines }) => [at, ...lines.toReversed()]))
  const lines =
    [refused.map(({ at }) => at), ends].find(({ length }) => length > 0) ?? stops.map(({ at }) => at)
  const hints = new Set(contradictions.map((one) => contradictionText(one, originOf)))
  return [...new Set(lines)].map((at) => {
    const reason = stops.find((stop) => stop.at === at)?.reason
    const head = `${originOf(at) ?? 'a line'}: mon.${at.node}, ${at.action}`
    return { at, reason: [reason === undefined ? head : `${head}: ${reason}`, ...hints].join('\n') }
  })
}
