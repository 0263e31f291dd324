/**
 * Parses the lines about elections and Paxos in the log of a Ceph monitor.
 *
 * Source: ceph src/log/Log.cc Log::_flush; `_prefix` in src/mon/Monitor.cc, Elector.cc, ElectionLogic.cc and Paxos.cc;
 *         src/msg/DispatchQueue.cc pre_dispatch; src/msg/async/AsyncConnection.cc send_message; `print` of MMonPaxos and
 *         MMonElection. Compared with logs of 16.2, 18.2 and 20.2.
 */
import * as E from 'fp-ts/lib/Either.js'

/** The position of a line in a file. Line numbers start at 1. */
export interface LinePosition {
  readonly file: string
  readonly line: number
}

export const positionText = ({ file, line }: LinePosition): string => `${file}:${line}`

/** A message between monitors, with the field names that traces use. */
interface LoggedMessage {
  readonly machine: 'election' | 'paxos'
  readonly fields: Readonly<Record<string, string | number>>
}

/** The monitor that has written a line, as the line's prefix identifies it. */
interface MonitorPrefix {
  readonly name: string
  /** -1 until the monitor has found itself in the monmap. */
  readonly rank: number
  /** `probing`, `leader`, …; `???` while the process starts. */
  readonly phase: string
}

type Body =
  /** `isSendToLine`: true for the `send_to-->` line, which precedes the `-->` line of some messages. */
  | {
      readonly _tag: 'Sent'
      readonly to: string
      readonly isSendToLine: boolean
      readonly message: LoggedMessage
    }
  | {
      readonly _tag: 'Received'
      readonly from: number
      readonly address: string
      readonly message: LoggedMessage | undefined
    }
  /** Any other line of the messenger. */
  | { readonly _tag: 'Messenger' }
  | ({ readonly _tag: 'Monitor'; readonly text: string } & MonitorPrefix)
  | { readonly _tag: 'Election'; readonly epoch: number; readonly text: string }
  | ({
      readonly _tag: 'Paxos'
      readonly state: string
      readonly first: string
      readonly last: string
      readonly text: string
    } & MonitorPrefix)

export type Entry = Body & {
  readonly place: LinePosition
  readonly time: string
  readonly thread: string
  readonly level: number
}

export type EntryOf<Tag extends Entry['_tag']> = Extract<Entry, { readonly _tag: Tag }>

// Matches a line's timestamp, thread and level, after any prefix that is added in containers. It does not match the recent events that
// Ceph dumps again after a crash, which are prefixed with a number and `>`.
const LINE_PREFIX = /^[^>]{0,200}?(\d{4}-\d\d-\d\dT[\d:.]+[+-]\d{4}) +([\da-f]+) +(-?\d+) /
const MONITOR_PREFIX = /^mon\.([^@ ]+)@(-?\d+)\(([a-z?]+)\)/
const PAXOS = /^\.paxos\(paxos ([a-z-]+) c (\d+)\.\.(\d+)\) +/
const ELECTOR = /^\.elector\((\d+)\) +/
const MONITOR = /^ e\d+ +/
const ELECTION_LOGIC = /^paxos\.-?\d+\)\.electionLogic\((\d+)\) +/
const SENT_PREFIX = /^-- \S+ (send_to--> mon|-->) (\S+) -- /
const RECEIVED_PREFIX = /^-- \S+ <== mon\.(\d+) (\S+) \d+ ==== /
const PAXOS_MESSAGE = /^paxos\(([a-z_]+) lc (\d+) fc (\d+) pn (\d+) opn (\d+)/
const ELECTION_MESSAGE = /^election\(\S+ (propose|ack|victory) rel \d+ e(\d+)\)/

/** Parses the message at the start of `text`; undefined unless it is an election or Paxos message. */
export const parseLoggedMessage = (text: string): LoggedMessage | undefined => {
  const paxos = PAXOS_MESSAGE.exec(text)
  if (paxos !== null) {
    const [, op = '', lastCommitted = '', firstCommitted = '', pn = '', uncommittedPn = ''] = paxos
    return {
      machine: 'paxos',
      fields: { kind: op.toUpperCase(), lastCommitted, firstCommitted, pn, uncommittedPn },
    }
  }
  const [, kind, epoch] = ELECTION_MESSAGE.exec(text) ?? []
  return kind === undefined ? undefined : { machine: 'election', fields: { kind, epoch: Number(epoch) } }
}

const parseMessengerBody = (text: string): Body => {
  const [received, from, address = ''] = RECEIVED_PREFIX.exec(text) ?? []
  if (received !== undefined)
    return {
      _tag: 'Received',
      from: Number(from),
      address,
      message: parseLoggedMessage(text.slice(received.length)),
    }
  const [sent, arrow, to = ''] = SENT_PREFIX.exec(text) ?? []
  const message = sent === undefined ? undefined : parseLoggedMessage(text.slice(sent.length))
  return message === undefined
    ? { _tag: 'Messenger' }
    : { _tag: 'Sent', to, isSendToLine: arrow !== '-->', message }
}

const parseMonitorBody = (text: string): Body | undefined => {
  const [head, name = '', rank, phase = ''] = MONITOR_PREFIX.exec(text) ?? []
  if (head === undefined) return undefined
  const rest = text.slice(head.length)
  const prefix = { name, rank: Number(rank), phase }
  const [paxos, state = '', first = '', last = ''] = PAXOS.exec(rest) ?? []
  if (paxos !== undefined)
    return { _tag: 'Paxos', ...prefix, state, first, last, text: rest.slice(paxos.length) }
  const [elector, epoch] = ELECTOR.exec(rest) ?? []
  if (elector !== undefined)
    return { _tag: 'Election', epoch: Number(epoch), text: rest.slice(elector.length) }
  const [monitor] = MONITOR.exec(rest) ?? []
  return monitor === undefined ? undefined : { _tag: 'Monitor', ...prefix, text: rest.slice(monitor.length) }
}

const parseBody = (text: string): Body | undefined => {
  if (text.startsWith('-- ')) return parseMessengerBody(text)
  const [logic, epoch] = ELECTION_LOGIC.exec(text) ?? []
  return logic === undefined
    ? parseMonitorBody(text)
    : { _tag: 'Election', epoch: Number(epoch), text: text.slice(logic.length) }
}

/** Parses one log line; undefined for a line from any other component of the monitor. */
const parseEntry = (text: string, place: LinePosition): Entry | undefined => {
  const [head, time = '', thread = '', level] = LINE_PREFIX.exec(text) ?? []
  const body = head === undefined ? undefined : parseBody(text.slice(head.length))
  return body && Object.assign(body, { place, time, thread, level: Number(level) })
}

const MONMAP_MEMBER = /(?:^| )\d+: \S+ mon\.\S+(?:$|;? crush_location)/

/** The text in a line of Docker's json-file driver or of `journalctl -o json`; undefined if the line contains no log text. */
const textOfJsonLine = (line: string): string | undefined => {
  const quoted = /"(?:log|MESSAGE)" ?: ?("(?:[^"\\]|\\.)*")/.exec(line)?.[1] ?? ''
  const text = E.tryCatch((): unknown => JSON.parse(quoted), String)
  return E.isRight(text) ? String(text.right).trimEnd() : undefined
}

