/**
 * Formats a state of spec/MonQuorum.tla as canonical text, whether the state comes from TLC or from the production code.
 *
 * Format: one line per monitor `phase outside timers / election / Paxos / lease / disk | outbox`, partly formatted by
 *         election/text.ts and paxos/text.ts; then the messages in transit, the fault count and the committed values.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeLeaseInfo, type LeaseInfo } from '#ceph/codec/type/lease-info.ts'
import { ELECTION_OP } from '#ceph/message/mon-election.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { PROBE_OP } from '#ceph/message/mon-probe.ts'
import { u64Of } from '#ceph/store/key.ts'
import {
  asBool,
  asInt,
  asItems,
  asRecord,
  asString,
  byRank,
  type TlaState,
  type TlaValue,
} from '#conformance/tlc/tla-value.ts'
import { DOWN_ELECTION } from '#consensus/election/machine.ts'
import { isPaxosMessage, type PaxosMessage } from '#consensus/paxos/message.ts'
import { loadPaxos } from '#consensus/paxos/state.ts'
import { NO_LEASES } from '#monitor/lease/state.ts'
import { implElectionText, specElectionText } from '../election/text.ts'
import { implFormatters, specFormatters } from '../paxos/text.ts'
import { specTextOf } from '../spec-text.ts'
import { isWrite, type Monitor, type SentMessage, type Write } from './code.ts'
import type { QuorumWorld } from './world.ts'

const formatSet = (items: Iterable<number | string>): string => `{${[...items].sort().join()}}`

/** The fields of `lease` (explained at `NoLease` in spec/MonQuorum.tla) without history variables; `noted` is `strict_lease_epoch`. */
interface LeaseParts {
  readonly strict: boolean
  readonly ackedBy: Iterable<number>
  readonly held: number
  readonly written: number
  readonly told: boolean
  readonly owed: boolean
  readonly readers: readonly number[]
  readonly caution: boolean
  readonly noted: number
}

const leaseText = (l: LeaseParts): string =>
  l.noted === 0
    ? '-'
    : [
        `acked ${formatSet(l.ackedBy)} readers ${formatSet(l.readers)} held ${l.held} ${l.written} noted ${l.noted}`,
        ...(['strict', 'told', 'owed', 'caution'] as const).filter((flag) => l[flag]),
      ].join(' ')

interface MonitorParts {
  readonly phase: string
  readonly outside: readonly number[]
  readonly owes: boolean
  readonly timers: Iterable<string>
  readonly election: string
  readonly paxos: string
  readonly lease: LeaseParts
  readonly disk: string
  readonly outbox: readonly string[]
}

const monitorText = ({
  phase,
  outside,
  owes,
  timers,
  election,
  paxos,
  lease,
  disk,
  outbox,
}: MonitorParts): string =>
  `${phase}${owes ? ' owes' : ''} ${formatSet(outside)} ${formatSet(timers)} / ${election} / ${paxos} / ${leaseText(lease)} / ${disk} | ${outbox.join('; ')}`

const worldText = (
  monitors: readonly string[],
  net: readonly (readonly (readonly string[])[])[],
  faults: number,
  chosen: readonly number[],
): string =>
  [
    ...monitors,
    ...net.flatMap((queues, from) => queues.flat().map((text) => `${from}${text}`)),
    `${faults} ${chosen.join()}`,
  ].join('\n')

const memoized = <Key extends object>(textOf: (key: Key) => string): ((key: Key) => string) => {
  const texts = new WeakMap<Key, string>()
  return (key) => {
    const text = texts.get(key) ?? textOf(key)
    texts.set(key, text)
    return text
  }
}

const ELECTION_KINDS = new Map<number, string>([
  [ELECTION_OP.PROPOSE, 'propose'],
  [ELECTION_OP.ACK, 'ack'],
  [ELECTION_OP.VICTORY, 'victory'],
])

