/** The detector's inputs from the rest of the monitor: options, clock and load. */
import { afterLag, afterLoadEvent, isFlooded, type Situation } from '../../../detector/allowance.ts'
import { isDown } from '../../../detector/link.ts'
import type { Clock } from '../../../detector/probation.ts'
import { minQuorum } from '../../../map/mon-map/rank.ts'
import type { Request } from '../../../service/contract.ts'
import { QUEUED_REQUESTS_MAX } from '../../../service/grace.ts'
import { hasSlowPace } from './slow-pace.ts'
import type { Turn } from '../../core/turn.ts'
import { linkTo, peerRanks, updatePeers } from './access.ts'

export const clockOf = ({ state, awakeMs }: Turn): Clock => ({
  nowMs: awakeMs,
  probationMsMax: state.config.options.ms('monclave_probation_max'),
})

export const isOverloaded = ({ state: { peers, waiters, routed }, awakeMs }: Turn): boolean =>
  isFlooded(peers.load, awakeMs) || waiters.size + routed.size > QUEUED_REQUESTS_MAX

export const situationOf = (turn: Turn): Situation => {
  const { state, awakeMs } = turn
  const { options } = state.config
  const peerLagsMs = peerRanks(state)
    .map((rank) => linkTo(state, rank))
    .map((link) => (isDown(link) ? 0 : (link.heartbeat?.lagMs ?? 0)))
  const lagsMs = [state.peers.load.lagMs, ...peerLagsMs].sort((a, b) => b - a)
  return {
    nowMs: awakeMs,
    probationMsMax: options.ms('monclave_probation_max'),
    silenceMs: options.ms('monclave_silence'),
    cephTimeoutMs: options.ms('mon_lease') * options.float('mon_lease_ack_timeout_factor'),
    isOverloaded: isOverloaded(turn) || hasSlowPace(state),
    // One millisecond per OSD (max_osd).
    busyMs: state.services.osdmap.map.osds.length,
    load: afterLag(state.peers.load, 0, awakeMs - state.peers.roundDueMs),
    majorityLagMs: lagsMs[minQuorum(lagsMs.length) - 1] ?? 0,
  }
}

/** Counts a login towards overload. Only logins that succeed count, because overload delays failover. */
export const countLogin = (turn: Turn<'peer'>): void => {
  const load = afterLoadEvent(turn.state.peers.load, turn.awakeMs)
  if (load.overloadDrainedMs !== turn.state.peers.load.overloadDrainedMs) updatePeers(turn, { load })
}

/**
 * Counts a request of an OSD that has its own key: when it arrives, when it resumes after a wait, and when a peon gets its reply. So
 * overload lasts as long as the backlog. Beacons are excluded, because a large cluster sends them all the time.
 */
export const countOsdRequest = (turn: Turn<'peer'>, { session, message }: Request): void => {
  if (message._tag !== 'MOSDBeacon' && session.sender.kind === 'osd') countLogin(turn)
}
