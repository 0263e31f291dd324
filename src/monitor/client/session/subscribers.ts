/**
 * The subscriptions of each session, and the subscribers of each service, so that a commit checks only the sessions that
 * wait for it.
 */
import { EMPTY_FIFO, fifoItems } from '#base/fifo.ts'
import { byBytes } from '#base/ordered.ts'
import { Table } from '#base/table.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { type RequiredCap, SERVICE_ORDER, type ServiceName } from '#service/contract.ts'
import { SERVICES } from '#service/registry.ts'
import type { Output, SendQueue, SendQueues, SessionState, SubscriberBacklog } from './state.ts'

/** A subscription as its service declares it. */
interface SubscriptionRule {
  /** The full name, or a prefix if it ends in `:` or `.`. */
  readonly name: string
  readonly service: ServiceName
  /** The capabilities that a subscriber needs, all of them; if empty, every session may subscribe. */
  readonly needs: readonly RequiredCap[]
}

export const SUBSCRIPTION_RULES: readonly SubscriptionRule[] = SERVICE_ORDER.flatMap((service) =>
  [...(SERVICES[service].subscriptions ?? [])].map(([name, needs]) => ({ name, service, needs })),
)

const RULES_BY_NAME = new Map(SUBSCRIPTION_RULES.map((rule) => [rule.name, rule]))
const PREFIX_RULES = SUBSCRIPTION_RULES.filter(({ name }) => /[:.]$/.test(name))

/** Returns the rule for the subscription `what`, or undefined if no service declares it. */
export const ruleOf = (what: string): SubscriptionRule | undefined =>
  RULES_BY_NAME.get(what) ?? PREFIX_RULES.find(({ name }) => what.startsWith(name))

export const NOTHING_UNSENT: SubscriberBacklog = { to: {}, next: 0 }

export const NO_SEND_QUEUES: SendQueues = {
  bySession: Table.empty(),
  ready: Table.empty(),
  next: 0,
  bytes: 0,
  bytesByKey: Table.empty(),
  holders: Table.empty(),
}

/** The services whose last commits some subscribers have not been sent yet, in the order of those commits. */
export const dueServices = ({ subscribersToUpdate }: MonitorState): readonly ServiceName[] =>
  // The cast is safe: `Object.keys` forgets the type of the keys.
  Object.keys(subscribersToUpdate.to) as ServiceName[]

const rankOf = (what: string): number => SUBSCRIPTION_RULES.findIndex((rule) => rule === ruleOf(what))

/** A session's subscriptions to a service, in the order in which the service declares them: an osdmap precedes the PGs to create. */
export const subscriptionsTo = (
  { sessions }: MonitorState,
  connection: number,
  service: ServiceName,
): readonly string[] =>
  [...(sessions.get(connection)?.subscriptions.keys() ?? [])]
    .filter((what) => ruleOf(what)?.service === service)
    .sort((a, b) => rankOf(a) - rankOf(b) || byBytes(a, b))

/** Stores a session's send queue, or removes it. */
export const storeSendQueue = (
  turn: Turn<'session'>,
  connection: number,
  queue: SendQueue | undefined,
): void => {
  const { bySession, ready, next, bytes, bytesByKey, holders } = turn.state.sendQueues
  const before = bySession.get(connection)
  const key = (queue ?? before)?.key
  if (key === undefined) return
  const addedBytes = (queue?.bytes ?? 0) - (before?.bytes ?? 0)
  const keyBytes = (bytesByKey.get(key) ?? 0) + addedBytes
  turn.update({
    sendQueues: {
      bySession: queue === undefined ? bySession.without(connection) : bySession.with(connection, queue),
      ready: queue?.awaitsDrain === false ? ready.with(connection, true) : ready.without(connection),
      next,
      bytes: bytes + addedBytes,
      bytesByKey: keyBytes === 0 ? bytesByKey.without(key) : bytesByKey.with(key, keyBytes),
      holders,
    },
  })
}

/** Counts an entry that is added to a queue, or removed. If another entry holds the same map, the total does not change by its size. */
export const countHolder = (turn: Turn<'session'>, output: Output, change: 1 | -1): void => {
  if (output._tag !== 'Message' || output.sharedMap === undefined) return
  const { sendQueues } = turn.state
  const { holders, bytes } = sendQueues
  const before = holders.get(output.sharedMap) ?? 0
  const after = before + change
  turn.update({
    sendQueues: {
      ...sendQueues,
      bytes: Math.min(before, after) > 0 ? bytes - change * output.bytes : bytes,
      holders: after === 0 ? holders.without(output.sharedMap) : holders.with(output.sharedMap, after),
    },
  })
}

const servicesOf = (names: Iterable<string>): ReadonlySet<ServiceName> =>
  new Set([...names].flatMap((what) => ruleOf(what)?.service ?? []))

/** Stores a session whose subscriptions have changed. */
export const storeSubscriptions = (turn: Turn<'session'>, session: SessionState): void => {
  const { sessions, subscribers } = turn.state
  const before = servicesOf(sessions.get(session.id)?.subscriptions.keys() ?? [])
  const after = servicesOf(session.subscriptions.keys())
  const changes = SERVICE_ORDER.filter((service) => before.has(service) !== after.has(service))
  turn.update({
    sessions: sessions.with(session.id, session),
    subscribers: changes.reduce((all, service) => {
      const serviceSubscribers = all[service] ?? Table.empty<number, true>()
      return {
        ...all,
        [service]: after.has(service)
          ? serviceSubscribers.with(session.id, true)
          : serviceSubscribers.without(session.id),
      }
    }, subscribers),
  })
}

/** Removes the subscriptions and the send queue of a session that ends. */
export const dropSubscriptions = (turn: Turn<'session'>, connection: number): void => {
  const { entries = EMPTY_FIFO } = turn.state.sendQueues.bySession.get(connection) ?? {}
  for (const output of fifoItems(entries)) countHolder(turn, output, -1)
  storeSendQueue(turn, connection, undefined)
  const session = turn.state.sessions.get(connection)
  if (session !== undefined && session.subscriptions.size > 0)
    storeSubscriptions(turn, { ...session, subscriptions: new Map() })
}