const tryDecodeLeaseInfo = (bytes: Buffer): LeaseInfo | undefined =>
  E.getOrElseW(() => undefined)(decodeFrom(decodeLeaseInfo, bytes))
const formatCaution = (bytes: Buffer): string =>
  (tryDecodeLeaseInfo(bytes)?.cautionMs ?? 0) > 0 ? ' caution' : ''

const implPaxosMessageText = (m: PaxosMessage): string => {
  if ((tryDecodeLeaseInfo(m.latestValue)?.number ?? 0) > 0)
    return `${m.op === PAXOS_OP.LEASE ? 'lease' : 'leaseAck'} ${m.epoch}${formatCaution(m.latestValue)}`
  const isPacked = (m.op === PAXOS_OP.COMMIT || m.op === PAXOS_OP.ACCEPT) && m.leaseTimestamp.sec > 0
  return `${implFormatters.message(m)}${isPacked ? ' packed' : ''}`
}

const implMessageText = memoized(({ to, message: m }: SentMessage): string => {
  if (m._tag === 'MMonProbe')
    return m.op === PROBE_OP.PROBE ? `>${to} probe` : `>${to} reply ${formatSet(m.quorum)}`
  if (m._tag === 'MMonElection')
    return `>${to} ${ELECTION_KINDS.get(m.op) ?? m.op} ${m.epoch} ${formatSet(m.quorum)}${m.op === ELECTION_OP.ACK ? formatCaution(m.sharing) : ''}`
  return `>${to} ${m._tag === 'MMonPaxos' && isPaxosMessage(m) ? implPaxosMessageText(m) : m._tag}`
})

/** The text of a pending write. The specification omits a service's local writes, for which nothing waits. */
const implWriteTexts = (
  { state }: Monitor,
  { write, transaction: { ops }, durable }: Write,
): readonly string[] => {
  const epoch = ops.find(({ prefix, key }) => prefix === 'monitor' && key === 'election_epoch')
  const then = state?.writes.find((pending) => pending.write === write)?.then
  if (epoch?.type === 'put') return [`write ${u64Of(epoch.value)}`]
  const rule = ops.find(({ key }) => key === 'strict_lease_epoch')
  if (rule?.type === 'put' && durable) return [`rule ${u64Of(rule.value)}`]
  if (!ops.some(({ prefix }) => prefix === 'paxos')) return durable ? ['another durable write'] : []
  return [implFormatters.write(ops, then?.machine === 'paxos' ? then.event.epoch : 0, durable)]
}

const implLease = ({ state, rank, disk, awakeMs }: Monitor): LeaseParts => {
  const lease = state?.lease ?? NO_LEASES
  const mayRead = (name: string): boolean =>
    Math.max(lease.readers.get(name) ?? 0, lease.unknownReadersUntilMs) > awakeMs
  return {
    strict: lease.rule === 'strict',
    ackedBy: lease.ackedBy.keys(),
    held: lease.held.accepts.length,
    written: lease.held.written?.epoch ?? 0,
    told: lease.reportedFeatures !== undefined,
    owed: lease.deferredAck !== undefined,
    readers:
      state?.monmap.ranks.flatMap((name, other) => (other !== rank && mayRead(name) ? [other] : [])) ?? [],
    caution: lease.cautionUntilMs > awakeMs,
    noted: Number(disk.u64('monitor', 'strict_lease_epoch')),
  }
}

const implMonitorText = memoized((monitor: Monitor): string => {
  const { state, disk, size, timers, outbox } = monitor
  const onDisk = loadPaxos(disk)
  const paxos = state?.paxos ?? onDisk
  return monitorText({
    phase: state?.phase ?? 'down',
    outside: [...(state?.outsideQuorum ?? [])].map((name) =>
      expectDefined(state, 'a state').monmap.ranks.indexOf(name),
    ),
    owes: state !== undefined && state.extraOps.length > 0,
    // The specification has no `readers` timer; it corresponds to the action ReadersExpire.
    timers: [...timers].filter((timer) => timer !== 'readers'),
    lease: implLease(monitor),
    election: implElectionText(
      state?.election ?? DOWN_ELECTION,
      Number(disk.u64('monitor', 'election_epoch')),
    ),
    paxos: implFormatters.monitor(paxos, state?.store ?? disk, size, paxos.leaseExpireMs > 0),
    disk: implFormatters.store(onDisk.stored, disk),
    outbox: outbox.flatMap((item) =>
      isWrite(item) ? implWriteTexts(monitor, item) : [implMessageText(item)],
    ),
  })
})