/** Parses the lines of one file. Release 20 prints a monmap on many lines; they are converted to the one-line summary of other releases. */
export class EntryReader {
  /** The number of the first line in a JSON log that contains no log text. */
  firstUnreadableLine: number | undefined
  private isJson: boolean | undefined
  private readonly file: string
  private line = 0
  private monmap: { readonly entry: EntryOf<'Monitor'>; size: number } | undefined

  constructor(file: string) {
    this.file = file
  }

  /** Parses the next chunk of lines. */
  read(lines: readonly string[]): readonly Entry[] {
    const entries: Entry[] = []
    for (const line of lines) {
      const isWrapped = (this.isJson ??= line.startsWith('{"'))
      const text = isWrapped && line !== '' ? textOfJsonLine(line) : line
      if (text === undefined) {
        this.firstUnreadableLine ??= ++this.line
        break
      }
      const entry = parseEntry(text, { file: this.file, line: ++this.line })
      const { monmap } = this
      if (monmap !== undefined && MONMAP_MEMBER.test(text)) monmap.size++
      if (entry === undefined) continue
      if (monmap !== undefined && monmap.size > 0)
        entries.push({ ...monmap.entry, text: `monmap e0: ${monmap.size} mons at ` })
      this.monmap =
        entry._tag === 'Monitor' && entry.text.startsWith('monmap epoch ') ? { entry, size: 0 } : undefined
      entries.push(entry)
    }
    return entries
  }
}

/** Parses a log timestamp to microseconds since 1970; returns NaN when `text` is not a time. */
export const parseMicroseconds = (text: string): number =>
  Date.parse(text) * 1000 + Number(/\.\d{3}(\d{3})/.exec(text)?.[1] ?? 0)

const LEASE = /^(?:extend_lease now\+\S+ \(|handle_lease on \d+ now )([^\s)]+)/

/** The expiry time of the lease that the line grants or receives. All monitors log the same value for one lease. */
export const parseLeaseExpiry = ({ text }: EntryOf<'Paxos'>): number | undefined => {
  const end = LEASE.exec(text)?.[1]
  return end === undefined ? undefined : parseMicroseconds(end)
}

/** Whether this is the first Paxos line after the start of a process. */
export const isProcessStart = ({ phase, text }: EntryOf<'Paxos'>): boolean =>
  phase === '???' && text.startsWith('init last_pn')

/** Extracts each `IP:PORT` from an address or an address vector. */
export const parseEndpoints = (addresses: string): readonly string[] =>
  addresses.match(/(?:[\d.]{7,15}|\[[\da-f:.]{2,45}\]):\d{1,5}(?=\/)/g) ?? []
