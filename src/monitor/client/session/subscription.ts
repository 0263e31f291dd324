/**
 * Subscriptions: a session specifies the first version of a map that it wants, gets that version once it exists, and gets later versions as
 * they are committed. One-time subscriptions end with their first reply. A subscription that is many versions behind gets them in chunks;
 * send-queue.ts keeps the order.
 *
 * Limits: SUBSCRIPTIONS_MAX subscriptions of a session, NAME_CHARS_MAX characters of a name.
 * Source: ceph src/mon/Monitor.cc Monitor::handle_subscribe; check_sub of each service.
 */
import { byBytes } from '#base/ordered.ts'
import type { Table } from '#base/table.ts'
import { refusal, AUTH_ERRNO } from '#ceph/auth/refusal.ts'
import type { MMonSubscribe } from '#ceph/message/mon-subscribe.ts'
import { stepItemsOf } from '#monitor/core/limits.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { ServiceName } from '#service/contract.ts'
import { subscriberFor, withMissedSubscriptions } from './key-change.ts'
import { MGR_DIGEST, sendMgrDigests } from './mgr-digest.ts'
import { serveCommits, serveSubscriptions } from './send-queue.ts'
import type { SessionState } from './state.ts'
import { dueServices, ruleOf, storeSubscriptions, subscriptionsTo } from './subscribers.ts'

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
  serveCommits(turn, connection)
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
  const denied = [...m.what.keys()].filter((what) => subscriberFor(session, what) === undefined)
  storeSubscriptions(turn, withMissedSubscriptions(updated, denied))
  // Ceph serves them in the order of their names, whatever their order in the message.
  const names = permittedItems.map(([what]) => what).sort(byBytes)
  const digestAt = names.includes(MGR_DIGEST) ? names.indexOf(MGR_DIGEST) : names.length
  serveSubscriptions(turn, connection, names.slice(0, digestAt))
  // A manager waits for its first digest before it starts.
  if (digestAt < names.length) sendMgrDigests(turn)
  serveSubscriptions(turn, connection, names.slice(digestAt + 1))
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
  for (const service of dueServices(turn.state)) {
    const { to, next } = turn.state.subscribersToUpdate
    const sessions = to[service]
    if (sessions === undefined) continue
    const checkedIds: number[] = []
    for (const connection of roundRobinKeys(sessions, next)) {
      if (items >= stepItemsOf(turn.state)) break
      checkedIds.push(connection)
      const names = subscriptionsTo(turn.state, connection, service)
      items += Math.max(1, serveSubscriptions(turn, connection, names))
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
        to: { ...to, [service]: uncheckedSessions },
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
