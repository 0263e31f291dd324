/**
 * A cluster that runs the production handlers: its monitors, their stores and the messages between them, as one value.
 *
 * This value is called a world, and a step from one world to the next is called a move. Together they implement spec/MonElection.tla
 * with `electionStep` in place of its handlers: moves have the names of the spec's actions, the bounds are the spec's constants, and
 * a world has the same canonical text as the spec's state. So the graph of worlds can be compared with TLC's state graph, and a trace
 * can be checked against either.
 */
import { invariant, expectDefined, unreachable } from '#base/assert.ts'
import { epoch, rank, type Epoch, type Rank } from '#base/brand.ts'
import type { ElectionEffect } from '#consensus/election/effect.ts'
import type { ElectionEvent } from '#consensus/election/event.ts'
import { equalScores, MAY_NOT_LEAD, type Scores } from '#consensus/election/scores.ts'
import type { ElectionState, PeerInfo } from '#consensus/election/state.ts'
import { downElection, electionStep } from '#consensus/election/step.ts'

/** The part of a message that the spec models. */
export interface ElectionMessage {
  readonly kind: 'propose' | 'ack' | 'victory'
  readonly epoch: number
  /** The new quorum; empty except in a victory. */
  readonly quorum: readonly number[]
  /** The sender's scores; empty except in a proposal. */
  readonly scores: Scores
}

/** A write, or a message that waits for a write. */
export type Outgoing =
  { readonly kind: 'write'; readonly epoch: number } | (ElectionMessage & { readonly to: number })

export interface ElectionWorld {
  readonly mon: readonly ElectionState[]
  /** The epoch in each store. */
  readonly disk: readonly number[]
  readonly outbox: readonly (readonly Outgoing[])[]
  /** net[from][to], oldest first. */
  readonly net: readonly (readonly (readonly ElectionMessage[])[])[]
  readonly faults: number
}

/** The constants of the spec; `Infinity` where a bound is not needed. */
export interface WorldBounds {
  readonly size: number
  readonly maxEpoch: number
  readonly maxQueue: number
  readonly maxWrites: number
  readonly maxFaults: number
  /** The election strategy; classic by default. */
  readonly strategy?: 'disallow' | 'connectivity'
  /** Monitors that may not lead. */
  readonly disallowed?: readonly number[]
  /** The spec's ConnectedSets: the sets of monitors that may have better connectivity scores than the rest. */
  readonly connectedSets?: readonly (readonly number[])[]
}

/** The connectivity scores that a monitor may read: the spec's Views. */
export const viewsOf = ({
  size,
  strategy,
  disallowed = [],
  connectedSets = [],
}: WorldBounds): readonly Scores[] =>
  (strategy === 'connectivity' ? connectedSets : [[]]).map((connected) =>
    equalScores(size).map((baseScore, at) =>
      strategy !== undefined && disallowed.includes(at)
        ? MAY_NOT_LEAD
        : connected.includes(at)
          ? baseScore + 1
          : baseScore,
    ),
  )

/** An action of the spec with its parameters. */
export type ElectionMove =
  | { readonly action: 'Restart' | 'EpochPersisted' | 'Bootstrap'; readonly node: number }
  | { readonly action: 'StartElection'; readonly node: number; readonly scores: Scores }
  | { readonly action: 'StandaloneVictory'; readonly node: number }
  | { readonly action: 'Shutdown'; readonly node: number; readonly done: number }
  | {
      readonly action: 'ElectionTimeout'
      readonly node: number
      readonly hasEverJoined: boolean
      readonly scores: Scores
    }
  | { readonly action: ReceiveAction; readonly node: number; readonly from: number; readonly scores: Scores }
  | { readonly action: 'LoseConnection'; readonly node: number; readonly from: number }

export type ReceiveAction = 'ReceivePropose' | 'ReceiveAck' | 'ReceiveVictory'
export type ElectionAction = ElectionMove['action']

/** The handlers under test, or a mutant that the checks must detect. */
export type ElectionStep = typeof electionStep

const PEER_INFO: PeerInfo = { connectionFeatures: 1n, monFeatures: 1n, release: 16, metadata: new Map() }

const RECEIVE_ACTION_OF: Readonly<Record<ElectionMessage['kind'], ReceiveAction>> = {
  propose: 'ReceivePropose',
  ack: 'ReceiveAck',
  victory: 'ReceiveVictory',
}

/** A cluster in which nothing has started yet. */
export const initialWorld = (size: number): ElectionWorld => ({
  mon: Array.from({ length: size }, () => downElection),
  disk: Array.from({ length: size }, () => 0),
  outbox: Array.from({ length: size }, () => []),
  net: Array.from({ length: size }, () => Array.from({ length: size }, () => [])),
  faults: 0,
})

const withItem = <A>(items: readonly A[], at: number, item: A): readonly A[] =>
  items.map((old, index) => (index === at ? item : old))

