/**
 * Converts a real Paxos trace to the input of spec/TraceMonPaxos.tla: totally ordered lines, with renumbered epochs and values.
 *
 * Traces differ from the specification in two ways. First, each member of a quorum begins its term when it learns the election's
 * result, but in the specification all members begin at once. So the lines of a term are held back until the last LeaderInit or
 * PeonInit of that term. This is valid because no monitor's old term depends on a message of the new term. Second, numbers in traces
 * are unbounded, so epochs are renumbered 2, 4, 6, … in the order of the elections, and values in the order of their proposals.
 */
import { invariant, expectDefined } from '../../src/base/assert.ts'
import { TIMER_OF } from './event.ts'
import { trimsOf, type Trims } from './trims.ts'
import { valueNumber } from './value.ts'
import type { TraceLine } from '../../src/trace/line.ts'

/** The source text of a TLA+ value. */
type Tla = string

/** A line of TraceMonPaxos, and the corresponding lines of the trace. */
export interface PaxosLine {
  readonly text: Tla
  readonly of: readonly TraceLine[]
}

export interface PaxosLines {
  readonly lines: readonly PaxosLine[]
  /** The result of each election: `<<leader, quorum>>`. */
  readonly elections: readonly Tla[]
  /** The trace lines that the specification does not cover, each as monitor, line number and action. */
  readonly beyond: readonly string[]
}

type Fields = Readonly<Record<string, unknown>>

const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {}
const items = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? (value as readonly unknown[]) : []
const tlaSet = (value: unknown): Tla => `{${items(value).map(String).join(', ')}}`
const tlaTuple = (texts: readonly Tla[]): Tla => `<<${texts.join(', ')}>>`
const tlaRecord = (fields: Readonly<Record<string, Tla | number | boolean>>): Tla =>
  `[${Object.entries(fields)
    .map(([name, value]) => `${name} |-> ${typeof value === 'boolean' ? String(value).toUpperCase() : value}`)
    .join(', ')}]`
const tlaString = (text: unknown): Tla => JSON.stringify(text)

const NO_RANK = -1
/** The highest plain value number. Larger numbers encode a trim: see `TrimValue` in spec/MonPaxos.tla. */
export const VALUES_MAX = 9_999

const OP_OF: Readonly<Record<string, string>> = {
  HandleCollect: 'COLLECT',
  HandleLast: 'LAST',
  HandleBegin: 'BEGIN',
  HandleAccept: 'ACCEPT',
  HandleCommit: 'COMMIT',
  HandleLease: 'LEASE',
  HandleLeaseAck: 'LEASE_ACK',
}
const SAME_NAME_ACTIONS: ReadonlySet<string> = new Set([
  'BeginWritten',
  'CommitWritten',
  'RefreshDone',
  'LeaseRenewTimeout',
  'StoreReplaced',
  'StoreDropped',
])
const TERM_START_ACTIONS: ReadonlySet<string> = new Set(['LeaderInit', 'PeonInit'])

/** Converts trace lines, in the order in which the trace checker accepted them, to lines of the specification. */
class Converter {
  readonly lines: PaxosLine[] = []
  readonly elections: Tla[] = []
  readonly beyond: string[] = []
  private readonly rankOf: ReadonlyMap<string, number>
  private readonly epochs = new Map<unknown, number>([[0, 0]])
  private readonly values = new Map<unknown, number>()
  private readonly trims: Trims
  private readonly termStarts: readonly TraceLine[]
  private readonly started = new Set<number>()
  /** The term that each monitor has begun, according to the trace. */
  private readonly terms = new Map<number, unknown>()
  /** By epoch, the held-back lines of each term that some members have yet to begin. */
  private readonly pending = new Map<unknown, TraceLine[]>()

  constructor(rankOf: ReadonlyMap<string, number>, acceptedLines: readonly TraceLine[]) {
    this.rankOf = rankOf
    this.trims = trimsOf([acceptedLines])
    this.termStarts = acceptedLines.filter(({ action }) => TERM_START_ACTIONS.has(action))
  }

  private rank(line: TraceLine): number {
    return expectDefined(this.rankOf.get(line.node), `the rank of mon.${line.node}`)
  }

  take(line: TraceLine): void {
    const node = this.rank(line)
    if (line.machine === 'election' && line.action !== 'Restart') return
    if (TERM_START_ACTIONS.has(line.action)) {
      const { epoch } = line.args
      this.terms.set(node, epoch)
      const held = [...(this.pending.get(epoch) ?? []), line]
      this.pending.set(epoch, held)
      if (line === this.termStarts.findLast(({ args }) => args['epoch'] === epoch)) this.elect(epoch, held)
      return
    }
    const held = this.pending.get(this.terms.get(node))
    if (held === undefined) this.emit(line)
    else held.push(line)
  }

  end(): PaxosLines {
    return { lines: this.lines, elections: this.elections, beyond: this.beyond }
  }

