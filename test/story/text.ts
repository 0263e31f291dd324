/** How a story shows monitors and messages: the fields of their states, by the names that the code has for them. */
import { msOfUtime } from '#ceph/codec/type/utime.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import type { PaxosMessage } from '#consensus/paxos/message.ts'
import { isReadable } from '#consensus/paxos/readable.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { acceptedTransaction } from '#consensus/paxos/value.ts'
import type { Monitor, Sent, StoryCluster } from './cluster.ts'

/** The text from which `propose` made the value. */
const valueText = (value: Buffer): string =>
  acceptedTransaction(value).ops.flatMap((op) =>
    op.prefix === 'test' && op.type === 'put' ? op.value.toString() : [],
  )[0] ?? '?'

const seconds = (ms: number): string => `${ms / 1000}s`

/** The mode of Paxos, which also names the role; without a quorum, the mode of the election. */
const modeOf = ({ election, paxos }: Monitor): string =>
  paxos.mode === 'electing' ? election.mode : paxos.mode

type Fields = Readonly<Record<string, string>>

/** The main state of a monitor; '' for a field that it does not have. */
const standingOf = ({ election, paxos, store }: Monitor): Fields => {
  const { accepted, lastCommitted } = paxos.stored
  const last = store.get(PAXOS_PREFIX, lastCommitted.toString())
  return {
    epoch: election.mode === 'down' ? '' : `${election.epoch}`,
    quorum: election.quorum.join(),
    lastCommitted: last === undefined ? '' : `${lastCommitted} (${valueText(last)})`,
    accepted: accepted === undefined ? '' : `${lastCommitted + 1n} (${valueText(accepted.value)})`,
    lease: paxos.leaseExpireMs === 0 ? '' : `until ${seconds(paxos.leaseExpireMs)}`,
  }
}

/** Fields that are shown only when they change: the accepted proposal number, and the peers heard in the current phase. */
const progressOf = ({ election, paxos }: Monitor): Fields => ({
  acceptedPn: paxos.stored.acceptedPn.toString(),
  ackedMe: [...election.ackedMe.keys()].join(),
  lasts: paxos.collecting?.lasts.join() ?? '',
  acceptedBy: paxos.proposing?.acceptedBy.join() ?? '',
  leaseAckedBy: paxos.mode === 'leader.active' ? paxos.leaseAckedBy.join() : '',
})

/** What an event has changed, '' when nothing. */
export const changeText = (before: Monitor, after: Monitor): string => {
  const was: Fields = { ...standingOf(before), ...progressOf(before) }
  const is: Fields = { ...standingOf(after), ...progressOf(after) }
  const modes = [modeOf(before), modeOf(after)]
  const fields = Object.entries(is).filter(([name, value]) => value !== was[name] && value !== '')
  return [
    ...(modes[0] === modes[1] ? [] : [modes.join(' -> ')]),
    ...fields.map(([name, value]) => `${name} ${value}`),
    ...(was['lease'] !== '' && is['lease'] === '' ? ['no lease'] : []),
  ].join(', ')
}

const paxosText = (message: PaxosMessage): string => {
  const values = [...message.values].map(([v, value]) => `${v} (${valueText(value)})`).join(', ')
  switch (message.op) {
    case PAXOS_OP.COLLECT:
      return `COLLECT pn ${message.pn}, lastCommitted ${message.lastCommitted}`
    case PAXOS_OP.LAST:
      return `LAST pn ${message.pn}, lastCommitted ${message.lastCommitted}${values && `, values ${values}`}`
    case PAXOS_OP.BEGIN:
      return `BEGIN pn ${message.pn}, value ${values}`
    case PAXOS_OP.ACCEPT:
      return `ACCEPT pn ${message.pn}`
    case PAXOS_OP.COMMIT:
      return `COMMIT ${values}`
    case PAXOS_OP.LEASE:
      return `LEASE until ${seconds(msOfUtime(message.leaseTimestamp))}`
    case PAXOS_OP.LEASE_ACK:
      return 'LEASE_ACK'
  }
}

/** PROPOSE, COLLECT and the like. */
export const operationOf = (sent: Sent): string => messageText(sent).split(' ')[1] ?? ''

export const messageText = ({ from, to, message }: Sent): string =>
  `${from}->${to} ${'kind' in message ? `${message.kind.toUpperCase()} epoch ${message.epoch}` : paxosText(message)}`

const monitorText = (monitor: Monitor, now: number): string => {
  const fields = Object.entries(standingOf(monitor)).filter(([, value]) => value !== '')
  const readable = isReadable(monitor.paxos, now) ? ['readable'] : []
  return `${monitor.rank} ${[modeOf(monitor), ...fields.map((field) => field.join(' ')), ...readable].join(', ')}`
}

/** The state of every monitor, and the messages in flight. */
export const statusText = ({ monitors, net, now }: StoryCluster): readonly string[] => [
  ...monitors.map((monitor) => monitorText(monitor, now)),
  ...(net.length === 0 ? [] : ['under way:']),
  ...net.map((sent) => `  ${messageText(sent)}`),
]
