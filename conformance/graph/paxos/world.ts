/**
 * A cluster that runs the production Paxos handlers, as one value: monitors, stores, pending writes and messages in flight.
 *
 * This value is called a world, and a step from one world to the next is called a move. Together they implement spec/MonPaxos.tla
 * with `stepPaxos` in place of its handlers: moves have the names of the spec's actions, the bounds are the spec's constants, and a
 * world has the same canonical text (text.ts) as the spec's state. So the graph of worlds can be compared with TLC's state graph.
 *
 * Unlike the mutable clusters of test/standalone/consensus/paxos/cluster.ts and test/story/cluster.ts, a world has no clock and no other state that
 * the spec lacks.
 */
import { invariant, expectDefined } from '#base/assert.ts'
import { epoch, rank, version } from '#base/brand.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { PaxosEffect, PaxosStep, StoreEffect } from '#consensus/paxos/effect.ts'
import {
  messageEvent,
  timerEvent,
  type PaxosEvent,
  type PaxosTimer,
  type Term,
} from '#consensus/paxos/event.ts'
import { expectsEvent } from '#consensus/paxos/machine.ts'
import type { PaxosMessage } from '#consensus/paxos/message.ts'
import { isReadable } from '#consensus/paxos/readable.ts'
import { loadPaxos, PAXOS_OPTIONS, paxosLog, type PaxosState } from '#consensus/paxos/state.ts'
import type { stepPaxos } from '#consensus/paxos/step.ts'
import { armedTimers } from '#consensus/paxos/timer.ts'
import { logOf, proposedValue } from './value.ts'

/** A write, or a message that waits for a write. */
export type Outgoing = StoreEffect | Extract<PaxosEffect, { _tag: 'Send' }>

export interface PaxosWorld {
  readonly mon: readonly PaxosState[]
  /** Each monitor's store, including writes that are not on disk yet. */
  readonly view: readonly StoreView[]
  /** Each monitor's store on disk, without the pending writes. */
  readonly disk: readonly StoreView[]
  readonly outbox: readonly (readonly Outgoing[])[]
  /** net[from][to], oldest first. */
  readonly net: readonly (readonly (readonly PaxosMessage[])[])[]
  readonly elections: number
  readonly proposals: number
  readonly crashes: number
  readonly losses: number
  readonly renewals: number
  /** The numbers (see value.ts) of all values seen as committed, by version. */
  readonly chosen: readonly number[]
  readonly acked: number
  readonly exposed: number
  /** The spec's KeepLate and LeasesOutlast. */
  readonly keepsLate?: boolean
  readonly leasesOutlast?: boolean
}

export interface Election {
  readonly leader: number
  readonly quorum: readonly number[]
}

/** The constants of the spec. */
export interface PaxosBounds {
  readonly size: number
  /** The possible results of each election, in order. */
  readonly elections: readonly (readonly Election[])[]
  readonly maxProposals: number
  readonly maxCrashes: number
  readonly maxLosses: number
  readonly maxRenewals: number
  readonly trims: boolean
  readonly timeouts: boolean
}

/** An action of the spec with the monitor that takes it, and the world it leads to. */
export type PaxosMove = readonly [{ readonly action: string; readonly node: number }, PaxosWorld]

/** The handlers under test, or a mutant that the checks must detect. */
export type StepPaxos = typeof stepPaxos

/** All events have this time, so a lease never expires by the clock. */
const NOW_MS = 1

export const initialPaxosWorld = (size: number): PaxosWorld => ({
  mon: Array.from({ length: size }, () => loadPaxos(StoreView.empty)),
  view: Array.from({ length: size }, () => StoreView.empty),
  disk: Array.from({ length: size }, () => StoreView.empty),
  outbox: Array.from({ length: size }, () => []),
  net: Array.from({ length: size }, () => Array.from({ length: size }, () => [])),
  elections: 0,
  proposals: 0,
  crashes: 0,
  losses: 0,
  renewals: 0,
  chosen: [],
  acked: 0,
  exposed: 0,
})

const withItem = <A>(items: readonly A[], at: number, item: A): readonly A[] =>
  items.map((old, index) => (index === at ? item : old))

export const newestEpoch = (world: PaxosWorld): number => 2 * world.elections