  private elect(epoch: unknown, held: readonly TraceLine[]): void {
    this.pending.delete(epoch)
    this.epochs.set(epoch, 2 * (this.elections.length + 1))
    const termStarts = held.filter(({ action }) => TERM_START_ACTIONS.has(action))
    const [{ args } = expectDefined(termStarts[0], 'a member that begins')] = termStarts
    const leader = Number(args['leader'])
    this.elections.push(tlaTuple([String(leader), tlaSet(args['quorum'])]))
    const after = [...this.rankOf.values()].map((rank) => {
      const termStart = termStarts.find((line) => this.rank(line) === rank)
      return termStart === undefined ? '[mode |-> "elsewhere"]' : this.state(termStart.after)
    })
    const text = tlaRecord({
      action: tlaString('Elect'),
      node: leader,
      quorum: tlaSet(args['quorum']),
      present: tlaSet(termStarts.map((line) => this.rank(line))),
      after: tlaTuple(after),
    })
    this.lines.push({ text, of: termStarts })
    for (const line of held) if (!TERM_START_ACTIONS.has(line.action)) this.emit(line)
  }

  private emit(line: TraceLine): void {
    const node = this.rank(line)
    const fields = this.specFields(line, node)
    if (fields !== null) this.lines.push({ text: tlaRecord({ node, ...fields }), of: [line] })
  }

  /** The fields of a line, or null when the specification has no such step. */
  private specFields(line: TraceLine, node: number): Readonly<Record<string, Tla | number>> | null {
    const { action, args } = line
    if (line.machine === 'election') {
      const isFirst = !this.started.has(node)
      this.started.add(node)
      return isFirst ? null : { action: tlaString('Crash') }
    }
    if (action === 'Propose') return { action: tlaString(action), ...this.proposal(line) }
    const after = this.state(line.after)
    const op = OP_OF[action]
    if (op !== undefined)
      return {
        action: tlaString('Receive'),
        from: Number(args['from']),
        message: this.message(op, args),
        after,
      }
    if (action === 'Restart' || action === 'Shutdown') return { action: tlaString('Leave'), after }
    if (SAME_NAME_ACTIONS.has(action)) return { action: tlaString(action), after }
    if (action in TIMER_OF) return { action: tlaString('Timeout'), timer: tlaString(TIMER_OF[action]), after }
    this.beyond.push(`${line.node}#${line.n} ${action}`)
    return null
  }

  private proposal({ after }: TraceLine): Readonly<Record<string, Tla | number>> {
    const name = fieldsOf(after['accepted'])['value']
    const first = Number(this.trims.get(String(name))?.end ?? 0n)
    if (!this.values.has(name)) this.values.set(name, valueNumber(this.values.size + 1, first))
    return { after: this.state(after) }
  }

  private value(name: unknown): number {
    return expectDefined(this.values.get(name), `the proposal of value ${String(name)}`)
  }

  private message(op: string, args: Fields): Tla {
    const values = items(args['values']).map(items)
    return tlaRecord({
      kind: tlaString('message'),
      op: tlaString(op),
      epoch: expectDefined(this.epochs.get(args['epoch']), 'the epoch of a message'),
      to: NO_RANK,
      first: Number(args['firstCommitted']),
      last: Number(args['lastCommitted']),
      pn: Number(args['pn']),
      uncommittedPn: Number(args['uncommittedPn']),
      start: Number(values[0]?.[0] ?? 0),
      values: tlaTuple(values.map(([, name]) => String(this.value(name)))),
    })
  }

  private state(after: Fields): Tla {
    const accepted = fieldsOf(after['accepted'])
    const uncommitted = fieldsOf(after['uncommitted'])
    const valueNumberOf = (holder: Fields): number => ('value' in holder ? this.value(holder['value']) : 0)
    const peers = new Map(items(after['peers']).map((peer) => [items(peer)[0], items(peer)[1]]))
    return tlaRecord({
      mode: tlaString(after['mode']),
      epoch: expectDefined(this.epochs.get(after['epoch']), 'the epoch of a term'),
      leader: after['leader'] === null ? NO_RANK : Number(after['leader']),
      quorum: tlaSet(after['quorum']),
      first: Number(after['firstCommitted']),
      last: Number(after['lastCommitted']),
      lastPn: Number(after['lastPn']),
      acceptedPn: Number(after['acceptedPn']),
      accepted: tlaRecord({ pn: Number(accepted['pn'] ?? 0), value: valueNumberOf(accepted) }),
      lasts: tlaSet(after['lasts']),
      peers: tlaTuple([...this.rankOf.values()].map((rank) => String(Number(peers.get(rank) ?? NO_RANK)))),
      uncommitted: tlaRecord({
        version: Number(uncommitted['version'] ?? 0),
        pn: Number(uncommitted['pn'] ?? 0),
        value: valueNumberOf(uncommitted),
      }),
      acceptedBy: tlaSet(after['acceptedBy']),
      leaseAckedBy: tlaSet(after['leaseAckedBy']),
      lease: after['lease'] === true,
    })
  }
}

/**
 * Converts the lines of a run, in the order in which the trace checker accepted them, to the input of TraceMonPaxos.
 *
 * Pre: `acceptedLines` begins with the start of all monitors on empty stores.
 */
export const paxosLines = (
  acceptedLines: readonly TraceLine[],
  rankOf: ReadonlyMap<string, number>,
): PaxosLines => {
  const converter = new Converter(rankOf, acceptedLines)
  for (const line of acceptedLines) converter.take(line)
  const converted = converter.end()
  invariant(converted.lines.length <= acceptedLines.length, 'more lines than the trace has')
  return converted
}
