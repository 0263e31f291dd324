/**
 * Translates the steps of Paxos into the lines of spec/TraceMonPaxos.tla. Ranks change with the monmap, so they are replaced by the
 * monitors' indexes. A line has only the fields of the state that its step has changed.
 */
import type { Wait } from '#conformance/trace/entry.ts'
import type { History } from '#conformance/trace/history.ts'
import {
  type Fields,
  fieldsOf,
  items,
  type SpecFields,
  type SpecLine,
  type Tla,
  tlaFunction,
  tlaRecord,
  tlaSet,
  tlaString,
  tlaTuple,
  tlaValues,
} from '#conformance/trace/tla.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { isTermStart, mayJoinAsNew, reportsAbstention } from '../membership/rules.ts'
import { TIMER_OF } from './event.ts'

const NO_RANK = -1

/** Of the messages to a monitor whose trace does not receive them, at least this many stay in flight. */
const IN_FLIGHT_KEPT = 32

/** In the order in which the messages with one last committed version are sent. */
const OP_OF = new Map([
  ['HandleCollect', 'COLLECT'],
  ['HandleLast', 'LAST'],
  ['HandleCommit', 'COMMIT'],
  ['HandleLease', 'LEASE'],
  ['HandleLeaseAck', 'LEASE_ACK'],
  ['HandleBegin', 'BEGIN'],
  ['HandleAccept', 'ACCEPT'],
])

const NUMBER_OF_KEY = { last_committed: 'lastCommitted', accepted_pn: 'acceptedPn', pending_pn: 'pendingPn' }

type Indexes = readonly number[]
type Values = readonly (readonly [number, string])[]

const indexIn = (indexes: Indexes, rank: unknown): number =>
  rank === null ? NO_RANK : (indexes[Number(rank)] ?? NO_RANK)
/** A rank outside the monmap stays as it is, for the refusal to show, unless it would then mean a member. */
const memberIn = (indexes: Indexes, rank: unknown): number =>
  indexes[Number(rank)] ?? (indexes.includes(Number(rank)) ? NO_RANK : Number(rank))
const setIn = (indexes: Indexes, ranks: unknown): Tla =>
  tlaSet(items(ranks).map((rank) => memberIn(indexes, rank)))

const lastOf = (fields: Fields): number => Number(fields['lastCommitted'])
const isWriting = (state: Fields): boolean => String(state['mode']).startsWith('leader.writing')

/** A version is committed once the leader begins to write the commit. */
export const committedIn = (state: Fields): number => lastOf(state) + (isWriting(state) ? 1 : 0)
export const beginsCommit = ({ before, after }: TraceLine): boolean => isWriting(after) && !isWriting(before)
export const acceptedIn = (state: Fields): string => String(fieldsOf(state['accepted'])['value'])

const valuesOf = (message: Fields): Values =>
  items(message['values']).map((pair) => [Number(items(pair)[0]), String(items(pair)[1])])

const messageText = (op: unknown, to: number, message: Fields): Tla => {
  const { epoch, firstCommitted, lastCommitted, pn, uncommittedPn } = message
  const values = valuesOf(message)
  // An output of an unknown kind lacks these fields, and TLC refuses it.
  const numbers = [epoch, to, firstCommitted, lastCommitted, pn, uncommittedPn, values[0]?.[0] ?? 0].map(
    (field) => Number(field ?? -1),
  )
  return `Msg(${tlaString(op)}, ${numbers.join(', ')}, ${tlaTuple(values.map(([, value]) => tlaString(value)))})`
}

/** The values that a write stores or commits. The leader's commit does not store its accepted value again. */
const writtenValues = ({ before }: TraceLine, keys: Fields): Values => {
  const stored = Object.entries(keys).filter(([key]) => /^\d+$/.test(key))
  return stored.length === 0 && 'last_committed' in keys
    ? [[lastOf(before) + 1, acceptedIn(before)]]
    : stored.map(([key, value]) => [Number(key), String(value)])
}

/** The numbers that a write of a step sets, with their names in the lines of effects. */
export const writtenNumbers = (keys: Fields): Readonly<Record<string, number>> =>
  Object.fromEntries(
    Object.entries(NUMBER_OF_KEY).flatMap(([key, name]) => (key in keys ? [[name, Number(keys[key])]] : [])),
  )

const outputText = (line: TraceLine, indexes: Indexes, item: Fields): Tla => {
  if (item['kind'] !== 'write') return messageText(item['kind'], indexIn(indexes, item['to']), item)
  const keys = fieldsOf(item['keys'])
  const durable = item['durable'] === true ? 'TRUE' : 'FALSE'
  return `Put(${durable}, ${tlaFunction(writtenNumbers(keys))}, ${tlaValues(writtenValues(line, keys))})`
}

