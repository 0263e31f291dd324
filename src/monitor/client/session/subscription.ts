/**
 * Subscriptions: a session specifies the first version of a map that it wants, gets that version once it exists, and gets later versions as
 * they are committed. One-time subscriptions end with their first reply. A subscription that is many versions behind gets them in chunks,
 * and up-to-date subscriptions are served first.
 *
 * Limits: SUBSCRIPTIONS_MAX subscriptions of a session, NAME_CHARS_MAX characters of a name.
 * Source: ceph src/mon/Monitor.cc Monitor::handle_subscribe; check_sub of each service.
 */
import { refusal, AUTH_ERRNO } from '../../../auth/refusal.ts'
import type { Table } from '../../../base/table.ts'
import { STEP_ITEMS_MAX } from '../../../base/work.ts'
import type { MMonSubscribe } from '../../../message/mon-subscribe.ts'
import { SERVICE_ORDER, type ServiceName } from '../../../service/contract.ts'
import { SERVICES } from '../../../service/registry.ts'
import { subscriberFor } from './key-change.ts'
import { MGR_DIGEST, sendMgrDigests } from './mgr-digest.ts'
import { maxOsdmapEpoch } from './osdmap-push.ts'
import type { SessionState } from './state.ts'
import { storeSubscriptions, ruleOf } from './subscribers.ts'
import type { Turn } from '../../core/turn.ts'
import { contextOf } from '../../core/context.ts'

const SUBSCRIPTIONS_MAX = 64
/** The maximum length of a subscription's name and of a client's host name. */
const NAME_CHARS_MAX = 1024

const maySubscribe = (turn: Turn, session: SessionState, what: string): boolean => {
  if (ruleOf(what) === undefined) {
    turn.log(5, () => `handle_subscribe: unknown subscription ${what} -- dropping`)
    return false
  }
  if (subscriberFor(session, what) !== undefined) return true
  const why = `not enough caps for ${what} -- dropping`
  turn.defer({
    _tag: 'Refused',
    refusal: refusal('NoCapability', AUTH_ERRNO.EACCES, why),
    entityName: session.identity.entityName,
    addr: session.socketAddr,
  })
  return false
}

const LOG_SUBSCRIPTION = /^log-/

export const handleSubscribe = (turn: Turn<'session'>, connection: number, m: MMonSubscribe): void => {
  const session = turn.state.sessions.get(connection)
  if (session === undefined) return
  const subscriptions = new Map(session.subscriptions)
  const permittedItems = [...m.what].filter(
    ([what]) => what.length <= NAME_CHARS_MAX && maySubscribe(turn, session, what),
  )
  for (const [what, item] of permittedItems) {
    // A session follows one level of the cluster log at a time.
    if (LOG_SUBSCRIPTION.test(what))
      for (const other of subscriptions.keys()) if (LOG_SUBSCRIPTION.test(other)) subscriptions.delete(other)
    if (subscriptions.size < SUBSCRIPTIONS_MAX || subscriptions.has(what)) subscriptions.set(what, item)
  }
  const osdmapStart = m.what.get('osdmap')?.start
  const needsResend = osdmapStart !== undefined && BigInt(session.osdmapSent) > osdmapStart
  const updated: SessionState = {
    ...session,
    subscriptions,
    hostname: m.hostname === '' ? session.hostname : m.hostname.slice(0, NAME_CHARS_MAX),
    osdmapSent: needsResend ? 0 : session.osdmapSent,
  }
  storeSubscriptions(turn, updated)
  const names = permittedItems.map(([what]) => what).filter((what) => subscriptions.has(what))
  checkSubscriptions(turn, connection, names)
  // A manager waits for its first digest before it starts.
  if (m.what.has(MGR_DIGEST)) sendMgrDigests(turn)
}

/**
 * Serves a session's subscriptions and returns the number of items sent. Those that exceed the step's limit or need a disk read are left to
 * the `catchUp` queue.
 */
const checkSubscriptions = (turn: Turn<'session'>, connection: number, names: Iterable<string>): number => {
  let items = 0
  for (const what of names) {
    if (turn.state.subscribersToUpdate.behind.get(connection)?.has(what) === true) continue
    const check = (): void => void (items += checkSubscription(turn, connection, what))
    // While handling the client's own message, a disk read is fine: it delays only that client's connection.
    if (items < STEP_ITEMS_MAX && turn.received?.connection === connection) check()
    else if (items >= STEP_ITEMS_MAX || !turn.tryFromMemory(check)) markBehind(turn, connection, what)
  }
  return items
}

const markBehind = (turn: Turn<'session'>, connection: number, what: string): void => {
  const { subscribersToUpdate } = turn.state
  const names = new Set(subscribersToUpdate.behind.get(connection)).add(what)
  turn.update({
    subscribersToUpdate: {
      ...subscribersToUpdate,
      behind: subscribersToUpdate.behind.with(connection, names),
    },
  })
  turn.schedule('catchUp')
}

