/**
 * The rounds of the failure detector; src/consensus/detector/README.md explains its terms. In each round, and whenever news arrives (receive.ts), a
 * monitor renews its report and acts on it: it follows the pre-vote, and ends a quorum whose leader or peon is gone.
 *
 * For example, a peon hangs. After a second without its echo, the leader marks the link as down and calls an election, which does not
 * wait for that peon. Ceph's monitors notice the same after two lease periods; their timeouts remain as a backstop.
 */
import { isSameReport, type LinkReport } from '#ceph/codec/type/heartbeat.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { afterIdleRound, afterRound, isDown, isSilent, type Link } from '#consensus/detector/link.ts'
import { afterLateness, NO_LOAD } from '#consensus/detector/load.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { usesFastTimeouts } from '#monitor/lease/option.ts'
import { shortenVoteWait } from '#monitor/quorum/election/vote-wait.ts'
import { describeLink, type LinkStatus } from '#service/health/link.ts'
import { clockOf, linkTo, peerRanks, updateLink, updatePeers } from '../peer/access.ts'
import { moveClients } from '../peer/client.ts'
import { reviewPace } from '../peer/pace.ts'
import { isEnabled, isListedByName, reportsOf } from '../peer/support.ts'
import { applyPlan, countPreVoteRound } from './pre-vote.ts'
import { nextReport } from './report.ts'
import {
  hasPeers,
  hurry,
  isInTrouble,
  partnerRanks,
  roundLengthMs,
  scheduleReport,
  startRound,
  watchedRanks,
} from './round.ts'
import { sendReport } from './send.ts'

const logLinks = (turn: Turn, { names, links }: LinkReport, last: LinkReport | undefined): void => {
  const known = (status: Link['status'] = 'up'): LinkStatus['status'] =>
    status === 'unknown' ? 'up' : status
  for (const [rank, name] of last === undefined || !isEnabled(turn.state) ? [] : names.entries()) {
    const status = known(links[rank])
    if (status !== known(last?.links[last.names.indexOf(name)]))
      turn.log(0, describeLink({ from: turn.state.config.name, to: name, status }))
  }
}

/** Renews this monitor's report, and acts on it. */
export const renewReport = (turn: Turn<'peer'>): void => {
  const { state } = turn
  const { report: last } = state.peers
  if (state.phase === 'shutdown' || !isListedByName(state)) return
  if (last === undefined && !hasPeers(state)) return
  const { report, supportedRounds } = nextReport(turn)
  const hasChanged = last === undefined || !isSameReport(report, last)
  updatePeers(turn, { report, supportedRounds })
  if (last !== undefined && last.monmapEpoch > 0 && last.monmapEpoch !== report.monmapEpoch)
    updatePeers(turn, { monmapChangedMs: turn.awakeMs })
  logLinks(turn, report, last)
  applyPlan(turn, last?.plan ?? null)
  moveClients(turn)
  if (!hasChanged) return
  hurry(turn)
  scheduleReport(turn)
}

/** Renews the report after an event that may have changed it, and keeps heartbeats frequent while something is wrong. */
export const reviewLinks = (turn: Turn<'peer'>): void => {
  if (isInTrouble(turn)) hurry(turn)
  renewReport(turn)
}

/** Ends the quorum if a partner's link is down. Only the strict lease protocol allows that before Ceph's timeouts have expired. */
export const endQuorumIfPartnerIsGone = (turn: Turn): void => {
  const { state } = turn
  const gone = partnerRanks(state).find((rank) => isDown(linkTo(state, rank)))
  if (gone === undefined || state.lease.rule === 'ceph' || !usesFastTimeouts(turn)) return
  const why = linkTo(state, gone).status === 'refused' ? 'refuses connections' : 'is silent'
  turn.defer({ _tag: 'Bootstrap', reason: `mon.${state.monmap.ranks[gone]} ${why}` })
}

/** Runs one round: measures this monitor's lag, counts the silence of each link, acts on the result, and sends the heartbeats. */
export const runHeartbeatRound = (turn: Turn<'peer'>): void => {
  const { state, awakeMs } = turn
  const { load, roundDueMs, roundsLeft } = state.peers
  if (!hasPeers(state)) {
    updatePeers(turn, {
      roundsLeft: 0,
      roundDueMs: Infinity,
      load: { ...NO_LOAD, overloadDrainedMs: load.overloadDrainedMs },
    })
    reviewPace(turn)
    return
  }
  const lateMs = awakeMs - roundDueMs
  const lengthMs = Math.max(0, roundLengthMs(state, roundsLeft) + Math.min(0, lateMs))
  updatePeers(turn, { load: afterLateness(load, lengthMs, lateMs) })
  reviewPace(turn)
  startRound(turn, Math.max(0, roundsLeft - 1))
  const [ranks, clock, { pace }] = [watchedRanks(state), clockOf(state, awakeMs), turn.state.peers]
  const reports = reportsOf(state)
  // Peers slow down a round before this monitor does, which is not silence.
  const expectsEcho = roundsLeft > 1
  const silent = peerRanks(state)
    .map((rank) => linkTo(state, rank))
    .filter((link) => link.status !== 'refused' && isSilent(link))
  const isCutOff = silent.length >= minQuorum(state.monmap.ranks.length)
  // A long round that ends a shortage of CPU time counts as a short one.
  const silenceMs = Math.min(lengthMs, roundLengthMs(turn.state, roundsLeft))
  for (const rank of ranks) {
    const link = linkTo(turn.state, rank)
    const diskStallMs = reports[rank]?.stalls[rank]?.longestMs ?? 0
    const downAt = reports.flatMap((report, from) =>
      from !== state.rank && report?.links[rank] === 'down' ? [from] : [],
    )
    const round = { lengthMs: silenceMs, diskStallMs, isCutOff, downAt }
    updateLink(turn, rank, expectsEcho ? afterRound(clock, pace, link, round) : afterIdleRound(clock, link))
  }
  if (ranks.some((rank) => isDown(linkTo(turn.state, rank)))) shortenVoteWait(turn)
  endQuorumIfPartnerIsGone(turn)
  countPreVoteRound(turn)
  reviewLinks(turn)
  sendReport(turn, ranks)
}

/** Restarts the timeouts of partners whose links are down when a quorum forms. They have just voted, so only their echo is missing. */
export const watchPartners = (turn: Turn<'peer'>): void => {
  for (const rank of partnerRanks(turn.state)) {
    const link = linkTo(turn.state, rank)
    if (isDown(link)) updateLink(turn, rank, { status: 'unknown', silentMs: 0 })
  }
}
