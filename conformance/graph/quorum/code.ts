/**
 * One complete monitor for the comparison with spec/MonQuorum.tla: the production `step` with all services, and a model of its I/O.
 *
 * The clocks are frozen, except while a monitor waits for old leases to expire. Pings, clock checks and the timers outside TIMERS are
 * dropped.
 * Each Paxos value gets an extra store operation that holds the number by which the specification identifies the value.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant, expectDefined } from '#base/assert.ts'
import { rankOfAddrs } from '#ceph/map/mon-map/rank.ts'
import { encodeMessage, decodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { eraseRange, erase, put, putU64, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { TimerName } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Jobs } from '#monitor/jobs.ts'
import { LEASE_MS_MAX } from '#monitor/lease/rule.ts'
import { monitorOf } from '#tools/harness/simulated/simulated-mon.ts'
import { monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'
import { valueNumberOp, extractValueNumbers, proposedValue } from '../paxos/value.ts'

const CEPH_LEASE_OPTIONS = { monclave_strict_lease: 'false' }
const STAMP = stampAt(Date.UTC(2027, 0))
/** How far the clock advances when the `readers` timer fires: enough for every old lease to expire. */
const LEASE_EXPIRY_WAIT_MS = 1.1 * LEASE_MS_MAX
const MODELLED_MESSAGES: ReadonlySet<Message['_tag']> = new Set(['MMonProbe', 'MMonElection', 'MMonPaxos'])
const TIMERS: ReadonlySet<TimerName> = new Set([
  'probe',
  'election',
  'propose',
  'collect',
  'accept',
  'leaseAck',
  'leaseRenew',
  'lease',
  'readers',
] as const)

export interface SentMessage {
  readonly _tag: 'Sent'
  readonly to: number
  readonly raw: RawMessage
  readonly message: Message
}

export type Write = Extract<MonitorEffect, { _tag: 'Write' }>

export interface Monitor {
  readonly rank: number
  readonly size: number
  readonly isStrict: boolean
  readonly awakeMs: number
  /** Undefined while the monitor is down. */
  readonly state: MonitorState | undefined
  readonly disk: StoreView
  /** Pending writes, and messages that wait for a durable write. */
  readonly outbox: readonly (SentMessage | Write)[]
  readonly timers: ReadonlySet<TimerName>
}

/** A monitor after an event, and the messages that it has sent. */
export type Outcome = readonly [Monitor, readonly SentMessage[]]

/** Creates the store of a cluster that has its first maps, with the specification's initial history: one value, no election. */
export const createInitialStore = (size: number): StoreView => {
  const quorum = new SimulatedQuorum({ size, seed: 1, options: CEPH_LEASE_OPTIONS })
  quorum.startAll()
  quorum.until(
    () => quorum.leader()?.state.areServicesActive === true && quorum.isQuorum(...quorum.mons.keys()),
  )
  return quorum
    .mon(0)
    .state.store.apply(
      transactionOf([
        erase('monitor', 'election_epoch'),
        erase('monitor', 'connectivity_scores'),
        eraseRange(PAXOS_PREFIX, '', '~'),
        put(PAXOS_PREFIX, '1', proposedValue(1, undefined)),
        putU64(PAXOS_PREFIX, 'first_committed', 1n),
        putU64(PAXOS_PREFIX, 'last_committed', 1n),
      ]),
    )
}

export const downMonitor = (
  { rank, size, isStrict }: Pick<Monitor, 'rank' | 'size' | 'isStrict'>,
  disk: StoreView,
): Monitor => ({
  rank,
  size,
  isStrict,
  awakeMs: STAMP.awakeMs,
  state: undefined,
  disk,
  outbox: [],
  timers: new Set(),
})

const connectionTo = (rank: number): number => rank + 1

const toSentMessages = (to: number, message: Message): readonly SentMessage[] => {
  if (!MODELLED_MESSAGES.has(message._tag)) return []
  const raw = encodeMessage(message, { tid: 0n })
  const decoded = decodeMessage(raw)
  invariant(E.isRight(decoded), `${message._tag} cannot be decoded`)
  return [{ _tag: 'Sent', to, raw, message: decoded.right }]
}

const outboxItemsOf = ({ monmap }: MonitorState, effect: MonitorEffect): Monitor['outbox'] => {
  invariant(effect._tag !== 'Exit', 'a monitor has exited')
  if (effect._tag === 'Send') return toSentMessages(effect.connection - connectionTo(0), effect.message)
  if (effect._tag === 'SendToMon') {
    invariant(
      effect.overtakes !== true || !MODELLED_MESSAGES.has(effect.message._tag),
      'a modelled message must not be sent ahead of pending writes',
    )
    return toSentMessages(rankOfAddrs(monmap, effect.addrs), effect.message)
  }
  return effect._tag === 'Write' ? [effect] : []
}

/** Adds the specification's value number to the value that a new leader is about to propose. */
const withValueNumber = (state: MonitorState): MonitorState =>
  state.extraOps.length === 0 || extractValueNumbers(state.extraOps).length > 0
    ? state
    : { ...state, extraOps: [...state.extraOps, valueNumberOp(10 * state.quorum.epoch + state.rank)] }

