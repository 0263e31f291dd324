/**
 * Implements spec/MonQuorum.tla with the production `step` in place of its handlers. This file supplies the monitors' environment: the
 * network and the faults. A timer can fire only if the code has started it. A world is one state of the whole cluster, and a move is a
 * step between worlds.
 */
import { expectDefined } from '#base/assert.ts'
import { PROBE_OP } from '#ceph/message/mon-probe.ts'
import { logOf } from '../paxos/value.ts'
import {
  crashOutcomes,
  createInitialStore,
  downMonitor,
  fireTimer,
  flushWrites,
  type Monitor,
  type Outcome,
  proposeValue,
  receiveMessage,
  type SentMessage,
  startMonitor,
  syncDisk,
} from './code.ts'

/** The constants of spec/MCMonQuorum.tla. */
export interface QuorumBounds {
  readonly size: number
  readonly isStrict: boolean
  readonly isolated: readonly number[]
  readonly maxEpoch: number
  readonly script: readonly string[]
  readonly maxFaults: number
}

export interface QuorumWorld {
  readonly mon: readonly Monitor[]
  /** The messages in flight: net[from][to], oldest first. */
  readonly net: readonly (readonly (readonly SentMessage[])[])[]
  readonly faults: number
  readonly chosen: readonly number[]
}

type Move = readonly [{ readonly action: string }, QuorumWorld]

/** Updates a monitor, and queues the messages that it has sent to running monitors. See `ApplyStep` in spec/MonQuorum.tla. */
const withOutcome = (world: QuorumWorld, [monitor, sent]: Outcome): QuorumWorld => {
  const { rank, state } = monitor
  const mon = world.mon.with(rank, monitor)
  const row = expectDefined(world.net[rank], 'the queues of a monitor').map((queue, to) =>
    mon[to]?.state === undefined || sent.length === 0
      ? queue
      : [...queue, ...sent.filter((message) => message.to === to)],
  )
  const hasNewCommit = state !== undefined && state.paxos.stored.lastCommitted > world.chosen.length
  const chosen = hasNewCommit ? logOf(state.paxos.stored, state.store).values : world.chosen
  return { mon, net: world.net.with(rank, row), faults: world.faults, chosen }
}

const withQueue = (
  world: QuorumWorld,
  from: number,
  to: number,
  queue: readonly SentMessage[],
): QuorumWorld => ({
  ...world,
  net: world.net.with(from, expectDefined(world.net[from], 'the queues of a monitor').with(to, queue)),
})

const actionOf = ({ message }: SentMessage): string => {
  if (message._tag === 'MMonProbe') return message.op === PROBE_OP.PROBE ? 'HandleProbe' : 'HandleProbeReply'
  return message._tag === 'MMonElection' ? 'HandleElection' : 'HandlePaxos'
}

/** The moves that are not faults. Deliveries come before writes, because in that order the first election needs only one epoch. */
function* ordinaryMoves(world: QuorumWorld, isolated: readonly number[] = []): Generator<Move> {
  for (const monitor of world.mon)
    for (const [from, queues] of world.net.entries()) {
      const [head, ...rest] = queues[monitor.rank] ?? []
      if (head === undefined || isolated.includes(monitor.rank)) continue
      const next = withOutcome(
        withQueue(world, from, monitor.rank, rest),
        receiveMessage(monitor, from, head),
      )
      yield [{ action: actionOf(head) }, next]
    }
  for (const monitor of world.mon) {
    const outcome = syncDisk(monitor)
    if (outcome !== undefined) yield [{ action: 'WriteDone' }, withOutcome(world, outcome)]
    if (monitor.timers.has('readers'))
      yield [{ action: 'ReadersExpire' }, withOutcome(world, fireTimer(monitor, 'readers'))]
  }
}

function* faultMoves(
  before: QuorumWorld,
  monitor: Monitor,
  isAllowed: (kind: string) => boolean,
): Generator<Move> {
  const world = { ...before, faults: before.faults + 1 }
  const { rank, state, timers } = monitor
  if (state === undefined) {
    if (isAllowed('Start')) yield [{ action: 'Start' }, withOutcome(world, startMonitor(monitor))]
    return
  }
  for (const timer of timers)
    if (timer !== 'readers' && isAllowed(timer))
      yield [{ action: 'TimerFired' }, withOutcome(world, fireTimer(monitor, timer))]
  if (state.paxos.mode === 'leader.active' && isAllowed('Propose'))
    yield [{ action: 'Propose' }, withOutcome(world, proposeValue(monitor, 1000 + before.faults))]
  for (const [from, queues] of isAllowed('Lose') ? world.net.entries() : []) {
    const [head, ...rest] = queues[rank] ?? []
    if (head !== undefined) yield [{ action: 'Lose' }, withQueue(world, from, rank, rest)]
  }
  for (const outcome of isAllowed('Crash') ? crashOutcomes(monitor) : [])
    yield [
      { action: 'Crash' },
      withOutcome({ ...world, net: world.net.map((queues) => queues.with(rank, [])) }, outcome),
    ]
}

export const quorumSuccessors = (world: QuorumWorld, bounds: QuorumBounds): readonly Move[] => {
  const moves = [...ordinaryMoves(world, bounds.isolated)]
  const number = world.faults + 1
  const scripted = bounds.script.filter((line) => line.startsWith(`${number} `))
  for (const monitor of number <= bounds.maxFaults ? world.mon : []) {
    const isAllowed = (kind: string): boolean =>
      scripted.length === 0 || scripted.includes(`${number} ${kind} ${monitor.rank}`)
    moves.push(...faultMoves(world, monitor, isAllowed))
  }
  return moves.filter(([, { mon }]) =>
    mon.every(({ state }) => (state?.election.epoch ?? 0) <= bounds.maxEpoch),
  )
}

/** The state after all monitors have started and no message or write is pending any more. */
export const initialQuorumWorld = ({ size, isStrict }: QuorumBounds): QuorumWorld => {
  const disk = createInitialStore(size)
  const started = Array.from({ length: size }, (_, rank) =>
    startMonitor(downMonitor({ rank, size, isStrict }, disk)),
  )
  const mon = started.map(([monitor]) => monitor)
  let world = started.reduce(withOutcome, {
    mon,
    net: mon.map(() => mon.map(() => [])),
    faults: 0,
    chosen: [],
  })
  for (;;) {
    const [move] = ordinaryMoves(world)
    if (move === undefined) return { ...world, mon: world.mon.map(flushWrites) }
    world = move[1]
  }
}
