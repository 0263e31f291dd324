/**
 * Sessions: the connected peers and their caps.
 *
 * Over msgr v2 a session exists from the moment a connection has authenticated. expiry.ts decides when the monitor closes one.
 *
 * Limits: SESSIONS_MAX sessions.
 */
import { expectDefined } from '#base/assert.ts'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { countSession, type FeatureMap } from '#ceph/codec/type/feature-map.ts'
import type { Peer } from '#ceph/message/connection.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { claimToShow, senderFieldsOf, MON_IDENTITY } from '#service/message/sender.ts'
import type { SessionState } from './state.ts'
import { dropSubscriptions } from './subscribers.ts'
import { recordUsedKey } from './used-key.ts'

/** Beyond this many sessions, new ones are refused. */
export const SESSIONS_MAX = 20_000

/** Registers the session of a newly opened connection. */
export const openSession = (turn: Turn<'session'>, connection: number, peer: Peer): void => {
  const { state } = turn
  if (peer.type === ENTITY_TYPE.mon) {
    turn.update({
      monConnections: withEntry(state.monConnections, connection, {
        addrs: peer.addrs,
        features: peer.features,
        resets: state.monConnections.get(connection)?.resets ?? 0,
      }),
    })
  }
  if (state.sessions.size >= SESSIONS_MAX) {
    turn.emit({ _tag: 'CloseConnection', connection, reason: `more than ${SESSIONS_MAX} sessions` })
    return
  }
  // The messenger admits a peer of type mon only with the key `mon.`.
  const identity =
    peer.type === ENTITY_TYPE.mon
      ? MON_IDENTITY
      : expectDefined(peer.identity, `identity of connection ${connection}`)
  const session: SessionState = {
    id: connection,
    ...senderFieldsOf(peer, identity),
    addrs: peer.addrs,
    socketAddr: peer.socketAddr,
    features: peer.features,
    isRouted: false,
    subscriptions: new Map(),
    deadlineMs: turn.steadyMs + state.config.options.ms('mon_session_timeout'),
    openedMs: turn.now,
    hostname: '',
    osdmapSent: 0,
  }
  turn.update({
    sessions: turn.state.sessions.with(connection, session),
    features: withSessionCounted(turn.state.features, session, 1n),
  })
  recordUsedKey(turn, session.identity)
  turn.count('mon.session_add')
}

const withSessionCounted = (counts: FeatureMap, session: SessionState, change: 1n | -1n): FeatureMap =>
  session.sender.kind === 'mon'
    ? counts
    : countSession(counts, claimToShow(session.claimed).type, session.features, change)

/** Counts a session reset: a peer monitor has lost its session state and begins a new session on the same connection. */
export const resetSession = (turn: Turn<'session'>, connection: number): void => {
  const { monConnections } = turn.state
  const peer = monConnections.get(connection)
  if (peer === undefined) return
  turn.update({ monConnections: withEntry(monConnections, connection, { ...peer, resets: peer.resets + 1 }) })
}

export const closeSession = (turn: Turn<'session'>, connection: number): void => {
  dropSubscriptions(turn, connection)
  const { state } = turn
  const session = state.sessions.get(connection)
  if (session !== undefined) turn.count('mon.session_rm')
  turn.update({
    sessions: state.sessions.without(connection),
    features: session === undefined ? state.features : withSessionCounted(state.features, session, -1n),
    monConnections: withoutEntry(state.monConnections, connection),
  })
  turn.defer({ _tag: 'SessionClosed', connection })
}

/** Restarts the session timeout after a message or keepalive. */
export const touchSession = (turn: Turn<'session'>, connection: number): void => {
  const session = turn.state.sessions.get(connection)
  if (session === undefined) return
  const deadlineMs = turn.steadyMs + turn.state.config.options.ms('mon_session_timeout')
  // Updating the deadline once per second is precise enough.
  if (deadlineMs - session.deadlineMs < 1000) return
  turn.update({ sessions: turn.state.sessions.with(connection, { ...session, deadlineMs }) })
}

/** Closes a session on this monitor's initiative. */
export const trimSession = (turn: Turn<'session'>, connection: number, reason: string): void => {
  turn.emit({ _tag: 'CloseConnection', connection, reason })
  closeSession(turn, connection)
  turn.count('mon.session_trim')
}
