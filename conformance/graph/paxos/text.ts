/**
 * Formats a Paxos cluster state of the production code (a world) and the corresponding state of the spec as the same canonical text.
 *
 * Format: one line per monitor `mode epoch leader quorum store lasts peers uncommitted acceptedBy leaseAckedBy lease /
 *         disk | outbox`, then the queues that are not empty, then the counters and the history variables. Two states
 *         have equal texts exactly when they are equal.
 */
import { expectDefined } from '#base/assert.ts'
import { byNumber } from '#base/ordered.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { u64Of } from '#ceph/store/key.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import {
  asBool,
  asInt,
  asItems,
  asRecord,
  asString,
  byRank,
  type TlaValue,
} from '#conformance/tlc/tla-value.ts'
import type { PaxosMessage } from '#consensus/paxos/message.ts'
import { loadPaxos, type PaxosState, type PersistentState } from '#consensus/paxos/state.ts'
import { specTextOf } from '../spec-text.ts'
import { logOf, decodeValueNumber, extractValueNumbers, firstKeptVersionOf } from './value.ts'
import { hasLease, type Outgoing, type PaxosWorld } from './world.ts'

const list = (items: readonly (number | string)[]): string => items.join(',')
const set = (items: readonly number[]): string => `{${list([...items].sort(byNumber))}}`

interface StoreFields {
  readonly first: number
  readonly last: number
  readonly lastPn: number
  readonly acceptedPn: number
  /** The committed values that have not been trimmed. */
  readonly values: readonly number[]
  readonly accepted: { readonly pn: number; readonly value: number }
}

const storeText = (s: StoreFields): string =>
  `[${s.first}..${s.last} ${list(s.values)} pn ${s.lastPn} ${s.acceptedPn} accepted ${s.accepted.value}@${s.accepted.pn}]`

interface MonitorFields {
  readonly mode: string
  readonly epoch: number
  readonly leader: number
  readonly quorum: readonly number[]
  readonly store: StoreFields
  readonly lasts: readonly number[]
  readonly peers: readonly number[]
  readonly uncommitted: { readonly version: number; readonly pn: number; readonly value: number }
  readonly acceptedBy: readonly number[]
  readonly leaseAckedBy: readonly number[]
  readonly lease: boolean
}

const monitorText = (m: MonitorFields): string =>
  [
    m.mode,
    m.epoch,
    m.leader,
    set(m.quorum),
    storeText(m.store),
    set(m.lasts),
    `<${list(m.peers)}>`,
    `${m.uncommitted.value}@${m.uncommitted.pn}=${m.uncommitted.version}`,
    set(m.acceptedBy),
    set(m.leaseAckedBy),
    m.lease ? 'lease' : '-',
  ].join(' ')

interface MessageFields {
  readonly op: string
  readonly epoch: number
  readonly first: number
  readonly last: number
  readonly pn: number
  readonly uncommittedPn: number
  readonly start: number
  readonly values: readonly number[]
}

const messageText = (m: MessageFields): string =>
  `${m.op} ${m.epoch} ${m.first}..${m.last} pn ${m.pn} ${m.uncommittedPn} ${m.start}:${list(m.values)}`

const worldLines = (
  monitors: readonly string[],
  net: readonly (readonly (readonly string[])[])[],
  counters: readonly (number | string)[],
): string =>
  [
    ...monitors,
    ...net.flatMap((queues, from) =>
      queues.flatMap((queue, to) => (queue.length === 0 ? [] : [`${from}>${to}: ${queue.join('; ')}`])),
    ),
    counters.join(' '),
  ].join('\n')

const NO_RANK = -1

const ourStore = (stored: PersistentState, view: StoreView): StoreFields => ({
  ...logOf(stored, view),
  lastPn: Number(stored.lastPn),
  acceptedPn: Number(stored.acceptedPn),
  accepted:
    stored.accepted === undefined
      ? { pn: 0, value: 0 }
      : { pn: Number(stored.accepted.pn), value: decodeValueNumber(stored.accepted.value) },
})