export const quorumText = ({ mon, net, faults, chosen }: QuorumWorld): string =>
  worldText(
    mon.map(implMonitorText),
    net.map((queues) => queues.map((queue) => queue.map(implMessageText))),
    faults,
    chosen,
  )

const ints = (value: TlaValue | undefined): readonly number[] => asItems(value).map(asInt)

const specItem = (value: TlaValue): string => {
  const field = asRecord(value)
  const kind = asString(field.get('kind'))
  if (kind === 'packed') return `${specFormatters.item(value)} packed`
  if (kind === 'write' || kind === 'rule') return `${kind} ${asInt(field.get('epoch'))}`
  if (kind === 'message' || !field.has('to')) return specFormatters.item(value)
  const epoch = field.has('epoch') ? [asInt(field.get('epoch'))] : []
  const quorum = field.has('quorum') ? [formatSet(ints(field.get('quorum')))] : []
  return [
    `>${asInt(field.get('to'))}`,
    kind,
    ...epoch,
    ...quorum,
    ...(field.has('caution') && asBool(field.get('caution')) ? ['caution'] : []),
  ].join(' ')
}

const specLease = (state: TlaState, rank: number): LeaseParts => {
  const field = asRecord(byRank(state.get('lease'))[rank])
  return {
    strict: asBool(field.get('strict')),
    ackedBy: ints(field.get('ackedBy')),
    held: asItems(field.get('held')).length,
    written: asInt(field.get('written')),
    told: asBool(field.get('told')),
    owed: asItems(field.get('owed')).length > 0,
    readers: ints(field.get('readers')),
    caution: asBool(field.get('caution')),
    noted: asInt(byRank(state.get('noted'))[rank]),
  }
}

const HISTORY = 'A history variable for the invariants, which no step reads.'
const WAITING =
  'Only the number of these messages is compared. Their fields are compared as soon as they are sent.'
const CLASSIC = 'These models use the classic strategy, which has no scores.'
const HIDDEN = {
  'lease.promised': HISTORY,
  'lease.expired': HISTORY,
  'lease.held': WAITING,
  'lease.owed': WAITING,
  'outbox.scores': CLASSIC,
  'net.scores': CLASSIC,
  'outbox.beginsNoQuorum': 'Its only effect is on `noted`, which is compared when the write has finished.',
}

export const quorumSpecText = specTextOf(HIDDEN, (state): string => {
  const [elections, terms, epochs, disks, outboxes] = ['election', 'paxos', 'stored', 'disk', 'outbox'].map(
    (name) => byRank(state.get(name)),
  )
  const monitors = byRank(state.get('node'))
    .map(asRecord)
    .map((node, rank) =>
      monitorText({
        phase: asString(node.get('phase')),
        outside: ints(node.get('outside')),
        owes: asBool(node.get('owes')),
        timers: asItems(node.get('timers')).map(asString),
        election: specElectionText(elections?.[rank], asInt(epochs?.[rank])),
        paxos: specFormatters.monitor(terms?.[rank]),
        lease: specLease(state, rank),
        disk: specFormatters.store(disks?.[rank]),
        outbox: asItems(outboxes?.[rank]).map(specItem),
      }),
    )
  const net = byRank(state.get('net')).map((queues) =>
    byRank(queues).map((queue) => asItems(queue).map(specItem)),
  )
  return worldText(monitors, net, asInt(state.get('faults')), ints(state.get('chosen')))
})
