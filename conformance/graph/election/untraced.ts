/**
 * The steps of an election that appear in no trace, and are tried when the next line needs them: the crash of a process before its
 * restart, with or without its pending writes on disk; and the loss of messages on a connection, if one of its ends has crashed or got
 * another monmap since a message last arrived on it.
 */
import { expectDefined } from '#base/assert.ts'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { equalScores, type Scores } from '#consensus/election/scores.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import type { Ranks } from './ranks.ts'
import { applyMove, type ElectionMessage, type ElectionWorld } from './world.ts'

/** A cluster state, and the connections on which messages may have been lost. */
export interface TracedWorld {
  readonly world: ElectionWorld
  /**
   * Connections `from>to` of which one end has restarted or got another monmap, while no message sent since then has arrived. The value
   * is the number of messages that are still in flight from before, and then the text of the first later message: that may
   * have been lost too, and a repetition have arrived in its place.
   */
  readonly unsettled: ReadonlyMap<string, number | string>
  /** The monitors that have run, with their last monmaps. Messages to a monitor that has never run stay queued until its first start. */
  readonly started: ReadonlyMap<number, TraceLine['monmap']>
}

export const jsonText = (value: unknown): string => JSON.stringify(value)

/** The possible worlds after `node` crashes: none, some or all of its pending writes are on disk. */
export const worldsAfterCrash = (world: ElectionWorld, node: number): readonly ElectionWorld[] => {
  const writes = expectDefined(world.outbox[node], 'an outbox').filter(({ kind }) => kind === 'write').length
  return Array.from({ length: writes + 1 }, (_, done) => applyMove(world, { action: 'Shutdown', node, done }))
}

/** The world after the first `count` messages of a queue were lost. */
export const withLostMessages = (
  world: ElectionWorld,
  from: number,
  to: number,
  count: number,
): ElectionWorld => ({
  ...world,
  net: world.net.map((queues, a) =>
    a === from ? queues.map((queue, b) => (b === to ? queue.slice(count) : queue)) : queues,
  ),
})

/** The receive action of the message that the line removes from a queue, whether the monitor handled or refused it; otherwise null. */
const receiveActionOf = (line: TraceLine): keyof typeof messageKind | null => {
  const action = line.action === 'LoseMessage' ? String(line.args['of']) : line.action
  return isReceive(action) ? action : null
}

const messageKind = { ReceivePropose: 'propose', ReceiveAck: 'ack', ReceiveVictory: 'victory' } as const
export const isReceive = (action: string): action is keyof typeof messageKind => action in messageKind

/** A world in which a line may begin: the current world, or the world after steps that no trace shows. */
interface Start {
  readonly world: ElectionWorld
  /** The number of messages that the line removes from the queue: the received message, and those lost before it. */
  readonly consumed: number
}

/**
 * The starting worlds in which the received message is at the head of its queue. Earlier messages may be lost only on an unsettled
 * connection, and only if `mayAssumeLoss` is set or the head of the queue equals the received message: a repeated proposal equals the
 * original, and either may have arrived.
 */
export const startsWithMessageAtHead = (
  { world, unsettled }: TracedWorld,
  line: TraceLine,
  { node, from }: Ranks,
  mayAssumeLoss: boolean,
): readonly Start[] => {
  const receive = receiveActionOf(line)
  if (receive === null) return [{ world, consumed: 0 }]
  const kind = messageKind[receive]
  const queue = world.net[from]?.[node] ?? []
  const isReceived = (message: ElectionMessage): boolean =>
    message.kind === kind &&
    message.epoch === line.args['epoch'] &&
    (kind !== 'victory' || jsonText(message.quorum) === jsonText(line.args['quorum']))
  const first = queue.findIndex(isReceived)
  const mayLose = unsettled.has(`${from}>${node}`)
  return queue.flatMap((message, at): readonly Start[] => {
    if (!isReceived(message) || (at > 0 && !(mayLose && (mayAssumeLoss || first === 0)))) return []
    return [{ world: withLostMessages(world, from, node, at), consumed: at + 1 }]
  })
}

/** The connectivity scores that the monitor read. A trace includes them only when they are not all equal. */
export const tracedScores = ({ scores }: TraceLine['args'], size: number): Scores =>
  Array.isArray(scores) ? scores.map(Number) : equalScores(size)

/** The unsettled connections after a line that took `consumed` messages off its queue. */
export const unsettledAfter = (
  { unsettled }: TracedWorld,
  line: TraceLine,
  { node, from }: Ranks,
  consumed: number,
): TracedWorld['unsettled'] => {
  const connection = `${from}>${node}`
  const [before, message] = [unsettled.get(connection), jsonText([receiveActionOf(line), line.args['epoch']])]
  if (before === undefined || before === message) return unsettled
  return typeof before === 'string'
    ? withoutEntry(unsettled, connection)
    : withEntry(unsettled, connection, before < consumed ? message : before - consumed)
}

/** The commit of the first monmap changes only its epoch. */
const monmapText = (monmap: TraceLine['monmap']): string =>
  jsonText([Math.max(1, monmap?.epoch ?? 0), monmap?.ranks])

/**
 * Applies what precedes a line: a new process or a new monmap. A monitor closes its connections when its rank changes, and drops the
 * messages of a peer that its monmap lacks.
 */
export const withMonmap = (traced: TracedWorld, line: TraceLine, { node, own }: Ranks): TracedWorld => {
  const { world } = traced
  const started = withEntry(traced.started, node, line.monmap)
  if (!traced.started.has(node)) return { ...traced, started }
  if (line.action !== 'Restart' && monmapText(traced.started.get(node)) === monmapText(line.monmap))
    return traced
  const unsettled = new Map(traced.unsettled)
  for (const other of world.mon.keys()) {
    unsettled.set(`${other}>${node}`, world.net[other]?.[node]?.length ?? 0)
    unsettled.set(`${node}>${other}`, world.net[node]?.[other]?.length ?? 0)
  }
  const mon = world.mon.map((state, at) =>
    at === node && state.mode === 'probing' ? { ...state, ...own } : state,
  )
  return { world: { ...world, mon }, unsettled, started }
}

/**
 * A receiver computes the sender's scores for its own monmap. If the two may have had different monmaps, the proposal at the head of
 * the queue gets the scores that the line shows.
 */
export const withSenderScores = (
  { started, unsettled }: TracedWorld,
  world: ElectionWorld,
  { action, args, monmap }: TraceLine,
  { node, from, own }: Ranks,
): ElectionWorld => {
  const [queues = [], [head, ...rest] = []] = [world.net[from], world.net[from]?.[node]]
  if (action !== 'ReceivePropose' || monmap === undefined || head === undefined) return world
  if (!unsettled.has(`${from}>${node}`) && monmapText(started.get(from)) === monmapText(monmap)) return world
  const scores = tracedScores({ scores: args['senderScores'] }, own.size)
  return { ...world, net: world.net.with(from, queues.with(node, [{ ...head, scores }, ...rest])) }
}

/** The worlds in which a process may start: its predecessor has crashed, and the store may have been replaced by an empty one. */
export const startsOfProcess = (world: ElectionWorld, { store }: TraceLine, node: number): readonly Start[] =>
  (world.mon[node]?.mode === 'down' ? [world] : worldsAfterCrash(world, node)).map((down) => ({
    world: store?.isEmpty === true ? { ...down, disk: down.disk.with(node, 0) } : down,
    consumed: 0,
  }))