const ourMonitor = (state: PaxosState, view: StoreView, size: number, lease: boolean): MonitorFields => {
  const { collecting, term } = state
  const uncommitted = collecting?.uncommitted
  return {
    mode: state.mode,
    epoch: term.epoch,
    leader: term.quorum.length === 0 ? NO_RANK : term.leader,
    quorum: term.quorum,
    store: ourStore(state.stored, view),
    lasts: collecting?.lasts ?? [],
    peers: Array.from({ length: size }, (_, peer) =>
      Number(collecting?.peers.find(({ rank }) => rank === peer)?.lastCommitted ?? NO_RANK),
    ),
    uncommitted:
      uncommitted === undefined
        ? { version: 0, pn: 0, value: 0 }
        : {
            version: Number(uncommitted.version),
            pn: Number(uncommitted.pn),
            value: decodeValueNumber(uncommitted.value),
          },
    acceptedBy: state.proposing?.acceptedBy ?? [],
    leaseAckedBy: state.leaseAckedBy,
    lease,
  }
}

const ourMessage = (m: PaxosMessage): MessageFields => {
  const versions = [...m.values.keys()]
  return {
    op: expectDefined(
      Object.entries(PAXOS_OP).find(([, op]) => op === m.op),
      'an operation',
    )[0],
    epoch: m.epoch,
    first: Number(m.firstCommitted),
    last: Number(m.lastCommitted),
    pn: Number(m.pn),
    uncommittedPn: Number(m.uncommittedPn),
    start: Number(versions[0] ?? 0n),
    values: [...m.values.values()].map(decodeValueNumber),
  }
}

/** Only commits are written without an fsync, so the text names only the exceptions. */
const withDurability = (write: string, isDurable: boolean): string =>
  write.startsWith('learn') === isDurable ? `${write} durable=${isDurable}` : write

/** The text of a pending write. `epoch` is the epoch of the write's completion event, or 0 if it has none. */
const ourWriteContent = (ops: readonly Op[], epoch: number): string => {
  const keys = new Map(
    ops.flatMap((op) => (op.type === 'put' && op.prefix === 'paxos' ? [[op.key, op.value]] : [])),
  )
  const pendingPn = keys.get('pending_pn')
  if (pendingPn !== undefined) {
    const value = expectDefined(keys.get(u64Of(keys.get('pending_v')).toString()), 'the accepted value')
    return `accept ${u64Of(pendingPn)} ${decodeValueNumber(value)} ${epoch}`
  }
  if (keys.has('last_committed')) return `learn ${list(extractValueNumbers(ops))}`
  return `promise ${u64Of(keys.get('accepted_pn'))} ${keys.has('last_pn') ? 'own' : 'given'}`
}

const ourWrite = (ops: readonly Op[], epoch: number, isDurable: boolean): string =>
  withDurability(ourWriteContent(ops, epoch), isDurable)

const ourItem = (item: Outgoing): string =>
  item._tag === 'Send'
    ? `>${item.to} ${messageText(ourMessage(item.message))}`
    : ourWrite(item.ops, item.then?.epoch ?? 0, item.durable)

/** Formatters for the implementation's monitors, stores, messages and writes; also used by models that include more than Paxos. */
export const implFormatters = {
  monitor: (...of: Parameters<typeof ourMonitor>): string => monitorText(ourMonitor(...of)),
  store: (stored: PersistentState, view: StoreView): string => storeText(ourStore(stored, view)),
  message: (message: PaxosMessage): string => messageText(ourMessage(message)),
  write: ourWrite,
}

/** Formats a cluster state of the implementation as canonical text. */
export const paxosWorldText = (world: PaxosWorld): string =>
  worldLines(
    world.mon.map((state, node) => {
      const disk = expectDefined(world.disk[node], 'a disk')
      const outbox = expectDefined(world.outbox[node], 'an outbox').map(ourItem)
      const own = implFormatters.monitor(
        state,
        expectDefined(world.view[node], 'a view'),
        world.mon.length,
        hasLease(world, node),
      )
      return `${own} / ${implFormatters.store(loadPaxos(disk).stored, disk)} | ${outbox.join('; ')}`
    }),
    world.net.map((queues) => queues.map((queue) => queue.map(implFormatters.message))),
    [
      world.elections,
      world.proposals,
      world.crashes,
      world.losses,
      world.renewals,
      list(world.chosen),
      world.acked,
      world.exposed,
    ],
  )

