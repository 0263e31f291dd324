/**
 * Converts a real Paxos trace to the input of spec/TraceMonPaxos.tla: totally ordered lines, with renumbered epochs and values.
 *
 * Numbers in traces are unbounded, so epochs are renumbered 2, 4, 6, … in the order of the elections, and values in the order of their
 * proposals. Ranks change with the monmap, so they are replaced by the index of each monitor's trace.
 */
import { expectDefined } from '../../src/base/assert.ts'
import { indexesByRank } from '../../src/trace/ranks.ts'
import { isTermStart, isVote, mayJoinAsNew, reportsAbstention } from '../membership/rules.ts'
import { items, type SpecFields, type Tla, tlaRecord, tlaSet, tlaString, tlaTuple } from '../trace/tla.ts'
import type { SpecLine } from '../trace/tlc.ts'
import { inTermOrder, type Step } from './term-order.ts'
import { TIMER_OF } from './event.ts'
import { trimsOf, type Trims } from './trims.ts'
import { valueNumber } from './value.ts'
import type { TraceLine } from '../../src/trace/line.ts'

export interface PaxosLines {
  readonly lines: readonly SpecLine[]
  /** The result of each election: `<<leader, quorum>>`. */
  readonly elections: readonly Tla[]
  /** The trace lines that the specification does not cover, each as monitor, line number and action. */
  readonly beyond: readonly string[]
}

type Fields = Readonly<Record<string, unknown>>

const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {}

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
  'StoreDropped',
])

/** The term of a monitor. */
interface Term {
  /** Its epoch in the trace, and in the specification. */
  readonly traced: unknown
  readonly epoch: number
  readonly indexes: readonly number[]
}

const NO_TERM: Term = { traced: 0, epoch: 0, indexes: [] }
/** An epoch that no state has. */
const OTHER_EPOCH = -1

const epochIn = ({ traced, epoch }: Term, value: unknown): number =>
  value === 0 ? 0 : value === traced ? epoch : OTHER_EPOCH
const indexIn = ({ indexes }: Term, rank: unknown): number =>
  rank === null ? NO_RANK : (indexes[Number(rank)] ?? NO_RANK)
const setIn = (term: Term, ranks: unknown): Tla => tlaSet(items(ranks).map((rank) => indexIn(term, rank)))

/** For each write that the handler has asked for, whether it is durable. */
const writesOf = ({ out }: TraceLine): Tla =>
  tlaTuple(
    out.filter(({ kind }) => kind === 'write').map(({ durable }) => (durable === true ? 'TRUE' : 'FALSE')),
  )

/** Converts the steps of a trace to lines of the specification. */
class Converter {
  readonly lines: SpecLine[] = []
  readonly elections: Tla[] = []
  readonly beyond: string[] = []
  private readonly rankOf: ReadonlyMap<string, number>
  private readonly values = new Map<unknown, number>()
  private readonly trims: Trims
  private readonly started = new Set<number>()
  /** By name: each monitor's last term, and the newest monmap in its log at its last vote. */
  private readonly terms = new Map<string, Term>()
  private readonly storedEpochs = new Map<string, number>()
  /** By name: the monmap epoch of the last term of the monitor's process. */
  private readonly termEpochs = new Map<string, number>()

  constructor(rankOf: ReadonlyMap<string, number>, trims: Trims) {
    this.rankOf = rankOf
    this.trims = trims
  }

  private index(line: TraceLine): number {
    return expectDefined(this.rankOf.get(line.node), `the trace of mon.${line.node}`)
  }

  private term({ node }: TraceLine): Term {
    return this.terms.get(node) ?? NO_TERM
  }

  take(step: Step): void {
    const [line] = step
    const node = this.index(line)
    const fields = isTermStart(line)
      ? this.elect(step)
      : line.machine === 'election'
        ? this.electionFields(line, node)
        : this.paxosFields(line)
    const ranks = tlaTuple(this.term(line).indexes.map(String))
    if (fields !== null) this.lines.push({ text: tlaRecord({ node, ranks, ...fields }), of: step })
  }

  private elect(termStarts: Step): SpecFields {
    const [first] = termStarts
    const { args, monmap } = first
    const epoch = 2 * (this.elections.length + 1)
    for (const line of termStarts)
      this.terms.set(line.node, { traced: args['epoch'], epoch, indexes: indexesByRank(line, this.rankOf) })
    const [leader, quorum] = [
      indexIn(this.term(first), args['leader']),
      setIn(this.term(first), args['quorum']),
    ]
    this.elections.push(tlaTuple([String(leader), quorum]))
    const after = [...this.rankOf.keys()].map((name) => {
      const termStart = termStarts.find(({ node }) => node === name)
      return termStart === undefined ? '[mode |-> "elsewhere"]' : this.state(termStart)
    })
    const membersWith = (holds: (line: TraceLine) => boolean): Tla =>
      tlaSet(termStarts.filter(holds).map((line) => this.index(line)))
    const formerEpochs = termStarts.map(({ node }) => this.termEpochs.get(node) ?? 0)
    for (const { node } of termStarts) this.termEpochs.set(node, monmap?.epoch ?? 0)
    return {
      action: tlaString('Elect'),
      formerEpochs: tlaSet(formerEpochs),
      node: leader,
      quorum,
      monmapEpoch: monmap?.epoch ?? 0,
      present: membersWith(() => true),
      abstaining: membersWith(reportsAbstention),
      intact: membersWith(({ store }) => store?.abstention === ''),
      withoutMonmap: membersWith(({ node }) => (this.storedEpochs.get(node) ?? 0) < (monmap?.epoch ?? 0)),
      after: tlaTuple(after),
    }
  }