/** Whether a monitor has a lease. As in the spec, leases of earlier epochs count only if `leasesOutlast` is set. */
export const hasLease = (world: PaxosWorld, node: number): boolean => {
  const { leaseExpireMs, term } = expectDefined(world.mon[node], 'a monitor')
  return leaseExpireMs > NOW_MS && (world.leasesOutlast === true || term.epoch === newestEpoch(world))
}

/** Whether the code would serve a read, with the lease that `hasLease` grants. */
export const mayRead = (world: PaxosWorld, node: number): boolean => {
  const state = expectDefined(world.mon[node], 'a monitor')
  return isReadable({ ...state, leaseExpireMs: hasLease(world, node) ? NOW_MS + 1 : 0 }, NOW_MS)
}

const isDurable = (item: Outgoing): boolean => item._tag === 'Store' && item.durable

/** Sends the messages before the first durable write; non-durable writes delay no message. */
const releaseMessages = (world: PaxosWorld, node: number, outbox: readonly Outgoing[]): PaxosWorld => {
  const firstDurable = outbox.findIndex(isDurable)
  const unblocked = firstDurable < 0 ? outbox : outbox.slice(0, firstDurable)
  let queues = expectDefined(world.net[node], 'the queues of a monitor')
  for (const item of unblocked)
    if (item._tag === 'Send')
      queues = withItem(queues, item.to, [...expectDefined(queues[item.to], 'a queue'), item.message])
  const kept = [
    ...unblocked.filter(({ _tag }) => _tag === 'Store'),
    ...(firstDurable < 0 ? [] : outbox.slice(firstDurable)),
  ]
  return { ...world, outbox: withItem(world.outbox, node, kept), net: withItem(world.net, node, queues) }
}

// Runs an event, and the restart that it may request. The view includes each write at once.
const run = (world: PaxosWorld, node: number, event: PaxosEvent, step: StepPaxos): PaxosWorld => {
  const before = expectDefined(world.mon[node], 'a monitor')
  const log = paxosLog(expectDefined(world.view[node], 'a view'))
  const [after, effects]: PaxosStep = step(before, event, { log, options: PAXOS_OPTIONS })
  const writesAndSends = effects.filter((effect) => effect._tag === 'Store' || effect._tag === 'Send')
  const view = writesAndSends.reduce(
    (current, effect) => (effect._tag === 'Store' ? current.apply(transactionOf(effect.ops)) : current),
    expectDefined(world.view[node], 'a view'),
  )
  const acked = effects.reduce(
    (most, effect) => (effect._tag === 'ProposalCommitted' ? Math.max(most, Number(effect.version)) : most),
    world.acked,
  )
  const next: PaxosWorld = {
    ...releaseMessages({ ...world, mon: withItem(world.mon, node, after) }, node, [
      ...expectDefined(world.outbox[node], 'an outbox'),
      ...writesAndSends,
    ]),
    view: withItem(world.view, node, view),
    acked,
  }
  return effects.some(({ _tag }) => _tag === 'CallBootstrap')
    ? run(next, node, { _tag: 'Restart', now: NOW_MS }, step)
    : next
}

// Removes the messages that their receivers will always ignore, and records committed and readable versions.
const withHistory = (world: PaxosWorld): PaxosWorld => {
  const net = world.net.map((queues) =>
    queues.map((queue, to) =>
      queue.filter(({ epoch: e }) => world.keepsLate === true || e === world.mon[to]?.term.epoch),
    ),
  )
  const logs = world.mon.map((state, node) => logOf(state.stored, expectDefined(world.view[node], 'a view')))
  const longest = logs.find(({ last }) => last > world.chosen.length)
  const chosen =
    longest === undefined
      ? world.chosen
      : [...world.chosen.slice(0, longest.last - longest.values.length), ...longest.values]
  const reads = world.mon.map((state, node) =>
    mayRead(world, node) ? Number(state.stored.lastCommitted) : 0,
  )
  return { ...world, net, chosen, exposed: Math.max(world.exposed, world.acked, ...reads) }
}

