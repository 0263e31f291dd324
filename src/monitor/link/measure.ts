/**
 * Grades each link by its outages, by the delays of heartbeats, and by TCP's count of lost segments. A heartbeat is delayed if it takes
 * longer than the one before it (the interarrival jitter of RFC 3550, 6.4.1), so a long but constant round trip is no fault. Delays show
 * only heavy loss: TCP repairs the loss of a heartbeat with the next segment, while a lost ACCEPT waits for a timeout (RFC 8985).
 */
import type { Heartbeat } from '../../codec/type/heartbeat.ts'
import type { SegmentCounts } from '../../net/contract.ts'
import { GRADE } from '../../pre-vote/plan.ts'
import { silenceTimeoutMs, timeoutInputs } from '../liveness/timeout.ts'
import type { MonitorState } from '../state.ts'
import type { Turn } from '../turn.ts'
import { afterFault, isRunning, type Probation } from './probation.ts'
import { type Link, linkTo, type Outage, ROUND_MS, updateLink } from './state.ts'
import { waitMs } from '../lease/rule.ts'
import { isOverloaded } from '../liveness/overload.ts'
import { commonSlackMs, ownSlackMs } from './lag.ts'

/**
 * Shorter delays than `min` are ignored. Others count twice, because the next packet cuts a retransmission timeout short (RFC 8985), and
 * at most as `max`, so that a single pause is no fault.
 */
const DELAY_MS = { min: 50, max: 250 }
/** A round trip counts as delayed if it is this much longer than twice the shortest one. */
const ROUND_TRIP_RISE_MS = 400
/** A link may be delayed for this share of the time, and may lose this share of its segments. */
const TOLERATED_SHARE = 0.025
/** Levels of a link's bucket of delays. Above `suspect`, the link is no better than others, and a delay restarts its probation. */
const LEVEL_MS = { suspect: 250, faulty: 500 }
/** The level after a first outage, which may have been a series of retransmissions. */
const OUTAGE_LEVEL_MS = 350
/** The same levels for lost segments. A round adds at most one, so that a single burst is no fault. */
const EXCESS_LOSSES = { suspect: 0.5, faulty: 6 }
/** Losses are random, so a link stays suspect for this long: on an evenly lossy network, no link may seem good by chance. */
const LOSSY_MS = 20_000
/** After more rounds without an echo, retransmissions belong to an outage. */
const SILENT_ROUNDS_MAX = 2
/** A link on probation is `faulty` for so long after a delay, and then `recovering`. */
const FAULTY_MS = 4000

const levelMs = (turn: Turn, link: Link): number =>
  Math.max(0, link.delaysDrainedMs - turn.awakeMs) * TOLERATED_SHARE

const isLossy = (turn: Turn, link: Link): boolean => turn.awakeMs - link.lossyMs < LOSSY_MS

export const isSuspect = (turn: Turn, link: Link): boolean =>
  levelMs(turn, link) > LEVEL_MS.suspect || isLossy(turn, link)

/** A running probation. Packet loss causes delays and outages too, so it comes first, and outages last. */
export const probationOf = (turn: Turn, { probations }: Link): Probation | undefined => {
  const running = probations.filter((probation) => isRunning(turn, probation))
  return (
    running.find(({ cause }) => cause === 'losses') ??
    running.find(({ cause }) => cause !== 'outages') ??
    running[0]
  )
}

export const gradeOfLink = (turn: Turn, link: Link): number => {
  if (link.status !== 'up') return GRADE.down
  if (probationOf(turn, link) === undefined) return GRADE.good
  const isDelayed = link.probations.some(
    ({ cause, sinceMs }) => (cause === 'delays' || cause === 'losses') && turn.awakeMs - sinceMs < FAULTY_MS,
  )
  return isDelayed ? GRADE.faulty : GRADE.recovering
}

const recordFault = (turn: Turn<'link'>, rank: number, fault: Parameters<typeof afterFault>[2]): void => {
  const { probations } = linkTo(turn.state, rank)
  const last = probations.find(({ cause }) => cause === fault.cause)
  updateLink(turn, rank, {
    probations: [...probations.filter((other) => other !== last), afterFault(turn, last, fault)],
  })
}

