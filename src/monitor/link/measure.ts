/**
 * Grades each link by its heartbeats. TCP hides packet loss, which shows only as delay: a heartbeat takes longer than the one before it
 * (the interarrival jitter of RFC 3550, 6.4.1). A long but constant round trip is no fault.
 */
import type { Heartbeat } from '../../codec/type/heartbeat.ts'
import { GRADE } from '../../pre-vote/plan.ts'
import { silenceTimeoutMs, timeoutInputs } from '../liveness/timeout.ts'
import type { Turn } from '../turn.ts'
import { afterFault, isRunning, type Probation } from './probation.ts'
import { type Link, linkTo, ROUND_MS, updateLink } from './state.ts'
import { waitMs } from '../lease/rule.ts'
import { ownSlackMs } from './lag.ts'

/**
 * Shorter delays than `min` are ignored. Others count twice, because the next packet cuts a retransmission timeout short (RFC 8985), and
 * at most as `max`, so that a single pause is no fault.
 */
const DELAY_MS = { min: 50, max: 250 }
/** A round trip counts as delayed if it is this much longer than twice the shortest one. */
const ROUND_TRIP_RISE_MS = 400
/** A link may be delayed for this share of the time. */
const TOLERATED_SHARE = 0.025
/** Levels of a link's bucket of delays. Above `suspect`, the link is no better than others, and a delay restarts its probation. */
const LEVEL_MS = { suspect: 250, faulty: 500 }
/** The level after a first outage, which may have been a series of retransmissions. */
const OUTAGE_LEVEL_MS = 350
/** A link on probation is `faulty` for so long after a delay, and then `recovering`. */
const FAULTY_MS = 4000

const levelMs = (turn: Turn, link: Link): number =>
  Math.max(0, link.delaysDrainedMs - turn.awakeMs) * TOLERATED_SHARE

export const isSuspect = (turn: Turn, link: Link): boolean => levelMs(turn, link) > LEVEL_MS.suspect

/** A running probation. Packet loss causes outages too, so these come last. */
export const probationOf = (turn: Turn, { probations }: Link): Probation | undefined => {
  const running = probations.filter((probation) => isRunning(turn, probation))
  return running.find(({ cause }) => cause !== 'outages') ?? running[0]
}

export const gradeOfLink = (turn: Turn, link: Link): number => {
  if (link.status !== 'up') return GRADE.down
  if (probationOf(turn, link) === undefined) return GRADE.good
  const isDelayed = link.probations.some(
    ({ cause, sinceMs }) => cause === 'delays' && turn.awakeMs - sinceMs < FAULTY_MS,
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
  if (before.peerStartedMs !== undefined && (hasRestarted || before.outage !== undefined))
    recordFault(turn, rank, {
      ...before.outage,
      ...(hasRestarted ? { cause: 'restarts', wasMember: false } : { cause: 'outages' }),
    })
  if (
    !hasRestarted &&
    before.outage !== undefined &&
    probationOf(turn, linkTo(turn.state, rank)) === undefined
  )
    updateLink(turn, rank, {
      delaysDrainedMs: Math.max(before.delaysDrainedMs, turn.awakeMs + OUTAGE_LEVEL_MS / TOLERATED_SHARE),
    })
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
  const slackMs = Math.max(ownSlackMs(turn), heartbeat.slackMs)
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
  // A monitor that loses packets does so on all its links. Judging each link alone would take one election per link.
  const isExpected =
    probationOf(turn, link) !== undefined ||
    turn.state.quorum.ranks.some((member) => gradeOfLink(turn, linkTo(turn.state, member)) === GRADE.faulty)
  if (level >= LEVEL_MS.faulty || (level > LEVEL_MS.suspect && isExpected))
    recordFault(turn, rank, { cause: 'delays' })
}