  /** The fields of a vote or of the start of a process; null for a monitor's first start. */
  private electionFields(line: TraceLine, node: number): SpecFields | null {
    const abstains = reportsAbstention(line)
    if (isVote(line)) {
      this.storedEpochs.set(line.node, line.store?.monmapEpoch ?? 0)
      return { action: tlaString('Vote'), abstains }
    }
    const isFirst = !this.started.has(node)
    this.started.add(node)
    this.termEpochs.delete(line.node)
    return isFirst ? null : { action: tlaString(line.store?.isEmpty === true ? 'Wipe' : 'Crash'), abstains }
  }

  /** The fields of a line, or null when the specification has no such step. */
  private paxosFields(line: TraceLine): SpecFields | null {
    const { action, args } = line
    if (action === 'Propose')
      return { action: tlaString(action), writes: writesOf(line), ...this.proposal(line) }
    const after = this.state(line)
    const op = OP_OF[action]
    if (op !== undefined)
      return {
        action: tlaString('Receive'),
        writes: writesOf(line),
        from: indexIn(this.term(line), args['from']),
        message: this.message(op, args, this.term(line)),
        after,
      }
    if (action === 'Restart' || action === 'Shutdown') return { action: tlaString('Leave'), after }
    if (action === 'StoreReplaced') return { action: tlaString(action), isOutside: mayJoinAsNew(line), after }
    if (SAME_NAME_ACTIONS.has(action)) return { action: tlaString(action), after }
    if (action in TIMER_OF) return { action: tlaString('Timeout'), timer: tlaString(TIMER_OF[action]), after }
    this.beyond.push(`${line.node}#${line.n} ${action}`)
    return null
  }

  private proposal(line: TraceLine): SpecFields {
    const name = fieldsOf(line.after['accepted'])['value']
    const first = Number(this.trims.get(String(name))?.end ?? 0n)
    if (!this.values.has(name)) this.values.set(name, valueNumber(this.values.size + 1, first))
    return { after: this.state(line) }
  }

  private value(name: unknown): number {
    return expectDefined(this.values.get(name), `the proposal of value ${String(name)}`)
  }

  private message(op: string, args: Fields, term: Term): Tla {
    const values = items(args['values']).map(items)
    return tlaRecord({
      kind: tlaString('message'),
      op: tlaString(op),
      epoch: epochIn(term, args['epoch']),
      to: NO_RANK,
      first: Number(args['firstCommitted']),
      last: Number(args['lastCommitted']),
      pn: Number(args['pn']),
      uncommittedPn: Number(args['uncommittedPn']),
      start: Number(values[0]?.[0] ?? 0),
      values: tlaTuple(values.map(([, name]) => String(this.value(name)))),
    })
  }

  private state(line: TraceLine): Tla {
    const [{ after }, term] = [line, this.term(line)]
    const accepted = fieldsOf(after['accepted'])
    const uncommitted = fieldsOf(after['uncommitted'])
    const valueNumberOf = (holder: Fields): number => ('value' in holder ? this.value(holder['value']) : 0)
    const peers = new Map(
      items(after['peers']).map((peer) => [indexIn(term, items(peer)[0]), items(peer)[1]]),
    )
    return tlaRecord({
      mode: tlaString(after['mode']),
      epoch: epochIn(term, after['epoch']),
      leader: indexIn(term, after['leader']),
      quorum: setIn(term, after['quorum']),
      first: Number(after['firstCommitted']),
      last: Number(after['lastCommitted']),
      lastPn: Number(after['lastPn']),
      acceptedPn: Number(after['acceptedPn']),
      accepted: tlaRecord({ pn: Number(accepted['pn'] ?? 0), value: valueNumberOf(accepted) }),
      lasts: setIn(term, after['lasts']),
      peers: tlaTuple([...this.rankOf.values()].map((rank) => String(Number(peers.get(rank) ?? NO_RANK)))),
      uncommitted: tlaRecord({
        version: Number(uncommitted['version'] ?? 0),
        pn: Number(uncommitted['pn'] ?? 0),
        value: valueNumberOf(uncommitted),
      }),
      acceptedBy: setIn(term, after['acceptedBy']),
      leaseAckedBy: setIn(term, after['leaseAckedBy']),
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
  const converter = new Converter(rankOf, trimsOf([acceptedLines]))
  const modelled = acceptedLines.filter(
    (line) => line.machine === 'paxos' || line.action === 'Restart' || isVote(line),
  )
  for (const step of inTermOrder(modelled)) converter.take(step)
  return converter
}