const beginOutage = (turn: Turn<'link'>, rank: number): void => {
  if (linkTo(turn.state, rank).outage !== undefined) return
  const wasMember = turn.state.quorum.ranks.includes(rank)
  updateLink(turn, rank, { outage: { beganMs: turn.awakeMs, wasMember } })
}

const endOutage = (turn: Turn<'link'>, rank: number, outage: Outage): void => {
  recordFault(turn, rank, { ...outage, cause: 'outages' })
  const link = linkTo(turn.state, rank)
  if (probationOf(turn, link) === undefined)
    updateLink(turn, rank, {
      delaysDrainedMs: Math.max(link.delaysDrainedMs, turn.awakeMs + OUTAGE_LEVEL_MS / TOLERATED_SHARE),
    })
}

export const markLinkDown = (turn: Turn<'link'>, rank: number, isRefused: boolean): void => {
  beginOutage(turn, rank)
  updateLink(turn, rank, { status: 'down', isRefused })
}

const isReportedDown = ({ state }: Turn, rank: number): boolean =>
  [...state.links.peers.values()].some(({ heartbeat }) => heartbeat?.report.faults[rank] === 'down')

/** Counts a round for a link that is not down. */
export const countSilentRound = (turn: Turn<'link'>, rank: number): void => {
  const { silentRounds, heartbeat, status, minRoundTripMs } = linkTo(turn.state, rank)
  updateLink(turn, rank, { silentRounds: silentRounds + 1 })
  // A link's status does not end a lease, so Ceph's lease protocol needs no longer timeout here.
  const inputs = { ...timeoutInputs(turn, rank), usesFastTimeouts: true }
  // The last ping may have waited for an outage, so it counts only while delays last.
  const isDelayed = gradeOfLink(turn, linkTo(turn.state, rank)) === GRADE.faulty
  const roundTripMs =
    isDelayed || status !== 'up' ? inputs.roundTripMs : Math.min(inputs.roundTripMs, minRoundTripMs)
  const minMs = Math.max(3 * ROUND_MS, status === 'up' ? (heartbeat?.slackMs ?? 0) : 0)
  const hasTimedOut = (relapses: number): boolean =>
    silentRounds * ROUND_MS >= Math.max(minMs, silenceTimeoutMs({ ...inputs, roundTripMs, relapses }))
  // The outage may have begun before the heartbeats did.
  const isConfirmed =
    status === 'unknown' && silentRounds * ROUND_MS > 2 * minRoundTripMs && isReportedDown(turn, rank)
  if (hasTimedOut(0) || isConfirmed) beginOutage(turn, rank)
  if (hasTimedOut(inputs.relapses)) markLinkDown(turn, rank, false)
}

export const measureHeartbeat = (turn: Turn<'link'>, rank: number, heartbeat: Heartbeat): void => {
  const before = linkTo(turn.state, rank)
  const { echoMs, heldMs, startedMs } = heartbeat
  updateLink(turn, rank, { heartbeat, receivedMs: turn.awakeMs, isUnsupported: false })
  const hasRestarted = before.peerStartedMs !== startedMs
  const isNewEcho = echoMs !== 0 && echoMs !== before.heartbeat?.echoMs
  const roundTripMs = turn.steadyMs - echoMs - heldMs
  const isSteady = before.status === 'up' && before.outage === undefined && !hasRestarted
  if (isSteady) recordDelay(turn, rank, delayOf(turn, before, heartbeat, isNewEcho ? roundTripMs : 0))
  if (!isNewEcho) return
  if (hasRestarted && before.peerStartedMs !== undefined)
    recordFault(turn, rank, { ...before.outage, cause: 'restarts', wasMember: false })
  // A new process was merely absent, unless it has been running for longer than a link may be silent.
  const wasRunning = heartbeat.sentMs - startedMs > turn.state.config.options.ms('monclave_silence')
  if (before.outage !== undefined && (!hasRestarted || wasRunning)) endOutage(turn, rank, before.outage)
  const minRoundTripMs = hasRestarted ? Infinity : before.minRoundTripMs
  updateLink(turn, rank, {
    status: 'up',
    isRefused: false,
    silentRounds: 0,
    outage: undefined,
    peerStartedMs: startedMs,
    // The first echo may be that of this monitor's previous process, or have been held so long that the clocks have drifted.
    minRoundTripMs: isSteady ? Math.min(minRoundTripMs, Math.max(0, roundTripMs)) : minRoundTripMs,
  })
}