const ints = (value: TlaValue | undefined): readonly number[] => asItems(value).map(asInt)

const specStore = (value: TlaValue | undefined, mode: string): StoreFields => {
  const record = asRecord(value)
  const log = ints(record.get('log'))
  const first = asInt(record.get('first'))
  const accepted = asRecord(record.get('accepted'))
  const trimmed = mode.startsWith('leader.writing') ? firstKeptVersionOf(asInt(accepted.get('value'))) : 0
  return {
    first,
    last: log.length,
    values: first === 0 ? log : log.slice(Math.max(first, trimmed) - 1),
    lastPn: asInt(record.get('lastPn')),
    acceptedPn: asInt(record.get('acceptedPn')),
    accepted: { pn: asInt(accepted.get('pn')), value: asInt(accepted.get('value')) },
  }
}

const specMonitor = (value: TlaValue | undefined): MonitorFields => {
  const record = asRecord(value)
  const uncommitted = asRecord(record.get('uncommitted'))
  return {
    mode: asString(record.get('mode')),
    epoch: asInt(record.get('epoch')),
    leader: asInt(record.get('leader')),
    quorum: ints(record.get('quorum')),
    store: specStore(record.get('store'), asString(record.get('mode'))),
    lasts: ints(record.get('lasts')),
    peers: byRank(record.get('peers')).map(asInt),
    uncommitted: {
      version: asInt(uncommitted.get('version')),
      pn: asInt(uncommitted.get('pn')),
      value: asInt(uncommitted.get('value')),
    },
    acceptedBy: ints(record.get('acceptedBy')),
    leaseAckedBy: ints(record.get('leaseAckedBy')),
    lease: asBool(record.get('lease')),
  }
}

const specMessage = (record: ReadonlyMap<string, TlaValue>): MessageFields => ({
  op: asString(record.get('op')),
  epoch: asInt(record.get('epoch')),
  first: asInt(record.get('first')),
  last: asInt(record.get('last')),
  pn: asInt(record.get('pn')),
  uncommittedPn: asInt(record.get('uncommittedPn')),
  start: asInt(record.get('start')),
  values: ints(record.get('values')),
})

const specItem = (value: TlaValue): string => {
  const record = asRecord(value)
  const write = (text: string): string => withDurability(text, asBool(record.get('durable')))
  switch (asString(record.get('kind'))) {
    case 'promise':
      return write(`promise ${asInt(record.get('pn'))} ${asBool(record.get('own')) ? 'own' : 'given'}`)
    case 'accept':
      return write(
        `accept ${asInt(record.get('pn'))} ${asInt(record.get('value'))} ${asInt(record.get('epoch'))}`,
      )
    case 'learn':
      return write(`learn ${list(ints(record.get('values')))}`)
    default:
      return `>${asInt(record.get('to'))} ${messageText(specMessage(record))}`
  }
}

/** The same formatters as `implFormatters`, for TLA+ values. */
export const specFormatters = {
  monitor: (value: TlaValue | undefined): string => monitorText(specMonitor(value)),
  store: (value: TlaValue | undefined): string => storeText(specStore(value, 'disk')),
  item: specItem,
}

const HIDDEN = {
  'net.kind': 'All items of a queue are messages.',
  'net.to': 'It is the receiver of the queue, and is compared while the message is in the outbox.',
}

/** The text of a state that the model checker dumped. */
export const paxosSpecText = specTextOf(HIDDEN, (state): string => {
  const disks = byRank(state.get('disk'))
  const outboxes = byRank(state.get('outbox'))
  return worldLines(
    byRank(state.get('mon')).map((mon, node) => {
      const outbox = asItems(outboxes[node]).map(specItem)
      return `${specFormatters.monitor(mon)} / ${specFormatters.store(disks[node])} | ${outbox.join('; ')}`
    }),
    byRank(state.get('net')).map((queues) =>
      byRank(queues).map((queue) => asItems(queue).map((m) => messageText(specMessage(asRecord(m))))),
    ),
    [
      ...['elections', 'proposals', 'crashes', 'losses', 'renewals'].map((name) => asInt(state.get(name))),
      list(ints(state.get('chosen'))),
      asInt(state.get('acked')),
      asInt(state.get('exposed')),
    ],
  )
})