/** The queue `catchUp`: sends a chunk to the next session that is behind. */
export const pushCatchUpChunk = (turn: Turn<'session'>): void => {
  const { subscribersToUpdate } = turn.state
  const [connection] = roundRobinKeys(subscribersToUpdate.behind, subscribersToUpdate.nextBehind)
  if (connection === undefined) return
  const [what, ...others] = subscribersToUpdate.behind.get(connection) ?? []
  const behind =
    others.length === 0
      ? subscribersToUpdate.behind.without(connection)
      : subscribersToUpdate.behind.with(connection, new Set(others))
  turn.update({ subscribersToUpdate: { ...subscribersToUpdate, behind, nextBehind: connection + 1 } })
  if (what !== undefined) checkSubscription(turn, connection, what)
  if (behind.size > 0) turn.schedule('catchUp')
}

/** Sends the versions that a subscription has not received yet, if there are any, or the first chunk of them. */
const checkSubscription = (turn: Turn<'session'>, connection: number, what: string): number => {
  const session = turn.state.sessions.get(connection)
  const subscription = session?.subscriptions.get(what)
  const name = ruleOf(what)?.service
  if (session === undefined || subscription === undefined || name === undefined) return 0
  const subscriber = session.identity.loginCaps === undefined ? session : subscriberFor(session, what)
  const reply =
    subscriber && SERVICES[name].subscribe?.(contextOf(turn), subscriber, { what, ...subscription })
  if (reply === undefined) return 0
  const subscriptions = new Map(session.subscriptions)
  // A full map does not count: an OSD may still need the epochs before it.
  const osdmapSent =
    name === 'osdmap' && subscription.start > 0n
      ? maxOsdmapEpoch(reply.messages, session.osdmapSent)
      : session.osdmapSent
  if (subscription.onetime && reply.isPartial !== true) {
    subscriptions.delete(what)
    storeSubscriptions(turn, { ...session, subscriptions, osdmapSent })
  } else {
    // The session still subscribes to the same names, now from a later version on.
    const { next, place } = reply
    subscriptions.set(what, { ...subscription, start: next, ...(place === undefined ? {} : { place }) })
    turn.update({ sessions: turn.state.sessions.with(connection, { ...session, subscriptions, osdmapSent }) })
  }
  turn.log(10, () => `check_sub ${what}: ${reply.messages.length} messages to session ${connection}`)
  if (reply.omission !== undefined)
    turn.log(0, `check_sub ${what} of session ${connection}: ${reply.omission}`)
  for (const message of reply.messages) turn.send(connection, message)
  if (reply.isPartial === true) markBehind(turn, connection, what)
  return reply.items ?? 1
}

/**
 * After a commit: sends the newer versions of these services to all sessions that wait for them. If there are thousands, the
 * queue `subscribers` continues in later steps. A further commit begins a new round where the last one has stopped.
 */
export const pushSubscriptions = (turn: Turn<'session'>, changed: ReadonlySet<ServiceName>): void => {
  const { subscribers, subscribersToUpdate } = turn.state
  const dueSubscribers = [...changed].flatMap((service) => {
    const sessions = subscribers[service]
    turn.log(10, () => `check_subs ${service} for ${sessions?.size ?? 0} sessions`)
    return sessions === undefined || sessions.size === 0 ? [] : [[service, sessions] as const]
  })
  if (dueSubscribers.length === 0) return
  turn.update({
    subscribersToUpdate: {
      ...subscribersToUpdate,
      to: { ...subscribersToUpdate.to, ...Object.fromEntries(dueSubscribers) },
    },
  })
  pushUnsent(turn)
}

/** Checks the next sessions that have not yet been sent the last commits. */
export const pushUnsent = (turn: Turn<'session'>): void => {
  let items = 0
  for (const service of SERVICE_ORDER) {
    const { to, next } = turn.state.subscribersToUpdate
    const sessions = to[service]
    if (sessions === undefined) continue
    const checkedIds: number[] = []
    for (const connection of roundRobinKeys(sessions, next)) {
      if (items >= STEP_ITEMS_MAX) break
      checkedIds.push(connection)
      const names = [...(turn.state.sessions.get(connection)?.subscriptions.keys() ?? [])]
      const subscriptionNames = names.filter((what) => ruleOf(what)?.service === service)
      items += Math.max(1, checkSubscriptions(turn, connection, subscriptionNames))
    }
    const { subscribersToUpdate } = turn.state
    const { [service]: _, ...others } = to
    if (checkedIds.length === sessions.size) {
      turn.update({ subscribersToUpdate: { ...subscribersToUpdate, to: others, next: 0 } })
      continue
    }
    const uncheckedSessions = sessions.withoutAll(checkedIds)
    turn.update({
      subscribersToUpdate: {
        ...subscribersToUpdate,
        to: { ...others, [service]: uncheckedSessions },
        next: 1 + (checkedIds.at(-1) ?? next - 1),
      },
    })
    turn.schedule('subscribers')
    return
  }
}

/** Yields all keys, starting at `first` and wrapping around. */
function* roundRobinKeys(sessions: Table<number, unknown>, first: number): Generator<number> {
  yield* sessions.keys(first)
  for (const connection of sessions.keys()) {
    if (connection >= first) return
    yield connection
  }
}
