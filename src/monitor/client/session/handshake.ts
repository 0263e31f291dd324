/**
 * Authentication of peers: the messenger passes on their requests, which are checked against the committed keys.
 *
 * Limits: AUTH_ATTEMPTS_MAX handshakes that wait for the response to a challenge.
 * Source: ceph src/mon/Monitor.cc Monitor::handle_auth_request.
 */
import {
  type AuthEvent,
  type AuthServer,
  type AuthStep,
  continueAuth,
  startAuth,
} from '#ceph/auth/auth-server.ts'
import { withCommittedMax, withMonmap } from '#ceph/auth/global-id.ts'
import type { EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { handshakeDelayMs } from '#monitor/detection/peer/client.ts'
import { wallClockOf } from '#monitor/quorum/clock/majority-time.ts'
import { isMoving } from '#monitor/quorum/monmap/move.ts'
import { authOptions } from '#service/auth/auth-options.ts'
import { ticketTimeMs } from '#service/auth/key-time.ts'

const AUTH_ATTEMPTS_MAX = 4096

/** Returns the reason for refusing a new handshake, or undefined if it may proceed. */
export const whyNoHandshake = (state: MonitorState): string | undefined =>
  state.authAttempts.size >= AUTH_ATTEMPTS_MAX
    ? `the limit of ${AUTH_ATTEMPTS_MAX} concurrent handshakes has been reached`
    : undefined

export const authServerOf = (state: MonitorState): AuthServer => ({
  keys: { data: state.services.auth.keys, keyring: state.config.keyring },
  options: authOptions(state.config.options, state.monmap.ciphers),
  globalIds: state.globalIds,
  // Global ids are assigned only in a quorum: the number of monitors and this monitor's rank keep them unique.
  // A monitor with an uncommitted move assigns none, because its clients would leave for the old addresses in its monmap.
  monCount:
    state.quorum.ranks.length > 0 && state.globalIds.monmapEpoch === state.monmap.epoch && !isMoving(state)
      ? state.monmap.ranks.length
      : 0,
  rank: state.rank,
})

/** Stores the results of an authentication step, except for its reply. */
export const storeAuthStep = (
  turn: Turn<'session'>,
  { attempt, socketAddr }: { readonly attempt: number; readonly socketAddr: EntityAddr },
  step: Omit<AuthStep, 'reply'>,
): void => {
  const { authAttempts } = turn.state
  if (step.refused !== undefined) {
    const { entityName } = step.refused
    turn.defer({ _tag: 'Refused', refusal: step.refused, entityName, addr: socketAddr })
  }
  turn.update({
    globalIds: step.globalIds,
    authAttempts:
      step.attempt === undefined ? authAttempts.without(attempt) : authAttempts.with(attempt, step.attempt),
  })
}

const finishAuthStep = (
  turn: Turn<'session'>,
  event: { readonly attempt: number; readonly socketAddr: EntityAddr },
  step: AuthStep,
  delayMs?: number,
): void => {
  storeAuthStep(turn, event, step)
  if (step.reply._tag === 'AuthDone' && step.reply.identity.entityName.type !== ENTITY_TYPE.mon)
    turn.defer({ _tag: 'LoggedIn' })
  turn.emit({
    _tag: 'AuthReplyReady',
    attempt: event.attempt,
    reply: step.reply,
    ...(delayMs !== undefined && { delayMs }),
  })
}

export const handleAuthRequest = (
  turn: Turn<'session'>,
  event: Extract<MonitorEvent, { _tag: 'AuthRequestReceived' }>,
): void => {
  const { state } = turn
  const reason = whyNoHandshake(state)
  if (reason !== undefined) {
    const reply = { _tag: 'AuthDrop' as const, reason }
    turn.emit({ _tag: 'AuthReplyReady', attempt: event.attempt, reply })
    return
  }
  const delayMs = event.peerType === ENTITY_TYPE.mon ? undefined : handshakeDelayMs(state)
  finishAuthStep(turn, event, startAuth(authServerOf(state), event, authEvent(turn)), delayMs)
}

export const handleAuthRequestMore = (
  turn: Turn<'session'>,
  event: Extract<MonitorEvent, { _tag: 'AuthRequestMoreReceived' }>,
): void => {
  const attempt = turn.state.authAttempts.get(event.attempt)
  if (attempt === undefined) {
    const reply = { _tag: 'AuthDrop' as const, reason: 'AUTH_REQUEST_MORE without a challenge' }
    turn.emit({ _tag: 'AuthReplyReady', attempt: event.attempt, reply })
    return
  }
  finishAuthStep(turn, event, continueAuth(authServerOf(turn.state), attempt, event.payload, authEvent(turn)))
}

/** Forgets the handshake of a peer that disconnected before it was authenticated. */
export const closeAttempt = (turn: Turn<'session'>, attempt: number): void =>
  turn.update({ authAttempts: turn.state.authAttempts.without(attempt) })

export const authEvent = (turn: Turn): AuthEvent => ({
  now: ticketTimeMs(wallClockOf(turn), turn.state.services.auth.keys.rotating),
  entropy: turn.entropy,
})

/** Adopts the committed max_global_id, below which global ids may be assigned. */
export const adoptMaxGlobalId = (turn: Turn<'session'>): void => {
  const { globalIds, services } = turn.state
  turn.update({ globalIds: withCommittedMax(globalIds, services.auth.maxGlobalId) })
}

/** Called whenever Paxos becomes active, and so has recovered all committed values. */
export const resumeGlobalIds = (turn: Turn<'session'>): void => {
  const globalIds = withMonmap(turn.state.globalIds, turn.state.monmap.epoch)
  if (globalIds !== turn.state.globalIds) turn.update({ globalIds })
}
