/**
 * Finds the other end of a message that was received, but not sent like that. A checker sees only that the message is missing. This
 * adds the field and both values to its refusal, and has no say in which line is refused.
 */
import type { TraceLine } from '#consensus/trace/line.ts'
import { type MessageEnd, messageEnds } from '#toolkit/report/match-messages.ts'
import { type Entry, isGap, isStep } from './entry.ts'

export type OriginOf = (entry: Entry) => string | undefined

export interface Contradiction {
  /** The line that sends the message, and the line that receives it with another value in `field`. */
  readonly lines: readonly [sent: TraceLine, received: TraceLine]
  readonly kind: string
  readonly field: string
  readonly values: readonly [sent: string, received: string]
}

/** The indexes of the steps before which some may be missing. A monitor's first process reads the epoch 0. */
const gapsIn = (entries: readonly Entry[]): readonly number[] => {
  const gaps = entries.find(isStep)?.args['persistedEpoch'] === 0 ? [] : [0]
  let count = 0
  for (const entry of entries)
    if (isStep(entry)) count++
    else if (isGap(entry) && entry.ofEffects !== true) gaps.push(count)
  return gaps
}

const valueOf = ({ fields }: MessageEnd, field: string): string => JSON.stringify(fields[field] ?? null)

/** The messages of one state machine from one monitor to another, which keep their order. */
class Channel {
  private readonly sent: readonly MessageEnd[]
  private readonly received: readonly MessageEnd[]
  private readonly sentByKey: ReadonlyMap<string, readonly MessageEnd[]>
  private readonly receivedByKey: ReadonlyMap<string, readonly MessageEnd[]>

  constructor(sent: readonly MessageEnd[], received: readonly MessageEnd[]) {
    this.sent = sent
    this.received = received
    this.sentByKey = Map.groupBy(sent, ({ key }) => key)
    this.receivedByKey = Map.groupBy(received, ({ key }) => key)
  }

  /** All receipts of such a message, if there are more than were sent: any of them may be the wrong one. */
  unexplained(receipt: MessageEnd): readonly MessageEnd[] {
    return this.lostCount(receipt) < 0 ? (this.receivedByKey.get(receipt.key) ?? []) : []
  }

  /** The messages that never arrive, and were sent between the neighbours of `receipt`. None if the sender's trace has a gap there. */
  lostNear(receipt: MessageEnd, gaps: readonly number[]): readonly MessageEnd[] {
    const at = this.received.indexOf(receipt)
    const isExplained = (other: MessageEnd): boolean => this.lostCount(other) >= 0
    const sendsOf = (other: MessageEnd | undefined): readonly MessageEnd[] =>
      (other && this.sentByKey.get(other.key)) ?? []
    const from = sendsOf(this.received.slice(0, at).findLast(isExplained)).at(0)?.at ?? -1
    const to = sendsOf(this.received.slice(at + 1).find(isExplained)).at(-1)?.at ?? Infinity
    if (gaps.some((gap) => gap > from && gap <= to)) return []
    const lost = this.sent.filter((send) => send.at >= from && send.at <= to && this.lostCount(send) > 0)
    return [...Map.groupBy(lost, ({ key }) => key).values()].flatMap(([first]) => first ?? [])
  }

  private lostCount({ key }: MessageEnd): number {
    return (this.sentByKey.get(key)?.length ?? 0) - (this.receivedByKey.get(key)?.length ?? 0)
  }
}

/** Returns a function that finds the contradictions of a line's message. `perNode` has the entries of each monitor, in their order. */
export const contradictionFinder = (
  perNode: readonly (readonly Entry[])[],
): ((line: Entry) => readonly Contradiction[]) => {
  const gaps = perNode.map(gapsIn)
  const { sent, received } = messageEnds(perNode.map((entries) => entries.filter(isStep)))
  const sentByChannel = Map.groupBy(sent, ({ channel }) => channel)
  const receipts = new Map<Entry, readonly [MessageEnd, Channel]>()
  for (const [name, ends] of Map.groupBy(received, ({ channel }) => channel)) {
    const channel = new Channel(sentByChannel.get(name) ?? [], ends)
    for (const end of ends) receipts.set(end.line, [end, channel])
  }
  return (line) => {
    const [own, channel] = receipts.get(line) ?? []
    if (own === undefined || channel === undefined) return []
    return channel.unexplained(own).flatMap((receipt) =>
      channel.lostNear(receipt, gaps[receipt.from] ?? []).flatMap((send): readonly Contradiction[] => {
        const { kind, fields } = send
        const [field, ...more] = Object.keys(fields).filter(
          (name) => valueOf(send, name) !== valueOf(receipt, name),
        )
        if (kind !== receipt.kind || field === undefined || more.length > 0) return []
        const values = [valueOf(send, field), valueOf(receipt, field)] as const
        return [{ lines: [send.line, receipt.line], kind, field, values }]
      }),
    )
  }
}

export const contradictionText = (
  { lines, kind, field, values }: Contradiction,
  originOf: OriginOf,
): string => {
  const [sender, receiver] = lines.map((line) => originOf(line) ?? `mon.${line.node}`)
  return `${sender} sends ${kind.toUpperCase()} with ${field} = ${values[0]}, but ${receiver} receives it with ${values[1]}`
}
