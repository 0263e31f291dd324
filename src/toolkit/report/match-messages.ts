/**
 * Finds the event that sent each received message.
 *
 * The sender's line records what was sent and to whom, but not the message's sequence number, which the messenger assigns later. The
 * receiver's line has the number. Within a session numbers only grow, so messages from one monitor to another arrive in the
 * order in which they were sent, except for lost ones; the contents show which ones arrived.
 */
import { expectDefined } from '#base/assert.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { indexesByRank, UNTRACED } from '#consensus/trace/ranks.ts'
import type { Machine } from './page-data.ts'

/** The position of a line: the monitor's index among the files, and the line's index in its file, both from 0. */
export interface LinePosition {
  readonly monitor: number
  readonly at: number
}

export interface Message {
  /** The line that sent the message; undefined if the sender's trace is missing or the message is forged. */
  readonly sent: LinePosition | undefined
  /** The line that received the message; undefined if the message was lost or was still in transit at the end of the trace. */
  readonly received: LinePosition | undefined
  /** Indexes of the sending and the receiving monitor; -1 for a monitor without a trace. */
  readonly from: number
  readonly to: number
  /** Set if the message is known to be still on its way at the end, as in a counterexample. */
  readonly isInTransit?: boolean
}

type Fields = TraceLine['args']
type PerNode = readonly (readonly TraceLine[])[]

/** What the lines of both the sender and the receiver record of a message. */
const SHARED_FIELDS = {
  election: ['epoch', 'quorum'],
  paxos: ['epoch', 'firstCommitted', 'lastCommitted', 'pn', 'uncommittedPn', 'values'],
} as const satisfies Record<Machine, readonly string[]>

/** A message as one line has it: that of its sender, or that of its receiver. */
export interface MessageEnd extends LinePosition, Pick<Message, 'from' | 'to'> {
  readonly line: TraceLine
  readonly kind: string
  readonly fields: Fields
  /** Equal for the messages of one state machine from one monitor to another. */
  readonly channel: string
  /** Equal for a message as it was sent and as it was received. */
  readonly key: string
}

/** The kind of message that an action handles, as it appears in the sender's line; null for other actions. */
const kindOf = ({ action, args }: TraceLine): string | null => {
  // The line of a refused message records the action that would have handled it.
  const name = action === 'LoseMessage' ? String(args['of']) : action
  const [, machine, kind = ''] = /^(Receive|Handle)(\w+)$/.exec(name) ?? []
  if (machine === undefined) return null
  return machine === 'Receive' ? kind.toLowerCase() : kind.replace(/\B[A-Z]/g, '_$&').toUpperCase()
}

const TERM_START_ACTIONS: ReadonlySet<string> = new Set(['LeaderInit', 'PeonInit'])

/** For lines without a monmap: a monitor's rank is taken from its last quorum or, if it had none, from the order of the files. */
const lastIndexesByRank = (perNode: PerNode): ReadonlyMap<number, number> => {
  const ranks = perNode.map(
    (lines) => lines.findLast(({ action }) => TERM_START_ACTIONS.has(action))?.args['rank'],
  )
  const indexes = new Map<number, number>()
  for (const [monitor, rank] of ranks.entries()) if (typeof rank === 'number') indexes.set(rank, monitor)
  for (const [monitor, rank] of ranks.entries())
    if (rank === undefined && !indexes.has(monitor)) indexes.set(monitor, monitor)
  return indexes
}

/** Returns a function that finds the monitor of a rank, by the last monmap that the trace has up to a line. */
const rankResolver = (perNode: PerNode): ((position: LinePosition, rank: unknown) => number) => {
  const lastIndexes = lastIndexesByRank(perNode)
  const indexOf = new Map(perNode.map((lines, monitor) => [lines[0]?.node ?? '', monitor]))
  const indexesAt = perNode.map((lines) => {
    let indexes: readonly number[] | undefined
    return lines.map((line) => (indexes = line.monmap === undefined ? indexes : indexesByRank(line, indexOf)))
  })
  return ({ monitor, at }, rank) => {
    const indexes = indexesAt[monitor]?.[at]
    return (indexes === undefined ? lastIndexes.get(Number(rank)) : indexes[Number(rank)]) ?? UNTRACED
  }
}

