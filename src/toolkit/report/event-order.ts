/**
 * Merges the trace lines of several monitors into a single order.
 *
 * Lines have no timestamps, and clocks of different machines would not agree. So the monitors take turns, and a line waits for the line
 * that sent its message. Any time may have passed before the start of a process or a checkpoint, so such a line comes as late as it can:
 * when no other monitor can go on, or when one has committed a later version than the checkpoint has.
 */
import { expectDefined } from '#base/assert.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Message, LinePosition } from './match-messages.ts'

/** The lines of one monitor, and the first of them that is not in the order yet. */
class Cursor {
  readonly monitor: number
  /** For each line that received a message, the line that sent it. */
  readonly senders = new Map<number, LinePosition>()
  at = 0
  private readonly lines: readonly TraceLine[]

  constructor(lines: readonly TraceLine[], monitor: number) {
    this.lines = lines
    this.monitor = monitor
  }

  get line(): TraceLine {
    return expectDefined(this.lines[this.at], 'a line')
  }

  get hasEnded(): boolean {
    return this.at === this.lines.length
  }

  /** The last version that the monitor has committed before this line. */
  get version(): number {
    let { at } = this
    while (this.lines[at]?.machine === 'election') at++
    return Number(this.lines[at]?.before['lastCommitted'] ?? 0)
  }

  /** Whether the line can wait, if the lines so far have committed `newest`. */
  isEarly(newest: number): boolean {
    const { n, machine, action } = this.line
    if (action === 'Restart' && n === 0) return true
    return (this.at === 0 || (machine === 'election' && action === 'Checkpoint')) && this.version >= newest
  }
}

/** Returns all lines, ordered so that each monitor's lines keep their order and each message is received after it was sent. */
export const orderEvents = (
  perNode: readonly (readonly TraceLine[])[],
  messages: readonly Message[],
): readonly LinePosition[] => {
  const cursors = perNode.map((lines, monitor) => new Cursor(lines, monitor))
  for (const { sent, received } of messages)
    if (sent !== undefined && received !== undefined)
      cursors[received.monitor]?.senders.set(received.at, sent)
  const awaitedBy = ({ senders, at }: Cursor): Cursor | undefined => {
    const sent = senders.get(at)
    const sender = sent && cursors[sent.monitor]
    return sent !== undefined && sender !== undefined && sender.at <= sent.at ? sender : undefined
  }
  const order: LinePosition[] = []
  let newest = 0
  const nextOf = (open: readonly Cursor[]): readonly Cursor[] => {
    const free = open.filter((cursor) => awaitedBy(cursor) === undefined)
    const due = free.filter((cursor) => !cursor.isEarly(newest))
    if (due.length > 0) return due
    const awaited = free.filter((cursor) => open.some((other) => awaitedBy(other) === cursor))
    // All monitors wait for each other only if their lines contradict each other, as in a damaged trace.
    const choices = [awaited, free].find(({ length }) => length > 0) ?? open
    return choices.toSorted((a, b) => a.version - b.version).slice(0, 1)
  }
  for (;;) {
    const next = nextOf(cursors.filter(({ hasEnded }) => !hasEnded))
    if (next.length === 0) return order
    for (const cursor of next) {
      newest = Math.max(newest, Number(cursor.line.after['lastCommitted'] ?? 0))
      order.push({ monitor: cursor.monitor, at: cursor.at++ })
    }
  }
}
