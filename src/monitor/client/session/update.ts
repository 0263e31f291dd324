/**
 * Builds what a session has not received yet, and records that it has now. send-queue.ts sends the result in order.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::send_incremental; check_sub of each service.
 */
import type { Message } from '#ceph/message/message.ts'
import { contextOf } from '#monitor/core/context.ts'
import { limitsOf } from '#monitor/core/limits.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { SubscriptionReply } from '#service/contract.ts'
import { SERVICES } from '#service/registry.ts'
import { subscriberFor } from './key-change.ts'
import type { SessionState } from './state.ts'
import { ruleOf, storeSubscriptions } from './subscribers.ts'

/** Returns the versions that a subscription has not received yet, or the first chunk of them; undefined if there are none. */
export const takeUpdate = (
  turn: Turn<'session'>,
  connection: number,
  what: string,
): SubscriptionReply | undefined => {
  const session = turn.state.sessions.get(connection)
  const subscription = session?.subscriptions.get(what)
  const name = ruleOf(what)?.service
  if (session === undefined || subscription === undefined || name === undefined) return undefined
  const subscriber = session.identity.loginCaps === undefined ? session : subscriberFor(session, what)
  const { keysBytesMax: bytesMax, stepItemsMax: itemsMax } = limitsOf(turn.state)
  const reply =
    subscriber &&
    SERVICES[name].subscribe?.(contextOf(turn), subscriber, { what, bytesMax, itemsMax, ...subscription })
  if (reply === undefined) return undefined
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
    const { next: start, place = subscription.place, cursor } = reply
    subscriptions.set(what, {
      start,
      onetime: subscription.onetime,
      ...(place !== undefined && { place }),
      ...(cursor !== undefined && { cursor }),
    })
    turn.update({ sessions: turn.state.sessions.with(connection, { ...session, subscriptions, osdmapSent }) })
  }
  turn.log(10, () => `check_sub ${what}: ${reply.messages.length} messages to session ${connection}`)
  return reply
}

/**
 * Returns the incrementals from `since` on, except those that the session was already sent. An OSD may
 * have received newer maps since it sent its request. Resending those could fill the MOSDMap before it reaches the map in which a booting
 * OSD is up, and the OSD would not request that map.
 *
 * Source: ceph src/osd/OSD.cc OSD::handle_osd_map.
 */
export const takeOsdmaps = (turn: Turn<'session'>, connection: number, since: number): readonly Message[] => {
  const session = turn.state.sessions.get(connection)
  if (session === undefined) return []
  const messages = osdmapsFrom(turn, session, BigInt(Math.max(since, session.osdmapSent + 1)))
  const updatedSession = { ...session, osdmapSent: maxOsdmapEpoch(messages, session.osdmapSent) }
  turn.update({ sessions: turn.state.sessions.with(connection, updatedSession) })
  return messages
}

export const osdmapsFrom = (turn: Turn, session: SessionState, start: bigint): readonly Message[] =>
  session.identity.keyStatus === 'removed'
    ? []
    : (SERVICES.osdmap.subscribe?.(contextOf(turn), session, { what: 'osdmap', start, onetime: true })
        ?.messages ?? [])

/** Returns the newest osdmap epoch in `messages`, or `before` if that is newer. */
const maxOsdmapEpoch = (messages: readonly Message[], before: number): number =>
  messages.reduce(
    (newest, message) =>
      message._tag === 'MOSDMap'
        ? Math.max(newest, ...message.incrementals.keys(), ...message.fulls.keys())
        : newest,
    before,
  )