const ACTION_OF: Readonly<Record<number, string>> = {
  [PAXOS_OP.COLLECT]: 'HandleCollect',
  [PAXOS_OP.LAST]: 'HandleLast',
  [PAXOS_OP.BEGIN]: 'HandleBegin',
  [PAXOS_OP.ACCEPT]: 'HandleAccept',
  [PAXOS_OP.COMMIT]: 'HandleCommit',
  [PAXOS_OP.LEASE]: 'HandleLease',
  [PAXOS_OP.LEASE_ACK]: 'HandleLeaseAck',
}

const deliveryMoves = (world: PaxosWorld, step: StepPaxos): readonly PaxosMove[] =>
  world.net.flatMap((queues, from) =>
    queues.flatMap((queue, to): readonly PaxosMove[] => {
      const [message] = queue
      if (message === undefined) return []
      const state = expectDefined(world.mon[to], 'a monitor')
      const event = messageEvent(rank(from), message, Buffer.alloc(0), NOW_MS)
      const isHandled = expectsEvent(state.mode, event._tag) && message.epoch === state.term.epoch
      const afterDequeue = { ...world, net: withItem(world.net, from, withItem(queues, to, queue.slice(1))) }
      const next = run(afterDequeue, to, event, step)
      const action = isHandled ? expectDefined(ACTION_OF[message.op], 'an action') : 'Ignore'
      return [[{ action, node: to }, next]]
    }),
  )

const lossMoves = (world: PaxosWorld, bounds: PaxosBounds): readonly PaxosMove[] =>
  world.losses >= bounds.maxLosses
    ? []
    : world.net.flatMap((queues, from) =>
        queues.flatMap((queue, to): readonly PaxosMove[] => {
          if (queue.length === 0) return []
          const net = withItem(world.net, from, withItem(queues, to, queue.slice(1)))
          return [
            [
              { action: 'Lose', node: to },
              { ...world, net, losses: world.losses + 1 },
            ],
          ]
        }),
      )

const completesBegin = (state: PaxosState, write: StoreEffect): boolean =>
  write.then?._tag === 'BeginWritten' &&
  write.then.epoch === state.term.epoch &&
  expectsEvent(state.mode, 'BeginWritten')

const syncMoves = (world: PaxosWorld, node: number, step: StepPaxos): readonly PaxosMove[] => {
  const outbox = expectDefined(world.outbox[node], 'an outbox')
  const end = outbox.findIndex(isDurable)
  const write = outbox[end]
  if (write?._tag !== 'Store') return []
  const disk = outbox
    .slice(0, end + 1)
    .reduce(
      (current, item) => (item._tag === 'Store' ? current.apply(transactionOf(item.ops)) : current),
      expectDefined(world.disk[node], 'a disk'),
    )
  const written: PaxosWorld = { ...world, disk: withItem(world.disk, node, disk) }
  const released = releaseMessages(
    { ...written, outbox: withItem(written.outbox, node, []) },
    node,
    outbox.slice(end + 1),
  )
  const action = completesBegin(expectDefined(world.mon[node], 'a monitor'), write) ? 'BeginWritten' : 'Sync'
  const next = write.then === undefined ? released : run(released, node, { ...write.then, now: NOW_MS }, step)
  return [[{ action, node }, next]]
}

const crashMoves = (world: PaxosWorld, node: number, bounds: PaxosBounds): readonly PaxosMove[] => {
  const outbox = expectDefined(world.outbox[node], 'an outbox')
  const idle = world.mon[node]?.mode === 'electing' && outbox.length === 0
  if (world.crashes >= bounds.maxCrashes || idle) return []
  const writes = outbox.filter((item) => item._tag === 'Store')
  return Array.from({ length: writes.length + 1 }, (_, keptCount): PaxosMove => {
    const disk = writes
      .slice(0, keptCount)
      .reduce(
        (current, { ops }) => current.apply(transactionOf(ops)),
        expectDefined(world.disk[node], 'a disk'),
      )
    return [
      { action: 'Crash', node },
      {
        ...world,
        mon: withItem(world.mon, node, loadPaxos(disk)),
        view: withItem(world.view, node, disk),
        disk: withItem(world.disk, node, disk),
        outbox: withItem(world.outbox, node, []),
        net: world.net.map((queues) => withItem(queues, node, [])),
        crashes: world.crashes + 1,
      },
    ]
  })
}

