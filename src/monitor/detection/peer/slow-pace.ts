/**
 * The slow pace, for monitors that are short of CPU time (detector/starvation.ts). A starved minority is left out like any slow member.
 * But if every majority needs a starved monitor, all shed the work that only makes failover fast: rounds take IDLE_ROUND_MS, reports wait
 * for the next round, reads are confirmed without leases, and the pre-vote is off. Probes and elections get more time, because each new
 * attempt would add to the backlog that made the last one fail.
 */
import { isStarved } from '../../../detector/starvation.ts'
import { IDLE_ROUND_MS, ROUND_MS, SLACK_MS_MAX, STARVATION } from '../../../detector/tuning.ts'
import { minQuorum } from '../../../map/mon-map/rank.ts'
import type { PaxosTimer } from '../../../paxos/event.ts'
import type { MonitorState } from '../../core/state.ts'
import type { Turn } from '../../core/turn.ts'
import { updatePeers } from './access.ts'

export const hasSlowPace = ({ peers }: MonitorState): boolean => peers.hasSlowPace === true

/** The length of a round while clients are active or something is wrong. */
export const activeRoundMs = (state: MonitorState): number => (hasSlowPace(state) ? IDLE_ROUND_MS : ROUND_MS)

/** How many times longer than usual probes, elections, pings and reconnections wait. */
export const waitFactorOf = (state: MonitorState): number => (hasSlowPace(state) ? STARVATION.waitFactor : 1)

/**
 * Starts a timer of probing, the election or Paxos, and lengthens it at the slow pace. The timeouts of Paxos grow only in a new term, and
 * never under Ceph's lease protocol, where they end stale reads. The renewal of a lease is no timeout, and keeps its interval.
 */
export const startPacedTimer = (turn: Turn, timer: 'probe' | 'election' | PaxosTimer, ms: number): void => {
  const { state, steadyMs } = turn
  const mayPaxosWait = state.lease.rule !== 'ceph' && steadyMs - state.quorum.sinceMs < STARVATION.newTermMs
  const mayWait = timer === 'probe' || timer === 'election' || (mayPaxosWait && timer !== 'leaseRenew')
  turn.emit({ _tag: 'StartTimer', timer, ms: mayWait ? waitFactorOf(state) * ms : ms })
}

/** Whether the monitor `name` seems to run. Its link may be down only because this monitor is too slow for an echo. */
const seemsToRun = ({ state: { peers }, awakeMs }: Turn, name: string): boolean => {
  const link = peers.links.get(name)
  return link?.status === 'down' ? awakeMs - link.receivedMs < SLACK_MS_MAX : link?.status !== 'refused'
}

/** Begins or ends the slow pace; called in each round. */
export const reviewPace = (turn: Turn<'peer'>): void => {
  const { monmap, peers, config } = turn.state
  const running = monmap.ranks.filter((name) => seemsToRun(turn, name))
  const starved = running.filter((name) =>
    name === config.name ? isStarved(peers.starvation) : peers.links.get(name)?.heartbeat?.isStarved === true,
  )
  const majority = minQuorum(monmap.ranks.length)
  const isSlow = running.length >= majority && running.length - starved.length < majority
  if (isSlow === hasSlowPace(turn.state)) return
  updatePeers(turn, { hasSlowPace: isSlow })
  turn.log(
    0,
    isSlow
      ? `too little CPU time for mon.${starved.join()}: failover now waits for up to ${STARVATION.waitFactor} times Ceph's timeouts`
      : 'a majority has enough CPU time again',
  )
}
