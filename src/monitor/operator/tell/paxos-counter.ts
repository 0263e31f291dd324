/**
 * Updates the `paxos.*` counters. A write's duration is measured from the step that requests it to the event that reports its completion.
 *
 * Source: ceph src/mon/Paxos.cc, the uses of `logger`.
 */
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import type { PaxosEffect, StoreEffect } from '#consensus/paxos/effect.ts'
import type { PaxosEvent } from '#consensus/paxos/event.ts'
import type { PaxosMessage } from '#consensus/paxos/message.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { AveragePath, CounterPath } from './counter-table.ts'

const COUNTER_OF_EVENT: { readonly [T in PaxosEvent['_tag']]?: CounterPath } = {
  LeaderInit: 'paxos.start_leader',
  PeonInit: 'paxos.start_peon',
  Restart: 'paxos.restart',
  CollectTimeout: 'paxos.collect_timeout',
  AcceptTimeout: 'paxos.accept_timeout',
  LeaseAckTimeout: 'paxos.lease_ack_timeout',
  LeaseTimeout: 'paxos.lease_timeout',
}

/** The counters of one kind of write. */
interface WriteCounters {
  readonly count: CounterPath
  readonly keys?: AveragePath
  readonly bytes?: AveragePath
  readonly latency: AveragePath
}

const writeCounters = (name: 'begin' | 'commit' | 'store_state' | 'collect'): WriteCounters => ({
  count: `paxos.${name}`,
  keys: `paxos.${name}_keys`,
  bytes: `paxos.${name}_bytes`,
  latency: `paxos.${name}_latency`,
})

const BEGIN = writeCounters('begin')
const COMMIT = writeCounters('commit')
const STORE_STATE = writeCounters('store_state')
const COLLECT = writeCounters('collect')
const NEW_PN: WriteCounters = { count: 'paxos.new_pn', latency: 'paxos.new_pn_latency' }

const writeCountersOf = (event: PaxosEvent['_tag'], { then, durable }: StoreEffect): WriteCounters => {
  if (event === 'HandleBegin' || then?._tag === 'BeginWritten') return BEGIN
  if (then?._tag === 'CommitWritten') return COMMIT
  if (event === 'HandleCollect') return COLLECT
  // A new proposal number is written durably; committed values from peers are not.
  return durable ? NEW_PN : STORE_STATE
}

/** The counter to which the duration of this write is added. */
export const latencyCounterOf = (event: PaxosEvent, effect: StoreEffect): AveragePath =>
  writeCountersOf(event._tag, effect).latency

const countWrite = (turn: Turn, event: PaxosEvent['_tag'], effect: StoreEffect): void => {
  const kind = writeCountersOf(event, effect)
  turn.count(kind.count)
  if (event === 'HandleCommit') turn.count('paxos.commit')
  if (kind === NEW_PN && turn.state.paxos.collecting?.uncommitted !== undefined)
    turn.count('paxos.collect_uncommitted')
  if (kind.keys !== undefined) turn.measure(kind.keys, effect.ops.length)
  if (kind.bytes !== undefined) turn.measure(kind.bytes, bytesOf(effect))
}

const bytesOf = ({ ops }: StoreEffect): number =>
  ops.reduce((sum, op) => sum + ('value' in op ? op.value.length : 0), 0)

/** Counts the committed values that are sent to a peer that lacks them, and the uncommitted value in a LAST, if any. */
const countSent = (
  turn: Turn,
  event: PaxosEvent['_tag'],
  { op, values, lastCommitted }: PaxosMessage,
): void => {
  const isReply = event === 'HandleCollect' && op === PAXOS_OP.LAST
  if (!isReply && !(event === 'HandleLast' && op === PAXOS_OP.COMMIT)) return
  const sharedValues = [...values].filter(([version]) => version <= lastCommitted)
  if (isReply && sharedValues.length < values.size) turn.count('paxos.collect_uncommitted')
  if (sharedValues.length === 0) return
  turn.count('paxos.share_state')
  turn.measure('paxos.share_state_keys', sharedValues.length)
  turn.measure(
    'paxos.share_state_bytes',
    sharedValues.reduce((sum, [, value]) => sum + value.length, 0),
  )
}

/** Counts a Paxos event and its effects. */
export const countPaxos = (turn: Turn, { _tag }: PaxosEvent, effects: readonly PaxosEffect[]): void => {
  const path = COUNTER_OF_EVENT[_tag]
  if (path !== undefined) turn.count(path)
  for (const effect of effects)
    if (effect._tag === 'Refresh') turn.count('paxos.refresh')
    else if (effect._tag === 'Store') countWrite(turn, _tag, effect)
    else if (effect._tag === 'Send') countSent(turn, _tag, effect.message)
}
