/**
 * Closes the sessions that this monitor should no longer serve. If there are thousands, the queue `expiry` continues in later steps.
 * Sessions of monitors are kept.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::tick.
 */
import { stepItemsOf } from '#monitor/core/limits.ts'
import type { Refreshed } from '#monitor/core/task.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { whyClientsMove } from '#monitor/detection/peer/client.ts'
import type { ServiceStates } from '#service/contract.ts'
import { followEntity } from './key-change.ts'
import { trimSession } from './session.ts'
import { isAtOtherSite, OTHER_SITE } from './site.ts'
import type { SessionState } from './state.ts'

// Sessions are closed after this many mon_lease periods outside the quorum. By then an existing quorum could have readmitted this monitor.
const TIMEOUT_LEASES = 2

export const expireSessions = (turn: Turn<'session'>): void => {
  const { exitedQuorumMs, config, sessions } = turn.state
  const isOutOfQuorumTooLong =
    exitedQuorumMs !== 0 && turn.steadyMs > exitedQuorumMs + TIMEOUT_LEASES * config.options.ms('mon_lease')
  const moveReason = whyClientsMove(turn.state)
  const quorumReason = isOutOfQuorumTooLong ? 'out of quorum for too long' : undefined
  let count = 0
  for (const [connection, session] of sessions) {
    if (session.sender.kind === 'mon') continue
    // No other monitor would accept a client with an old key, so it waits here for as long as at a monitor of Ceph.
    const canMove = session.identity.keyStatus === undefined
    const reason = whyExpired(turn, session) ?? (canMove ? moveReason : undefined) ?? quorumReason
    if (reason !== undefined) trimSession(turn, connection, reason)
    else if (!followEntity(turn, session)) continue
    if (++count >= stepItemsOf(turn.state)) {
      turn.schedule('expiry')
      return
    }
  }
}

/**
 * Closes all client sessions before a full store sync: their requests may have been committed so long ago that no monitor has the replies
 * cached.
 */
export const closeClients = (turn: Turn<'session'>): void => {
  if (turn.state.paxos.stored.lastCommitted === 0n) return
  for (const [connection, { sender }] of turn.state.sessions)
    if (sender.kind !== 'mon') trimSession(turn, connection, 'the store is being replaced')
}

/** When the cluster enters stretch mode, disconnects the OSDs of other sites at once, so that they use their own site's monitors. */
export const disconnectOtherSiteOsds = (turn: Turn<'session'>, { before }: Refreshed): void => {
  const isStretched = ({ osdmap }: ServiceStates): boolean => osdmap.map.stretchMode.enabled
  if (isStretched(turn.state.services) && !isStretched(before)) expireSessions(turn)
}

const whyExpired = (turn: Turn, session: SessionState): string | undefined => {
  if (session.deadlineMs <= turn.steadyMs) return 'session timeout'
  return isAtOtherSite(turn, session) ? OTHER_SITE : undefined
}