/** The part of an effect that the spec models. */
export const outgoingItemsOf = (effect: ElectionEffect): readonly Outgoing[] => {
  switch (effect._tag) {
    case 'PersistEpoch':
      return [{ kind: 'write', epoch: effect.epoch }]
    case 'SendPropose':
      return [{ kind: 'propose', to: effect.to, epoch: effect.epoch, quorum: [], scores: effect.scores }]
    case 'SendAck':
      return [{ kind: 'ack', to: effect.to, epoch: effect.epoch, quorum: [], scores: [] }]
    case 'SendVictory':
      return [{ kind: 'victory', to: effect.to, epoch: effect.epoch, quorum: effect.quorum, scores: [] }]
    case 'StartElectionTimer':
    case 'StopElectionTimer':
    case 'JoinElection':
    case 'WinElection':
    case 'LoseElection':
    case 'CallBootstrap':
      return []
  }
}

/** Splits `outbox` into the messages before its first write, and the rest. */
const splitAtFirstWrite = (
  outbox: readonly Outgoing[],
): readonly [readonly Outgoing[], readonly Outgoing[]] => {
  const at = outbox.findIndex(({ kind }) => kind === 'write')
  return at < 0 ? [outbox, []] : [outbox.slice(0, at), outbox.slice(at)]
}

/** Sends the messages of `outbox` that wait for no write; the rest becomes the outbox of `node`. */
const releaseMessages = (world: ElectionWorld, node: number, outbox: readonly Outgoing[]): ElectionWorld => {
  const [ready, waiting] = splitAtFirstWrite(outbox)
  let queues = expectDefined(world.net[node], 'the queues of a monitor')
  for (const item of ready) {
    invariant(item.kind !== 'write', 'a write is ready to be sent')
    const { to, ...message } = item
    queues = withItem(queues, to, [...expectDefined(queues[to], 'a queue'), message])
  }
  return { ...world, outbox: withItem(world.outbox, node, waiting), net: withItem(world.net, node, queues) }
}

/** The event that the monitor handles in a move. */
export const eventOf = (world: ElectionWorld, move: ElectionMove): ElectionEvent => {
  const size = world.mon.length
  switch (move.action) {
    case 'Restart':
      return {
        _tag: 'Restart',
        persistedEpoch: epoch(world.disk[move.node] ?? 0),
        rank: rank(move.node),
        size,
        self: PEER_INFO,
      }
    case 'Bootstrap':
      return { _tag: 'Bootstrap', rank: rank(move.node), size }
    case 'StartElection':
      return { _tag: 'StartElection', scores: move.scores }
    case 'StandaloneVictory':
    case 'Shutdown':
      return { _tag: move.action }
    case 'ElectionTimeout':
      return { _tag: 'ElectionTimeout', hasEverJoined: move.hasEverJoined, scores: move.scores }
    case 'EpochPersisted':
      return { _tag: 'EpochPersisted', epoch: epoch(world.outbox[move.node]?.[0]?.epoch ?? 0) }
    case 'ReceivePropose':
    case 'ReceiveAck':
    case 'ReceiveVictory': {
      const head = expectDefined(world.net[move.from]?.[move.node]?.[0], 'a message to receive')
      return messageEvent(move.from, head, move.scores)
    }
    case 'LoseConnection':
      return unreachable(move.action as never)
  }
}

/** The event for receiving `message` with these scores. The event's feature bits do not matter here. */
export const messageEvent = (from: number, message: ElectionMessage, scores: Scores): ElectionEvent => {
  const head: { readonly from: Rank; readonly epoch: Epoch } = {
    from: rank(from),
    epoch: epoch(message.epoch),
  }
  switch (message.kind) {
    case 'propose':
      return { _tag: 'ReceivePropose', ...head, scores, senderScores: message.scores }
    case 'ack':
      return { _tag: 'ReceiveAck', ...head, ...PEER_INFO }
    case 'victory':
      return {
        _tag: 'ReceiveVictory',
        ...head,
        quorum: message.quorum.map(rank),
        quorumFeatures: PEER_INFO.connectionFeatures,
        monFeatures: PEER_INFO.monFeatures,
        release: PEER_INFO.release,
        commandBytes: Buffer.alloc(0),
        scores,
      }
  }
}

const RECEIVE_ACTIONS: ReadonlySet<string> = new Set(Object.values(RECEIVE_ACTION_OF))
const FAULT_ACTIONS: ReadonlySet<string> = new Set(['Shutdown', 'Bootstrap', 'ElectionTimeout'])

const isDown = (world: ElectionWorld, node: number): boolean => world.mon[node]?.mode === 'down'

/** Whether the move is a fault, which counts towards the spec's MaxFaults. */
const isFault = (world: ElectionWorld, move: ElectionMove): boolean =>
  move.action === 'LoseConnection'
    ? !isDown(world, move.node) && !isDown(world, move.from)
    : FAULT_ACTIONS.has(move.action)

/** The world after the message at the head of a queue is taken off it. */
const withoutHeadMessage = (world: ElectionWorld, from: number, to: number): ElectionWorld => {
  const queues = expectDefined(world.net[from], 'the queues of a monitor')
  return {
    ...world,
    net: withItem(world.net, from, withItem(queues, to, expectDefined(queues[to], 'a queue').slice(1))),
  }
}

