/**
 * Closes the sessions that this monitor should no longer serve. If there are thousands, the queue `expiry` continues in later steps.
 * Sessions of monitors are kept.
 *
 * Differs (refuses): Ceph keeps a session open when the key that it was opened with is changed or removed; this monitor closes
 * it.
 * Source:  ceph src/mon/Monitor.cc Monitor::tick.
 */
import { isKeyOf } from '../../auth/entity-auth.ts'
import { authOf } from '../../auth/key-server.ts'
import { STEP_ITEMS_MAX } from '../../base/work.ts'
import type { ServiceStates } from '../../service/contract.ts'
import type { MonitorState } from '../state.ts'
import type { Refreshed } from '../task.ts'
import type { Turn } from '../turn.ts'
import { trimSession } from './session.ts'
import { isAtOtherSite, OTHER_SITE } from './site.ts'
import type { SessionState } from './state.ts'
import { whyClientsMove } from '../link/client.ts'

// Sessions are closed after this many mon_lease periods outside the quorum. By then an existing quorum could have readmitted this monitor.
const TIMEOUT_LEASES = 2

export const expireSessions = (turn: Turn<'session'>): void => {
  const { exitedQuorumMs, config, sessions } = turn.state
  const isOutOfQuorumTooLong =
    exitedQuorumMs !== 0 && turn.steadyMs > exitedQuorumMs + TIMEOUT_LEASES * config.options.ms('mon_lease')
  const commonReason =
    whyClientsMove(turn.state) ?? (isOutOfQuorumTooLong ? 'out of quorum for too long' : undefined)
  let count = 0
  for (const [connection, session] of sessions) {
    if (session.sender.kind === 'mon') continue
    const reason = whyExpired(turn, session) ?? commonReason
    if (reason === undefined) continue
    if (++count > STEP_ITEMS_MAX) {
      turn.schedule('expiry')
      return
    }
    trimSession(turn, connection, reason)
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
  // A client that still has access reconnects with its new key or capability.
  if (!isKeyCurrent(turn.state, session)) return 'its key or capability has changed'
  return isAtOtherSite(turn, session) ? OTHER_SITE : undefined
}

const isKeyCurrent = ({ phase, services, config }: MonitorState, { identity }: SessionState): boolean => {
  const { proved } = identity
  // Outside a quorum, this monitor's keys may be outdated or missing.
  if (proved === undefined || (phase !== 'leader' && phase !== 'peon')) return true
  const currentAuth = authOf({ data: services.auth.keys, keyring: config.keyring }, identity.entityName)
  if (currentAuth === undefined || currentAuth === proved) return currentAuth !== undefined
  const [caps, provedCaps] = [currentAuth.caps.get('mon'), proved.caps.get('mon')]
  return isKeyOf(currentAuth, proved.key) && caps !== undefined && provedCaps?.equals(caps) === true
}
