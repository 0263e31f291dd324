/** Formats a state of spec/MonLease.tla as canonical text, whether the state comes from TLC or from the production code. */
import {
  asBool,
  asInt,
  asItems,
  asRecord,
  asString,
  byRank,
  formatValue,
  type TlaValue,
} from '#conformance/tlc/tla-value.ts'
import { specTextOf } from '../spec-text.ts'

/** One monitor's variables, with the field names of the specification. Monitors are identified by rank. */
export interface SpecMonitor {
  readonly version: number
  readonly accepted: number
  readonly epoch: number
  readonly quorum: readonly number[]
  readonly leads: boolean
  /** Whether the monitor must re-propose a value that an earlier quorum may have committed. */
  readonly again: boolean
  readonly acceptedBy: readonly number[]
  readonly lease: number
  /** `reads`: the monitor's lease lets it read. `mayAccept`: no monitor outside its quorum may still read, so it may accept a value. */
  readonly reads: boolean
  readonly mayAccept: boolean
  readonly hold: readonly number[]
  readonly asked: number
  readonly ackedBy: readonly number[]
  readonly heard: readonly number[]
  readonly old: boolean
  readonly ceph: boolean
  readonly unsure: boolean
  readonly caution: number
}

export interface SpecMessage {
  readonly op: string
  readonly from: number
  readonly to: number
  readonly epoch: number
  readonly isNewest: boolean
  readonly time: number
  readonly length: number
}

export interface SpecLeaseState {
  readonly mon: readonly SpecMonitor[]
  readonly net: readonly SpecMessage[]
  readonly newest: number
  readonly epoch: number
  readonly restarts: number
}

const flag = (name: string, holds: boolean): string => (holds ? ` ${name}` : '')

const monitorText = (m: SpecMonitor, size: number): string =>
  `e${m.epoch} {${m.quorum.join()}} v${m.version}/${m.accepted} by {${m.acceptedBy.join()}} lease ${m.lease} hold ${m.hold.join()}` +
  ` asked ${m.asked} acked ${2 * m.ackedBy.length > size ? 'majority' : m.ackedBy.join()} heard ${m.heard.join()}` +
  ` caution ${m.caution}${flag('old', m.old)}${flag('ceph', m.ceph)}${flag('unsure', m.unsure)}` +
  `${flag('leads', m.leads)}${flag('again', m.again)}${flag('reads', m.reads)}${flag('waits', !m.mayAccept)}`

const messageText = ({ op, from, to, epoch, isNewest, time, length }: SpecMessage): string =>
  `${from}>${to} ${op} e${epoch} time ${time} length ${length}${flag('newest', isNewest)}`

export const leaseText = ({ mon, net, newest, epoch, restarts }: SpecLeaseState): string =>
  [
    ...mon.map((monitor) => monitorText(monitor, mon.length)),
    ...net.map(messageText).sort(),
    `newest ${newest} epoch ${epoch} restarts ${restarts}`,
  ].join('\n')

export const rankOf = (value: TlaValue | undefined): number =>
  'abcde'.indexOf(value === undefined ? '?' : formatValue(value))
const ranksOf = (value: TlaValue | undefined): readonly number[] => asItems(value).map(rankOf).sort()

const monitorOf = (value: TlaValue): SpecMonitor => {
  const field = asRecord(value)
  const int = (name: string): number => asInt(field.get(name))
  const [quorum, hold] = [ranksOf(field.get('quorum')), byRank(field.get('hold')).map(asInt)]
  return {
    version: int('version'),
    accepted: int('accepted'),
    epoch: int('epoch'),
    quorum,
    leads: asBool(field.get('leads')),
    again: asBool(field.get('again')),
    acceptedBy: ranksOf(field.get('acceptedBy')),
    lease: int('lease'),
    reads: int('lease') > 0,
    mayAccept: hold.every((time, other) => time === 0 || quorum.includes(other)),
    hold,
    asked: int('asked'),
    ackedBy: ranksOf(field.get('ackedBy')),
    heard: byRank(field.get('heard')).map(asInt),
    old: asBool(field.get('old')),
    ceph: asBool(field.get('ceph')),
    unsure: asBool(field.get('unsure')),
    caution: int('caution'),
  }
}

const messageOf = (value: TlaValue): SpecMessage => {
  const field = asRecord(value)
  return {
    op: asString(field.get('op')),
    from: rankOf(field.get('from')),
    to: rankOf(field.get('to')),
    epoch: asInt(field.get('epoch')),
    isNewest: asBool(field.get('newest')),
    time: asInt(field.get('time')),
    length: asInt(field.get('length')),
  }
}

const HIDDEN = {
  'mon.length': 'The code does not store it, and assumes the longest possible lease after a restart.',
  'mon.ackedBy': 'It is compared up to a majority. The code does not keep further acknowledgements.',
}

export const leaseSpecText = specTextOf(HIDDEN, (state): string =>
  leaseText({
    mon: byRank(state.get('mon')).map(monitorOf),
    net: asItems(state.get('net')).map(messageOf),
    newest: asInt(state.get('newest')),
    epoch: asInt(state.get('epoch')),
    restarts: asInt(state.get('restarts')),
  }),
)