const diskAfter = (world: ElectionWorld, move: ElectionMove): readonly number[] => {
  const outbox = expectDefined(world.outbox[move.node], 'an outbox')
  if (move.action === 'EpochPersisted')
    return withItem(world.disk, move.node, expectDefined(outbox[0], 'a write').epoch)
  if (move.action !== 'Shutdown' || move.done === 0) return world.disk
  const writes = outbox.filter(({ kind }) => kind === 'write')
  return withItem(world.disk, move.node, expectDefined(writes[move.done - 1], 'a finished write').epoch)
}

/** The world after `move`, which must be possible (see `movesOf`). */
export const applyMove = (
  world: ElectionWorld,
  move: ElectionMove,
  step: ElectionStep = electionStep,
): ElectionWorld => {
  const faults = world.faults + (isFault(world, move) ? 1 : 0)
  if (move.action === 'LoseConnection') {
    const queues = expectDefined(world.net[move.from], 'the queues of a monitor')
    return { ...world, faults, net: withItem(world.net, move.from, withItem(queues, move.node, [])) }
  }
  const state = expectDefined(world.mon[move.node], 'a monitor')
  const [next, effects] = step(state, eventOf(world, move))
  const before =
    RECEIVE_ACTIONS.has(move.action) && 'from' in move
      ? withoutHeadMessage(world, move.from, move.node)
      : world
  const changed: ElectionWorld = {
    ...before,
    mon: withItem(world.mon, move.node, next),
    disk: diskAfter(world, move),
    faults,
  }
  if (move.action === 'Shutdown') return { ...changed, outbox: withItem(world.outbox, move.node, []) }
  const outbox = expectDefined(world.outbox[move.node], 'an outbox')
  const rest = move.action === 'EpochPersisted' ? outbox.slice(1) : outbox
  return releaseMessages(changed, move.node, [...rest, ...effects.flatMap(outgoingItemsOf)])
}

/** Whether the spec's bounds allow this world as the result of a move of `node`. */
export const isWithinBounds = (world: ElectionWorld, node: number, bounds: WorldBounds): boolean =>
  Number(expectDefined(world.mon[node], 'a monitor').epoch) <= bounds.maxEpoch &&
  expectDefined(world.outbox[node], 'an outbox').filter(({ kind }) => kind === 'write').length <=
    bounds.maxWrites &&
  expectDefined(world.net[node], 'queues').every((queue) => queue.length <= bounds.maxQueue) &&
  world.faults <= bounds.maxFaults

const localMoves = (
  world: ElectionWorld,
  node: number,
  views: readonly Scores[],
): readonly ElectionMove[] => {
  const { mode } = expectDefined(world.mon[node], 'a monitor')
  const writes = expectDefined(world.outbox[node], 'an outbox').filter(({ kind }) => kind === 'write').length
  if (mode === 'down') return [{ action: 'Restart', node }]
  const moves: ElectionMove[] = []
  for (let done = 0; done <= writes; done++) moves.push({ action: 'Shutdown', node, done })
  if (writes > 0) moves.push({ action: 'EpochPersisted', node })
  if (mode !== 'probing') moves.push({ action: 'Bootstrap', node })
  else if (world.mon.length === 1) moves.push({ action: 'StandaloneVictory', node })
  else for (const scores of views) moves.push({ action: 'StartElection', node, scores })
  if (mode === 'candidate' || mode === 'deferring')
    for (const scores of views)
      moves.push(
        { action: 'ElectionTimeout', node, hasEverJoined: true, scores },
        { action: 'ElectionTimeout', node, hasEverJoined: false, scores },
      )
  return moves
}

const queueMoves = (
  world: ElectionWorld,
  from: number,
  node: number,
  views: readonly Scores[],
): readonly ElectionMove[] => {
  const head = world.net[from]?.[node]?.[0]
  if (head === undefined) return []
  return [
    ...(isDown(world, node)
      ? []
      : views.map((scores) => ({ action: RECEIVE_ACTION_OF[head.kind], node, from, scores }))),
    { action: 'LoseConnection', node, from },
  ]
}

/** Returns every possible move, ignoring the bounds. `views` are the connectivity scores that a monitor may read. */
export const movesOf = (world: ElectionWorld, views: readonly Scores[]): readonly ElectionMove[] => {
  const size = world.mon.length
  const ranks = Array.from({ length: size }, (_, at) => at)
  return [
    ...ranks.flatMap((node) => localMoves(world, node, views)),
    ...ranks.flatMap((from) => ranks.flatMap((node) => queueMoves(world, from, node, views))),
  ]
}

/** The moves that the bounds allow, with the worlds they lead to. */
export const successors = (
  world: ElectionWorld,
  bounds: WorldBounds,
  step: ElectionStep = electionStep,
): readonly (readonly [ElectionMove, ElectionWorld])[] =>
  movesOf(world, viewsOf(bounds)).flatMap((move) => {
    const next = applyMove(world, move, step)
    return isWithinBounds(next, move.node, bounds) ? [[move, next] as const] : []
  })