/** A monitor sends one message to several others in the order of their ranks, and the specification in that of their indexes. */
const orderedOutputs = ({ out }: TraceLine, indexes: Indexes): readonly Fields[] => {
  const groups: Fields[][] = []
  for (const item of out.filter(({ kind }) => kind !== 'committed'))
    if (groups.at(-1)?.[0]?.['kind'] === item['kind']) groups.at(-1)?.push(item)
    else groups.push([item])
  return groups.flatMap((group) =>
    group.sort((a, b) => indexIn(indexes, a['to']) - indexIn(indexes, b['to'])),
  )
}

/** As `View` in the specification. */
const viewOf = (state: Fields, indexes: Indexes): SpecFields => {
  const [accepted, uncommitted] = [fieldsOf(state['accepted']), fieldsOf(state['uncommitted'])]
  const proposal = ({ pn = 0, value = '' }: Fields): SpecFields => ({
    pn: Number(pn),
    value: tlaString(value),
  })
  return {
    mode: tlaString(state['mode'] === 'shutdown' ? 'electing' : state['mode']),
    epoch: Number(state['epoch']),
    leader: indexIn(indexes, state['leader']),
    quorum: setIn(indexes, state['quorum']),
    first: Number(state['firstCommitted']),
    last: lastOf(state),
    lastPn: Number(state['lastPn']),
    acceptedPn: Number(state['acceptedPn']),
    accepted: tlaRecord(proposal(accepted)),
    lasts: setIn(indexes, state['lasts']),
    peers: tlaSet(
      items(state['peers'])
        .map(items)
        .map(([rank, last]) => `<<${memberIn(indexes, rank)}, ${Number(last)}>>`),
    ),
    uncommitted: tlaRecord({ version: Number(uncommitted['version'] ?? 0), ...proposal(uncommitted) }),
    acceptedBy: setIn(indexes, state['acceptedBy']),
    leaseAckedBy: setIn(indexes, state['leaseAckedBy']),
    lease: state['lease'] === true,
  }
}

const changes = (before: SpecFields | undefined, after: SpecFields): SpecFields =>
  Object.fromEntries(Object.entries(after).filter(([name, value]) => before?.[name] !== value))

interface InFlight {
  readonly text: Tla
  /** For an ACCEPT whose line Send is still to come: its epoch and last version. */
  unsent: string | undefined
}

const acceptKey = (message: Fields): string => `${Number(message['epoch'])} ${lastOf(message)}`

export class PaxosLines {
  private readonly history: History
  /** By name: the indexes of the ranks in each monitor's last term, and its last state. */
  private readonly terms = new Map<string, Indexes>()
  private readonly views = new Map<string, SpecFields>()
  private readonly queues = new Map<string, InFlight[]>()

  constructor(history: History) {
    this.history = history
  }

  private queue(from: number, to: number): InFlight[] {
    const queue = this.queues.get(`${from} ${to}`) ?? []
    this.queues.set(`${from} ${to}`, queue)
    return queue
  }

  /** The message that a line receives, and its place in its queue. */
  private received(
    { node, args }: TraceLine,
    op: string,
  ): { from: number; message: Tla; queue: InFlight[]; at: number } {
    const [from, to] = [indexIn(this.terms.get(node) ?? [], args['from']), this.history.monitor(node).index]
    const [message, queue] = [messageText(op, to, args), this.queue(from, to)]
    return { from, message, queue, at: queue.findIndex(({ text }) => text === message) }
  }

  waitOf(line: TraceLine): Wait | undefined {
    const { action, args, before, after } = line
    const { monitors, newest, isPartial } = this.history
    if (action === 'StoreReplaced' && lastOf(after) > newest)
      return { mayBeMissing: isPartial, position: lastOf(after) }
    if (this.history.monitor(line.node).follows === 'gap' && committedIn(before) > newest)
      return { mayBeMissing: true, position: committedIn(before) }
    const op = OP_OF.get(action)
    if (op === undefined) return undefined
    const { from, queue, at } = this.received(line, op)
    const sender = monitors[from]
    if (at >= 0 && (queue[at]?.unsent === undefined || sender?.recordsEffects !== true)) return undefined
    const mayBeMissing = sender?.mayHaveSent([Number(args['epoch']), lastOf(args)]) === true
    // The version in a message that was never sent says nothing about its place.
    const version = lastOf(mayBeMissing ? args : after)
    return { mayBeMissing, position: version + ([...OP_OF.keys()].indexOf(action) + 1) / 10 }
  }

  acceptSent(node: string, send: Fields): void {
    for (const { index } of this.history.monitors)
      for (const message of this.queue(this.history.monitor(node).index, index))
        if (message.unsent === acceptKey(send)) message.unsent = undefined
  }

