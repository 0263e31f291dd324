/**
 * Merges the trace lines of several monitors into a single order.
 *
 * Lines have no timestamps, and clocks of different machines would not agree. So each line gets a Lamport timestamp: later
 * than its monitor's last line, and later than the line that sent the message it received. A restarted monitor would
 * continue at the time of its crash, so its first lines are moved to shortly before the others receive its first message.
 */
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Message, LinePosition } from './match-messages.ts'

type PerNode = readonly (readonly TraceLine[])[]

/** Logical times, by monitor and line. */
type Times = readonly Int32Array[]

const logicalTimeAt = (times: Times, place: LinePosition): number => times[place.monitor]?.[place.at] ?? 0

/** For each line that received a message, the line that sent it. */
const sendersOf = (
  perNode: PerNode,
  messages: readonly Message[],
): readonly (LinePosition | undefined)[][] => {
  const senders = perNode.map((lines) => lines.map((): LinePosition | undefined => undefined))
  for (const { sent, received } of messages) {
    const senderByLine = received === undefined ? undefined : senders[received.monitor]
    if (senderByLine !== undefined && received !== undefined) senderByLine[received.at] = sent
  }
  return senders
}

const lamportTimes = (perNode: PerNode, senders: readonly (LinePosition | undefined)[][]): Times => {
  const times = perNode.map((lines) => new Int32Array(lines.length))
  const next = perNode.map(() => 0)
  const isReady = (sender: LinePosition | undefined): boolean =>
    sender === undefined || (next[sender.monitor] ?? 0) > sender.at
  /** Assigns times to a monitor's lines until a line depends on a sender that has no time yet; returns the number assigned. */
  const advance = (monitor: number, isForced: boolean): number => {
    const timeByLine = times[monitor] ?? new Int32Array()
    const first = next[monitor] ?? 0
    let line = first
    for (; line < timeByLine.length; line++) {
      const sender = senders[monitor]?.[line]
      if (!isReady(sender) && !(isForced && line === first)) break
      const sentTime = sender !== undefined && isReady(sender) ? logicalTimeAt(times, sender) : 0
      timeByLine[line] = Math.max(timeByLine[line - 1] ?? 0, sentTime) + 1
      next[monitor] = line + 1
    }
    return line - first
  }
  const areAllAssigned = (): boolean =>
    times.every((timeByLine, monitor) => next[monitor] === timeByLine.length)
  while (!areAllAssigned()) {
    const assignedCount = times.reduce((sum, _, monitor) => sum + advance(monitor, false), 0)
    // Breaks a dependency cycle, which occurs only if lines contradict each other, as in a damaged trace.
    if (assignedCount === 0) times.some((_, monitor) => advance(monitor, true) > 0)
  }
  return times
}

/** Moves the first lines of each process, up to the first message that it receives, as late as the other monitors' lines allow. */
const delayStarts = (
  perNode: PerNode,
  senders: readonly (LinePosition | undefined)[][],
  messages: readonly Message[],
  times: Times,
): void => {
  const end = Math.max(0, ...times.map((timeByLine) => timeByLine.at(-1) ?? 0))
  /** For each line, the earliest logical time at which a message that it sent is received. */
  const firstReceived = times.map((timeByLine) => new Int32Array(timeByLine.length).fill(end + 1))
  for (const { sent, received } of messages) {
    const firstReceivedByLine = sent === undefined ? undefined : firstReceived[sent.monitor]
    if (firstReceivedByLine !== undefined && sent !== undefined && received !== undefined)
      firstReceivedByLine[sent.at] = Math.min(
        firstReceivedByLine[sent.at] ?? 0,
        logicalTimeAt(times, received),
      )
  }
  for (const [monitor, lines] of perNode.entries()) {
    const timeByLine = times[monitor] ?? new Int32Array()
    for (const [start, { n }] of lines.entries()) {
      if (n !== 0) continue
      let until = start
      while (
        until < lines.length &&
        senders[monitor]?.[until] === undefined &&
        (until === start || lines[until]?.n !== 0)
      )
        until++
      let delay = (timeByLine[until] ?? end + 1) - 1 - (timeByLine[until - 1] ?? 0)
      for (let line = start; line < until; line++)
        delay = Math.min(delay, (firstReceived[monitor]?.[line] ?? 0) - 1 - (timeByLine[line] ?? 0))
      for (let line = start; line < until; line++)
        timeByLine[line] = (timeByLine[line] ?? 0) + Math.max(0, delay)
    }
  }
}

/** Returns all lines, ordered so that each monitor's lines keep their order and each message is received after it was sent. */
export const orderEvents = (perNode: PerNode, messages: readonly Message[]): readonly LinePosition[] => {
  const senders = sendersOf(perNode, messages)
  const times = lamportTimes(perNode, senders)
  delayStarts(perNode, senders, messages, times)
  return perNode
    .flatMap((lines, monitor) => lines.map((_, line): LinePosition => ({ monitor, at: line })))
    .sort((a, b) => logicalTimeAt(times, a) - logicalTimeAt(times, b) || a.monitor - b.monitor)
}
