/**
 * Implements spec/MonQuorum.tla with the production `step` in place of its handlers. This file supplies the monitors' environment: the
 * network and the faults. A timer can fire only if the code has started it. A world is one state of the whole cluster, and a move is a
 * step between worlds.
 */
import { known } from '../../src/base/assert.ts'
import { PROBE_OP } from '../../src/message/mon-probe.ts'
import { logOf } from '../paxos/value.ts'
import {
  crashes,
  createdStore,
  downMonitor,
  fires,
  flushes,
  type Monitor,
  type Outcome,
  proposes,
  receives,
  type Sent,
  starts,
  syncs,
} from './code.ts'

/** The constants of spec/MCMonQuorum.tla. */
export interface QuorumBounds {
  readonly size: number
  readonly isStrict: boolean
  readonly isolated: readonly number[]
  readonly maxEpoch: number
  readonly script: readonly string[]
  readonly maxTroubles: number
}

export interface QuorumWorld {
  readonly mon: readonly Monitor[]
  /** The messages in flight: net[from][to], oldest first. */
  readonly net: readonly (readonly (readonly Sent[])[])[]
  readonly troubles: number
  readonly chosen: readonly number[]
}

type Move = readonly [{ readonly action: string }, QuorumWorld]

/** Updates a monitor, and queues the messages that it has sent to running monitors. Source: spec/MonQuorum.tla Take. */
const take = (world: QuorumWorld, [monitor, sent]: Outcome): QuorumWorld => {
  const { rank, state } = monitor
  const mon = world.mon.with(rank, monitor)
  const row = known(world.net[rank], 'the queues of a monitor').map((queue, to) =>
    mon[to]?.state === undefined || sent.length === 0
      ? queue
      : [...queue, ...sent.filter((one) => one.to === to)],
  )
  const isNews = state !== undefined && state.paxos.stored.lastCommitted > world.chosen.length
  const chosen = isNews ? logOf(state.paxos.stored, state.store).values : world.chosen
  return { mon, net: world.net.with(rank, row), troubles: world.troubles, chosen }
}

const withQueue = (world: QuorumWorld, from: number, to: number, queue: readonly Sent[]): QuorumWorld => ({
  ...world,
  net: world.net.with(from, known(world.net[from], 'the queues of a monitor').with(to, queue)),
})

const actionOf = ({ message }: Sent): string => {
  if (message._tag === 'MMonProbe') return message.op === PROBE_OP.PROBE ? 'HandleProbe' : 'HandleProbeReply'
  return message._tag === 'MMonElection' ? 'HandleElection' : 'HandlePaxos'
}

/** The moves that are not faults. Deliveries come before writes, because in that order the first election needs only one epoch. */
function* ordinaryMoves(world: QuorumWorld, isolated: readonly number[] = []): Generator<Move> {
  for (const monitor of world.mon)
    for (const [from, queues] of world.net.entries()) {
      const [head, ...rest] = queues[monitor.rank] ?? []
      if (head === undefined || isolated.includes(monitor.rank)) continue
      const next = take(withQueue(world, from, monitor.rank, rest), receives(monitor, from, head))
      yield [{ action: actionOf(head) }, next]
    }
  for (const monitor of world.mon) {
    const outcome = syncs(monitor)
    if (outcome !== undefined) yield [{ action: 'WriteDone' }, take(world, outcome)]
    if (monitor.timers.has('readers'))
      yield [{ action: 'ReadersExpire' }, take(world, fires(monitor, 'readers'))]
  }
}

function* troublesOf(before: QuorumWorld, monitor: Monitor, may: (kind: string) => boolean): Generator<Move> {
  const world = { ...before, troubles: before.troubles + 1 }
  const { rank, state, timers } = monitor
  if (state === undefined) {
    if (may('Start')) yield [{ action: 'Start' }, take(world, starts(monitor))]
    return
  }
  for (const timer of timers)
    if (timer !== 'readers' && may(timer))
      yield [{ action: 'TimerFired' }, take(world, fires(monitor, timer))]
  if (state.paxos.mode === 'leader.active' && may('Propose'))
    yield [{ action: 'Propose' }, take(world, proposes(monitor, 1000 + before.troubles))]
  for (const [from, queues] of may('Lose') ? world.net.entries() : []) {
    const [head, ...rest] = queues[rank] ?? []
    if (head !== undefined) yield [{ action: 'Lose' }, withQueue(world, from, rank, rest)]
  }
  for (const outcome of may('Crash') ? crashes(monitor) : [])
    yield [
      { action: 'Crash' },
      take({ ...world, net: world.net.map((queues) => queues.with(rank, [])) }, outcome),
    ]
}

export const quorumSuccessors = (world: QuorumWorld, bounds: QuorumBounds): readonly Move[] => {
  const moves = [...ordinaryMoves(world, bounds.isolated)]
  const number = world.troubles + 1
  const scripted = bounds.script.filter((line) => line.startsWith(`${number} `))
  for (const monitor of number <= bounds.maxTroubles ? world.mon : []) {
    const may = (kind: string): boolean =>
      scripted.length === 0 || scripted.includes(`${number} ${kind} ${monitor.rank}`)
    moves.push(...troublesOf(world, monitor, may))
  }
  return moves.filter(([, { mon }]) =>
    mon.every(({ state }) => (state?.election.epoch ?? 0) <= bounds.maxEpoch),
  )
}

/** The state after all monitors have started and no message or write is pending any more. */
export const initialQuorumWorld = ({ size, isStrict }: QuorumBounds): QuorumWorld => {
  const disk = createdStore(size)
  const started = Array.from({ length: size }, (_, rank) =>
    starts(downMonitor({ rank, size, isStrict }, disk)),
  )
  const mon = started.map(([monitor]) => monitor)
  let world = started.reduce(take, { mon, net: mon.map(() => mon.map(() => [])), troubles: 0, chosen: [] })
  for (;;) {
    const [move] = ordinaryMoves(world)
    if (move === undefined) return { ...world, mon: world.mon.map(flushes) }
    world = move[1]
  }
}