const electionMoves = (world: PaxosWorld, bounds: PaxosBounds, step: StepPaxos): readonly PaxosMove[] =>
  (bounds.elections[world.elections] ?? []).map(({ leader, quorum }): PaxosMove => {
    const term = (member: number): Term => ({
      epoch: epoch(newestEpoch(world) + 2),
      rank: rank(member),
      leader: rank(leader),
      quorum: quorum.map(rank),
      monCount: bounds.size,
    })
    const next = quorum.reduce((current, member): PaxosWorld => {
      const afterRestart = run(current, member, { _tag: 'Restart', now: NOW_MS }, step)
      const _tag = member === leader ? 'LeaderInit' : 'PeonInit'
      return run(afterRestart, member, { _tag, term: term(member), now: NOW_MS }, step)
    }, world)
    return [
      { action: 'Elect', node: leader },
      { ...next, elections: world.elections + 1 },
    ]
  })

const proposalMoves = (
  world: PaxosWorld,
  node: number,
  bounds: PaxosBounds,
  step: StepPaxos,
): readonly PaxosMove[] => {
  const state = expectDefined(world.mon[node], 'a monitor')
  if (state.mode !== 'leader.active' || world.proposals >= bounds.maxProposals) return []
  const { firstCommitted, lastCommitted } = state.stored
  const kinds = bounds.trims && lastCommitted > firstCommitted ? [false, true] : [false]
  return kinds.map((trims): PaxosMove => {
    const value = proposedValue(
      world.proposals + 1,
      trims ? { firstCommitted, end: lastCommitted } : undefined,
    )
    const next = run(world, node, { _tag: 'Propose', value, now: NOW_MS }, step)
    return [
      { action: 'Propose', node },
      { ...next, proposals: world.proposals + 1 },
    ]
  })
}

const completionMoves = (world: PaxosWorld, node: number, step: StepPaxos): readonly PaxosMove[] => {
  const { mode, stored, term } = expectDefined(world.mon[node], 'a monitor')
  const next = version(stored.lastCommitted + 1n)
  const moves: PaxosMove[] = []
  if (expectsEvent(mode, 'CommitWritten')) {
    const event: PaxosEvent = { _tag: 'CommitWritten', epoch: term.epoch, version: next, now: NOW_MS }
    moves.push([{ action: 'CommitWritten', node }, run(world, node, event, step)])
  }
  if (expectsEvent(mode, 'RefreshDone')) {
    const event: PaxosEvent = {
      _tag: 'RefreshDone',
      epoch: term.epoch,
      version: stored.lastCommitted,
      now: NOW_MS,
    }
    moves.push([{ action: 'RefreshDone', node }, run(world, node, event, step)])
  }
  return moves
}

const timerMoves = (
  world: PaxosWorld,
  node: number,
  bounds: PaxosBounds,
  step: StepPaxos,
): readonly PaxosMove[] => {
  const isAllowed = (timer: PaxosTimer): boolean =>
    timer === 'leaseRenew' ? world.renewals < bounds.maxRenewals : bounds.timeouts
  return armedTimers(expectDefined(world.mon[node], 'a monitor'))
    .filter(isAllowed)
    .map((timer): PaxosMove => {
      const event = timerEvent(timer, NOW_MS)
      const next = run(world, node, event, step)
      const renewals = world.renewals + (timer === 'leaseRenew' ? 1 : 0)
      return [
        { action: event._tag, node },
        { ...next, renewals },
      ]
    })
}

/** Every move of the spec that is enabled in `world`, with the world it leads to. */
export const paxosSuccessors = (
  world: PaxosWorld,
  bounds: PaxosBounds,
  step: StepPaxos,
): readonly PaxosMove[] => {
  invariant(world.mon.length === bounds.size, 'the world has another size than its bounds')
  const moves = [
    ...electionMoves(world, bounds, step),
    ...deliveryMoves(world, step),
    ...lossMoves(world, bounds),
    ...world.mon.flatMap((_, node) => [
      ...proposalMoves(world, node, bounds, step),
      ...syncMoves(world, node, step),
      ...completionMoves(world, node, step),
      ...timerMoves(world, node, bounds, step),
      ...crashMoves(world, node, bounds),
    ]),
  ]
  return moves.map(([move, next]): PaxosMove => [move, withHistory(next)])
}
