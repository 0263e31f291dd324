/**
 * Builds the Paxos lines of a trace: the parts of the state, the event and the effects that the TLA+ specification models.
 *
 * Versions and proposal numbers are decimal text. A value is shown as its length and checksum, a lease as a boolean.
 */
import { crc32c, CRC_SEED } from '#ceph/codec/crc32c.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { u64Of } from '#ceph/store/key.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { TraceStep } from '../trace/record.ts'
import type { PaxosEffect } from './effect.ts'
import type { PaxosEvent } from './event.ts'
import type { PaxosMessage } from './message.ts'
import { PAXOS_PREFIX, type PaxosState } from './state.ts'

type Fields = TraceStep['before']

/** Identifies a value by its length and checksum. Equal results mean equal bytes, unless the checksums collide. */
export const valueFingerprint = (value: Buffer): string => `${value.length}:${crc32c(CRC_SEED, value)}`

/** Projects the state onto the fields that a trace records. */
export const projectPaxos = ({ mode, stored, term, ...state }: PaxosState): Fields => ({
  mode,
  rank: term.rank,
  epoch: term.epoch,
  leader: mode === 'electing' || mode === 'shutdown' ? null : term.leader,
  quorum: [...term.quorum],
  firstCommitted: stored.firstCommitted.toString(),
  lastCommitted: stored.lastCommitted.toString(),
  lastPn: stored.lastPn.toString(),
  acceptedPn: stored.acceptedPn.toString(),
  accepted:
    stored.accepted === undefined
      ? null
      : { pn: stored.accepted.pn.toString(), value: valueFingerprint(stored.accepted.value) },
  lasts: [...(state.collecting?.lasts ?? [])],
  peers: (state.collecting?.peers ?? []).map((peer) => [peer.rank, peer.lastCommitted.toString()]),
  uncommitted:
    state.collecting?.uncommitted === undefined
      ? null
      : {
          version: state.collecting.uncommitted.version.toString(),
          pn: state.collecting.uncommitted.pn.toString(),
          value: valueFingerprint(state.collecting.uncommitted.value),
        },
  acceptedBy: [...(state.proposing?.acceptedBy ?? [])],
  leaseAckedBy: [...state.leaseAckedBy],
  lease: state.leaseExpireMs > 0,
})

const OP_NAMES = new Map<number, string>(Object.entries(PAXOS_OP).map(([name, op]) => [op, name]))

const opName = (op: number): string => OP_NAMES.get(op) ?? String(op)

const messageFields = (message: PaxosMessage): Fields => ({
  epoch: message.epoch,
  firstCommitted: message.firstCommitted.toString(),
  lastCommitted: message.lastCommitted.toString(),
  pn: message.pn.toString(),
  uncommittedPn: message.uncommittedPn.toString(),
  values: [...message.values].map(([v, value]) => [v.toString(), valueFingerprint(value)]),
})

/** Returns the fields of an event that the specification models. */
export const toTraceArgs = (event: PaxosEvent): Fields => {
  switch (event._tag) {
    case 'LeaderInit':
    case 'PeonInit':
      return {
        epoch: event.term.epoch,
        rank: event.term.rank,
        leader: event.term.leader,
        quorum: [...event.term.quorum],
        monCount: event.term.monCount,
      }
    case 'Propose':
      return { value: valueFingerprint(event.value) }
    case 'BeginWritten':
    case 'CommitWritten':
    case 'RefreshDone':
      return { epoch: event.epoch, version: event.version.toString() }
    case 'HandleCollect':
    case 'HandleLast':
    case 'HandleBegin':
    case 'HandleAccept':
    case 'HandleCommit':
    case 'HandleLease':
    case 'HandleLeaseAck':
      return { from: event.from, ...messageFields(event.message) }
    case 'Restart':
    case 'Shutdown':
    case 'CollectTimeout':
    case 'AcceptTimeout':
    case 'LeaseAckTimeout':
    case 'LeaseRenewTimeout':
    case 'LeaseTimeout':
      return {}
  }
}

const VERSION_KEY = /^[0-9]+$/

// Returns the `paxos` keys that `ops` write: numbers as decimal text, and values as length and checksum.
const writtenKeys = (ops: readonly Op[]): Fields =>
  Object.fromEntries(
    ops.flatMap((op) => {
      if (op.prefix !== PAXOS_PREFIX || op.type !== 'put') return []
      return [[op.key, VERSION_KEY.test(op.key) ? valueFingerprint(op.value) : u64Of(op.value).toString()]]
    }),
  )

/** Returns the trace representation of an effect's write, message or commit notification. */
export const toTraceOutputs = (effect: PaxosEffect): readonly Fields[] => {
  switch (effect._tag) {
    case 'Store':
      return [{ kind: 'write', durable: effect.durable, keys: writtenKeys(effect.ops) }]
    case 'Send':
      return [{ kind: opName(effect.message.op), to: effect.to, ...messageFields(effect.message) }]
    case 'ProposalCommitted':
      return [{ kind: 'committed', version: effect.version.toString() }]
    case 'StartTimer':
    case 'StopTimer':
    case 'Refresh':
    case 'ProposalAbandoned':
    case 'Active':
    case 'Readable':
    case 'Writeable':
    case 'PeerFeatures':
    case 'FutureTimestamp':
    case 'CallBootstrap':
      return []
  }
}

/** Changes to the store that Paxos did not make: a store sync has replaced the store, or has cleared it in preparation. */
export type StoreAction = 'StoreReplaced' | 'StoreDropped'

/** Returns the trace line of a `StoreAction`; null if the Paxos state is unchanged. */
export const storeStep = (action: StoreAction, before: PaxosState, after: PaxosState): TraceStep | null => {
  const [fieldsBefore, fieldsAfter] = [projectPaxos(before), projectPaxos(after)]
  if (JSON.stringify(fieldsBefore) === JSON.stringify(fieldsAfter)) return null
  return { machine: 'paxos', action, args: {}, before: fieldsBefore, after: fieldsAfter, out: [] }
}

/**
 * Returns the trace line of one step, or null when the step had no effect.
 *
 * A received message always has a line, even when it is ignored: otherwise it would seem to be in flight for ever.
 */
export const paxosTraceStep = (
  event: PaxosEvent,
  before: PaxosState,
  after: PaxosState,
  effects: readonly PaxosEffect[],
): TraceStep | null => {
  const projections = [projectPaxos(before), projectPaxos(after)] as const
  const out = effects.flatMap(toTraceOutputs)
  const isIdle =
    !('message' in event) &&
    out.length === 0 &&
    JSON.stringify(projections[0]) === JSON.stringify(projections[1])
  // A timeout changes nothing itself, but is the reason for the Restart that follows.
  const endsTerm = effects.some(({ _tag }) => _tag === 'CallBootstrap')
  if (isIdle && !endsTerm) return null
  return {
    machine: 'paxos',
    action: event._tag,
    args: toTraceArgs(event),
    before: projections[0],
    after: projections[1],
    out,
  }
}