/** The messages that the lines send, and those that they receive, each by monitor and in the order of its lines. */
export const messageEnds = (
  perNode: PerNode,
): Readonly<Record<'sent' | 'received', readonly MessageEnd[]>> => {
  const indexOfRank = rankResolver(perNode)
  const ends: Record<'sent' | 'received', MessageEnd[]> = { sent: [], received: [] }
  for (const [monitor, lines] of perNode.entries())
    for (const [at, line] of lines.entries()) {
      const endOf = (kind: string, all: Fields, from: number, to: number): MessageEnd => {
        const fields = Object.fromEntries(SHARED_FIELDS[line.machine].map((name) => [name, all[name]]))
        const [channel, key] = [`${line.machine} ${from} ${to}`, `${kind} ${JSON.stringify(fields)}`]
        return { monitor, at, from, to, line, kind, fields, channel, key }
      }
      for (const item of line.out)
        if (item['to'] !== undefined)
          ends.sent.push(endOf(String(item['kind']), item, monitor, indexOfRank({ monitor, at }, item['to'])))
      const kind = kindOf(line)
      if (kind !== null)
        ends.received.push(endOf(kind, line.args, indexOfRank({ monitor, at }, line.args['from']), monitor))
    }
  return ends
}

/** Identical messages from one monitor to another, oldest first. */
interface EqualMessages {
  readonly indexes: number[]
  next: number
}

/** The messages of one state machine that one monitor has sent to another. */
class Direction {
  private readonly byContent = new Map<string, EqualMessages>()
  /** The index, among all sent messages, of the last message that arrived. */
  private last = -1

  send(key: string, number: number): void {
    const equalMessages = this.byContent.get(key)
    if (equalMessages === undefined) this.byContent.set(key, { indexes: [number], next: 0 })
    else equalMessages.indexes.push(number)
  }

  /** The index of the message that arrives, or undefined when no equal message is in transit. */
  receive(key: string): number | undefined {
    const equalMessages = this.byContent.get(key)
    if (equalMessages === undefined) return undefined
    while ((equalMessages.indexes[equalMessages.next] ?? Infinity) <= this.last) equalMessages.next++
    const number = equalMessages.indexes[equalMessages.next]
    if (number === undefined) return undefined
    this.last = number
    return number
  }
}

/**
 * Pairs each received message with the line that sent it. Returns all messages, grouped by sender; messages without a known sender come
 * last.
 */
export const matchMessages = (perNode: PerNode): readonly Message[] => {
  const ends = messageEnds(perNode)
  const messages: Message[] = []
  const directions = new Map<string, Direction>()
  for (const { monitor, at, from, to, channel, key } of ends.sent) {
    directions.getOrInsertComputed(channel, () => new Direction()).send(key, messages.length)
    messages.push({ sent: { monitor, at }, received: undefined, from, to })
  }
  const seen = new Set<string>()
  for (const { monitor, at, from, to, line, kind, channel, key } of ends.received) {
    const received = { monitor, at }
    // A process counts its lines and its connections anew. Two messages of different kinds may share a frame.
    const id = JSON.stringify([monitor, at - line.n, kind, line.received])
    // A second message with the same sequence number is a duplicate, and matches no further send.
    const number = seen.has(id) ? undefined : directions.get(channel)?.receive(key)
    // Connections without sequence numbers report 0.
    if ((line.received?.seq ?? '0') !== '0') seen.add(id)
    if (number === undefined) messages.push({ sent: undefined, received, from, to })
    else messages[number] = { ...expectDefined(messages[number], 'a message that was sent'), received }
  }
  return messages
}