const handleEvent = (monitor: Monitor, unstamped: UnstampedEvent): Monitor => {
  const [state, effects] = new Jobs().runToCompletion(expectDefined(monitor.state, 'a running monitor'), {
    ...unstamped,
    ...STAMP,
    awakeMs: monitor.awakeMs,
  })
  const timers = new Set(monitor.timers)
  if (unstamped._tag === 'TimerFired') timers.delete(unstamped.timer)
  for (const effect of effects)
    if (effect._tag === 'StopTimer') timers.delete(effect.timer)
    else if (effect._tag === 'StartTimer' && TIMERS.has(effect.timer)) timers.add(effect.timer)
  const outbox = [...monitor.outbox, ...effects.flatMap((effect) => outboxItemsOf(state, effect))]
  return { ...monitor, state: withValueNumber(state), outbox, timers }
}

export const isWrite = (item: SentMessage | Write): item is Write => item._tag === 'Write'
const isDurable = (item: SentMessage | Write): boolean => isWrite(item) && item.durable

/** Sends the messages that precede the first durable write in the outbox. */
const releaseMessages = (monitor: Monitor): Outcome => {
  const { outbox } = monitor
  const firstDurable = outbox.some(isDurable) ? outbox.findIndex(isDurable) : outbox.length
  const ahead = outbox.slice(0, firstDurable)
  const released = ahead.flatMap((item) => (isWrite(item) ? [] : [item]))
  return [{ ...monitor, outbox: [...ahead.filter(isWrite), ...outbox.slice(firstDurable)] }, released]
}

const outcomes = new WeakMap<Monitor, Map<unknown, Outcome>>()

/** Caches the outcome of an event: most cluster states share their monitors with other states, and `step` is a pure function. */
const memoizeOutcome = (monitor: Monitor, event: unknown, act: () => Monitor): Outcome => {
  const outcomesByEvent = outcomes.get(monitor) ?? new Map<unknown, Outcome>()
  const outcome = outcomesByEvent.get(event) ?? releaseMessages(act())
  outcomes.set(monitor, outcomesByEvent.set(event, outcome))
  return outcome
}

export const startMonitor = (monitor: Monitor): Outcome =>
  memoizeOutcome(monitor, 'start', () => {
    const { rank, size, disk } = monitor
    const state = monitorOf(String.fromCharCode(97 + rank), rank, disk, {
      options: monitor.isStrict ? {} : CEPH_LEASE_OPTIONS,
      startedMs: STAMP.now,
    })
    const peers = Array.from({ length: size }, (_, peer) => peer).filter((peer) => peer !== rank)
    return peers.reduce(
      (next, peer) =>
        handleEvent(next, { _tag: 'ConnectionReady', connection: connectionTo(peer), peer: monPeer(peer) }),
      handleEvent({ ...monitor, state }, { _tag: 'Started' }),
    )
  })

export const receiveMessage = (monitor: Monitor, from: number, sent: SentMessage): Outcome =>
  memoizeOutcome(monitor, sent, () =>
    handleEvent(monitor, {
      _tag: 'MessageReceived',
      connection: connectionTo(from),
      raw: sent.raw,
      message: sent.message,
    }),
  )

export const fireTimer = (monitor: Monitor, timer: TimerName): Outcome =>
  memoizeOutcome(monitor, timer, () => {
    const awakeMs = monitor.awakeMs + (timer === 'readers' ? LEASE_EXPIRY_WAIT_MS : 0)
    return handleEvent({ ...monitor, awakeMs }, { _tag: 'TimerFired', timer })
  })

/** Makes the leader propose a value with this number, as if a service had a pending change. */
export const proposeValue = (monitor: Monitor, name: number): Outcome =>
  memoizeOutcome(monitor, name, () => {
    const state = {
      ...expectDefined(monitor.state, 'a leader'),
      extraOps: [valueNumberOp(name)],
      mustPropose: true,
    }
    return handleEvent({ ...monitor, state }, { _tag: 'Resume', runnable: 'requests' })
  })

const completeWrites = (monitor: Monitor, count: number): Monitor =>
  monitor.outbox
    .slice(0, count)
    .filter(isWrite)
    .reduce<Monitor>(
      (next, { write, transaction }) =>
        handleEvent({ ...next, disk: next.disk.apply(transaction) }, { _tag: 'WriteDone', write }),
      { ...monitor, outbox: monitor.outbox.slice(count) },
    )

/** Completes the oldest durable write and all writes before it; undefined when no durable write is pending. */
export const syncDisk = (monitor: Monitor): Outcome | undefined =>
  monitor.outbox.some(isDurable)
    ? memoizeOutcome(monitor, 'sync', () => completeWrites(monitor, monitor.outbox.findIndex(isDurable) + 1))
    : undefined

/** Completes all pending writes. */
export const flushWrites = (monitor: Monitor): Monitor => completeWrites(monitor, monitor.outbox.length)

/** Returns the possible outcomes of a power failure: one for each prefix of the pending writes that may have reached the disk. */
export const crashOutcomes = (monitor: Monitor): readonly Outcome[] => {
  const { disk, outbox } = monitor
  const writes = outbox.filter(isWrite)
  const diskWith = (writeCount: number): StoreView =>
    writes.slice(0, writeCount).reduce((view, { transaction }) => view.apply(transaction), disk)
  return Array.from({ length: writes.length + 1 }, (_, writeCount) =>
    memoizeOutcome(monitor, `crash ${writeCount}`, () => downMonitor(monitor, diskWith(writeCount))),
  )
}