  take(line: TraceLine, isAssumed: boolean): readonly SpecLine[] {
    const { node, action, out } = line
    const monitor = this.history.monitor(node)
    if (action === 'Checkpoint' && monitor.follows !== 'lines')
      this.terms.set(node, this.history.indexes(line))
    const before = viewOf(line.before, this.terms.get(node) ?? [])
    const isDropped = action === 'StoreDropped'
    const continues =
      monitor.follows === 'lines' && Object.keys(changes(this.views.get(node), before)).length === 0
    const open: SpecLine = [
      'Open',
      { follows: tlaString(monitor.follows), isDropped, state: tlaRecord(before) },
    ]
    if (isTermStart(line)) this.terms.set(node, this.history.indexes(line))
    const indexes = this.terms.get(node) ?? []
    const after = viewOf(line.after, indexes)
    this.views.set(node, after)
    monitor.follows = 'lines'
    monitor.lastCommitted = lastOf(line.after)
    if (action === 'Checkpoint') return [open]
    const [name, parameters] = this.actionOf(line, indexes, isAssumed)
    const fields = {
      ...parameters,
      ...this.committedBy(line),
      after: tlaFunction(isDropped ? after : changes(before, after)),
      out: tlaTuple(orderedOutputs(line, indexes).map((item) => outputText(line, indexes, item))),
      ack: Number(out.find(({ kind }) => kind === 'committed')?.['version'] ?? 0),
      ...((name === 'Join' || action === 'HandleLast') && { rank: indexes.indexOf(monitor.index) }),
    }
    const vote: readonly SpecLine[] = name === 'Join' && line.store?.abstention === '' ? [['Vote']] : []
    return [...(continues ? [] : [open]), ...vote, [name, fields], ...this.send(line, indexes)]
  }

  /** Notes what the line shows as committed, and returns what was first shown for the same versions. */
  private committedBy(line: TraceLine): SpecFields {
    const { values, firsts } = this.history
    const { before, after } = line
    const versions = line.out.flatMap((item) => {
      const keys = fieldsOf(item['keys'])
      const last = Number(item['lastCommitted'] ?? keys['last_committed'] ?? 0)
      if ('last_committed' in keys)
        firsts.offer(last, Number(keys['first_committed'] ?? before['firstCommitted']))
      const committed = [...valuesOf(item), ...writtenValues(line, keys)].filter(
        ([version]) => version <= last,
      )
      for (const [version, value] of committed) values.offer(version, value)
      return committed.map(([version]) => version)
    })
    const first = Number(after['firstCommitted'])
    return {
      log: this.history.log(versions),
      first: lastOf(after) > lastOf(before) ? firsts.offer(lastOf(after), first) : first,
    }
  }

  private send({ node, out }: TraceLine, indexes: Indexes): readonly SpecLine[] {
    const { index, recordsEffects } = this.history.monitor(node)
    return out
      .filter((item) => 'to' in item)
      .flatMap((item): readonly SpecLine[] => {
        const to = indexIn(indexes, item['to'])
        const queue = this.queue(index, to)
        const unsent = recordsEffects && item['kind'] === 'ACCEPT' ? acceptKey(item) : undefined
        if (queue.push({ text: messageText(item['kind'], to, item), unsent }) < 2 * IN_FLIGHT_KEPT) return []
        queue.splice(0, IN_FLIGHT_KEPT)
        return [['Lose', { to, kept: IN_FLIGHT_KEPT + out.length, first: 0 }]]
      })
  }

  private actionOf(line: TraceLine, indexes: Indexes, isAssumed: boolean): readonly [string, SpecFields] {
    const { action, args, after, monmap } = line
    const op = OP_OF.get(action)
    if (op !== undefined) {
      const { from, message, queue, at } = this.received(line, op)
      queue.splice(0, at + 1)
      return ['Receive', { from, message, isAssumed }]
    }
    if (isTermStart(line)) {
      const term = tlaRecord({
        epoch: Number(args['epoch']),
        leader: indexIn(indexes, args['leader']),
        quorum: setIn(indexes, args['quorum']),
        ranks: tlaTuple(indexes.map(String)),
        monmapEpoch: monmap?.epoch ?? 0,
        abstains: reportsAbstention(line),
        lacksMonmap: (this.history.monitor(line.node).storedMonmapEpoch ?? Infinity) < (monmap?.epoch ?? 0),
      })
      return ['Join', { term }]
    }
    // Paxos adds an operation to the very first value.
    if (action === 'Propose')
      return [action, { value: tlaString(lastOf(after) === 0 ? acceptedIn(after) : args['value']) }]
    if (action === 'Restart' || action === 'Shutdown') return ['Leave', {}]
    if (action === 'StoreReplaced')
      return [action, { isOutside: mayJoinAsNew(line), last: lastOf(after), isAssumed }]
    if (action in TIMER_OF && action !== 'LeaseRenewTimeout')
      return ['Timeout', { timer: tlaString(TIMER_OF[action]) }]
    return [
      action,
      'version' in args ? { proposal: `<<${Number(args['epoch'])}, ${Number(args['version'])}>>` } : {},
    ]
  }
}