/** The delay of `heartbeat`, or 0 if the distance or the load of the two monitors explains it. */
const delayOf = (turn: Turn, link: Link, heartbeat: Heartbeat, roundTripMs: number): number => {
  const { heartbeat: last = heartbeat, receivedMs, minRoundTripMs } = link
  const drift = turn.state.config.options.float('monclave_clock_drift')
  const jitterMs = turn.awakeMs - receivedMs - waitMs(heartbeat.sentMs - last.sentMs, drift)
  const riseMs = roundTripMs - 2 * minRoundTripMs - ROUND_TRIP_RISE_MS
  const slackMs = Math.max(ownSlackMs(turn), heartbeat.slackMs, commonSlackMs(turn))
  // A single pause lengthens the round trips of all heartbeats that were queued, which then arrive together.
  const hasRisen = riseMs > slackMs && turn.awakeMs - receivedMs >= ROUND_MS / 4
  const isLate = jitterMs > minRoundTripMs / 2 + slackMs
  return Math.max(isLate ? jitterMs : 0, hasRisen ? DELAY_MS.min : 0)
}

const recordDelay = (turn: Turn<'link'>, rank: number, ms: number): void => {
  if (ms < DELAY_MS.min) return
  const link = linkTo(turn.state, rank)
  const level = Math.min(levelMs(turn, link) + Math.min(2 * ms, DELAY_MS.max), LEVEL_MS.faulty)
  updateLink(turn, rank, { delaysDrainedMs: turn.awakeMs + level / TOLERATED_SHARE })
  const isExpected = probationOf(turn, link) !== undefined || hasFaultyEnd(turn.state, link)
  if (level >= LEVEL_MS.faulty || (level > LEVEL_MS.suspect && isExpected))
    recordFault(turn, rank, { cause: 'delays' })
}

/** Sums the losses above the tolerated share, as a CUSUM test does. In overload the kernel itself drops segments, for lack of memory. */
export const recordLoss = (turn: Turn<'link'>, rank: number, { sent, lost }: SegmentCounts): void => {
  const { status, silentRounds, excessLosses, lossyMs } = linkTo(turn.state, rank)
  if (status !== 'up' || silentRounds > SILENT_ROUNDS_MAX || isOverloaded(turn)) return
  const level = Math.max(0, excessLosses + Math.min(lost - TOLERATED_SHARE * sent, 1))
  updateLink(turn, rank, {
    excessLosses: Math.min(level, EXCESS_LOSSES.faulty),
    lossyMs: level > EXCESS_LOSSES.suspect ? turn.awakeMs : lossyMs,
  })
  const isOnProbation = probationOf(turn, linkTo(turn.state, rank)) !== undefined
  if (level >= EXCESS_LOSSES.faulty || (level > EXCESS_LOSSES.suspect && isOnProbation))
    recordFault(turn, rank, { cause: 'losses' })
}

/** Called in each round. Puts a link that has lost some segments on probation at once if one of its ends has a faulty link. */
export const extendLossProbation = (turn: Turn<'link'>, rank: number): void => {
  const link = linkTo(turn.state, rank)
  if (isLossy(turn, link) && probationOf(turn, link) === undefined && hasFaultyEnd(turn.state, link))
    recordFault(turn, rank, { cause: 'losses' })
}

/** A monitor that loses packets does so on all its links. Judging each link alone would take one election per link. */
const hasFaultyEnd = ({ links, quorum }: MonitorState, { heartbeat }: Link): boolean =>
  [links.report, heartbeat?.report].some((end) =>
    quorum.ranks.some((member) => end?.reach[member] === GRADE.faulty),
  )
