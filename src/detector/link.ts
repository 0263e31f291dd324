/**
 * The link to one peer. It is down while the peer echoes no heartbeats, and on probation after outages, restarts, delays and
 * losses. A heartbeat is delayed if it takes longer than the one before it (the interarrival jitter of RFC 3550, 6.4.1), or if the round
 * trip has risen. So a long but constant round trip is no fault.
 *
 * Only TCP's counters show a loss of 10 to 20 % within ten seconds. TCP repairs the loss of a heartbeat with the next segment (RFC 8985),
 * and the peons of a lossy leader take turns at delaying commits, as they do on an evenly lossy network.
 */
import { GRADE } from '../pre-vote/plan.ts'
import { allowanceMs, type Situation } from './allowance.ts'
import { afterFault, type Clock, type Fault, gradeUnder, isRunning, type Probation } from './probation.ts'
import {
  BACKOFF_FACTOR,
  DELAY_LEVEL_MS,
  DELAY_MS,
  ECHO_ROUNDS,
  EXCESS_LOSSES,
  IDLE_ROUND_MS,
  LOSSY_MS,
  PROBATION_RULES,
  RECONNECT_MS,
  ROUND_MS,
  ROUND_TRIPS,
  TOLERATED_SHARE,
} from './tuning.ts'

/** The fields of a heartbeat that measure its link; see codec/type/heartbeat.ts. */
type Beat = Readonly<Record<'startedMs' | 'sentMs' | 'echoMs' | 'heldMs' | 'slackMs', number>>

export interface Link<B extends Beat = Beat> {
  /** `unknown`: the peer has not had the time for an echo yet. `refused`: its process has exited. */
  readonly status: 'unknown' | 'up' | 'down' | 'refused'
  /** Rounds since the last new echo. */
  readonly silentRounds: number
  /** The peer's last heartbeat, and when it arrived. */
  readonly heartbeat: B | undefined
  readonly receivedMs: number
  /** The process that sent the last new echo; undefined if the link was never up. */
  readonly peerStartedMs: number | undefined
  /** The last round trip, and the shortest to this process. */
  readonly roundTripMs: number
  readonly minRoundTripMs: number
  /** The outage in progress. */
  readonly outage: Fault | undefined
  /** A leaky bucket of the delays of heartbeats: when it will be empty. */
  readonly delaysDrainedMs: number
  /** The lost segments above the tolerated share, and when they last made the link suspect. */
  readonly excessLosses: number
  readonly lossyMs: number
  /** The last probation for each cause. */
  readonly probations: readonly Probation[]
}

export const NEW_LINK: Link<never> = {
  status: 'unknown',
  silentRounds: 0,
  heartbeat: undefined,
  receivedMs: -Infinity,
  peerStartedMs: undefined,
  roundTripMs: 0,
  minRoundTripMs: Infinity,
  outage: undefined,
  delaysDrainedMs: 0,
  excessLosses: 0,
  lossyMs: -Infinity,
  probations: [],
}

export const isDown = ({ status }: Link): boolean => status === 'down' || status === 'refused'

const levelMs = ({ nowMs }: Clock, link: Link): number =>
  Math.max(0, link.delaysDrainedMs - nowMs) * TOLERATED_SHARE

const isLossy = ({ nowMs }: Clock, link: Link): boolean => nowMs - link.lossyMs < LOSSY_MS

/** Whether the link may be no better than a faulty one. */
export const isSuspect = (clock: Clock, link: Link): boolean =>
  levelMs(clock, link) > DELAY_LEVEL_MS.suspect ||
  isLossy(clock, link) ||
  probationOf(clock, link)?.cause === 'losses'

/** A running probation. Packet loss causes delays and outages too, so it comes first, and outages last. */
export const probationOf = (clock: Clock, { probations }: Link): Probation | undefined => {
  const running = probations.filter((probation) => isRunning(clock, probation))
  return (
    running.find(({ cause }) => cause === 'losses') ??
    running.find(({ cause }) => cause !== 'outages') ??
    running[0]
  )
}

export const gradeOfLink = (clock: Clock, link: Link): number =>
  link.status === 'up'
    ? Math.min(GRADE.good, ...link.probations.map((probation) => gradeUnder(clock, probation)))
    : GRADE.down

const withFault = <L extends Link>(clock: Clock, link: L, fault: Fault): L => {
  const last = link.probations.find(({ cause }) => cause === fault.cause)
  const others = link.probations.filter((other) => other !== last)
  return { ...link, probations: [...others, afterFault(clock, last, fault)] }
}

const withOutage = <L extends Link>({ nowMs }: Clock, link: L, wasMember: boolean): L =>
  link.outage === undefined ? { ...link, outage: { cause: 'outages', beganMs: nowMs, wasMember } } : link

export const afterRefusal = <L extends Link>(clock: Clock, link: L, isMember: boolean): L => ({
  ...withOutage(clock, link, isMember),
  status: 'refused',
})

/** How long the peer may be silent; README.md has the cases in a table. A flapping peer that is a member all the same gets longer. */
export const timeoutMs = (at: Situation, link: Link, isMember: boolean): number => {
  const flapping = link.probations.find(({ cause }) => cause === 'outages')
  const isRecent = flapping !== undefined && at.nowMs - flapping.sinceMs < PROBATION_RULES.outages.windowMs
  const relapses = isMember && isRecent && isRunning(at, flapping) ? flapping.relapses : 0
  const slackMs = allowanceMs(at, 'echo', link.status === 'up' ? (link.heartbeat?.slackMs ?? 0) : 0)
  // The last round trip may include a pause of either process, so it counts only while the link is faulty.
  const roundTripMs =
    gradeOfLink(at, link) > GRADE.faulty ? Math.min(link.roundTripMs, link.minRoundTripMs) : link.roundTripMs
  const longestMs = Math.max(at.silenceMs * BACKOFF_FACTOR ** relapses, ROUND_TRIPS * roundTripMs, slackMs)
  return Math.max(ECHO_ROUNDS * ROUND_MS, Math.min(longestMs, at.cephTimeoutMs))
}

/** The link after a round of ROUND_MS in which a heartbeat was sent on it. */
export const afterRound = <L extends Link>(at: Situation, before: L, isMember: boolean): L => {
  const link = { ...before, silentRounds: before.silentRounds + 1 }
  const silentMs = link.silentRounds * ROUND_MS
  if (silentMs <= timeoutMs(at, link, false)) return link
  const status = silentMs > timeoutMs(at, link, isMember) ? 'down' : link.status
  return { ...withOutage(at, link, isMember), status }
}

/**
 * The link after a round of IDLE_ROUND_MS. The time by which its heartbeat is overdue counts as silence, but leaves some rounds for an
 * echo, because this process may have been the one that paused.
 */
export const afterIdleRound = <L extends Link>({ nowMs }: Clock, link: L): L => {
  const overdueRounds = Math.round((nowMs - link.receivedMs - IDLE_ROUND_MS) / ROUND_MS)
  return overdueRounds < ECHO_ROUNDS ? link : { ...link, silentRounds: ECHO_ROUNDS + 1 }
}

/** The link after an echo, or after any message from a peer that sends no heartbeats. */
export const afterEcho = <L extends Link>(link: L): L => ({
  ...link,
  status: 'up',
  silentRounds: 0,
  outage: undefined,
})

interface Arrival<B extends Beat> {
  readonly heartbeat: B
  /** The time on the clock of `echoMs`. */
  readonly steadyMs: number
  /** Whether an end of this link has another faulty link. Judging each link of a lossy monitor alone would take one election per link. */
  readonly hasFaultyEnd: boolean
  /** monclave_clock_drift. */
  readonly drift: number
  /** Whether the monmap has just changed. A monitor with a new rank or release closes its connections, and that delay is no fault. */
  readonly isReconnecting?: boolean
  /** See `isJudgedStrictly`. */
  readonly isAvoided?: boolean
}

export const afterHeartbeat = <B extends Beat>(
  at: Situation,
  before: Link<B>,
  arrival: Arrival<B>,
): Link<B> => {
  const { heartbeat, steadyMs, isReconnecting = false } = arrival
  const { echoMs, heldMs, startedMs, sentMs } = heartbeat
  const hasRestarted = before.peerStartedMs !== startedMs
  const isSteady = before.status === 'up' && before.outage === undefined && !hasRestarted
  const isNewEcho = echoMs !== 0 && echoMs !== before.heartbeat?.echoMs
  // While an echo is held, the clocks drift apart.
  const sampleMs =
    isNewEcho && heldMs <= ECHO_ROUNDS * ROUND_MS ? Math.max(0, steadyMs - echoMs - heldMs) : undefined
  let link: Link<B> = { ...before, heartbeat, receivedMs: at.nowMs }
  if (isSteady && !isReconnecting)
    link = withDelay(at, link, delayOf(at, before, arrival, sampleMs ?? 0), arrival)
  if (arrival.hasFaultyEnd && isLossy(at, link) && probationOf(at, link) === undefined)
    link = withFault(at, link, { cause: 'losses' })
  if (!isNewEcho) return link
  if (hasRestarted && before.peerStartedMs !== undefined)
    link = withFault(at, link, { ...before.outage, cause: 'restarts', wasMember: false })
  const isExcused = isReconnecting && at.nowMs - before.receivedMs < RECONNECT_MS
  // A new process was merely absent, unless it has been running for longer than a link may be silent.
  if (before.outage !== undefined && !isExcused && (!hasRestarted || sentMs - startedMs > at.silenceMs))
    link = afterOutage(at, withFault(at, link, before.outage))
  return {
    ...afterEcho(link),
    peerStartedMs: startedMs,
    roundTripMs: sampleMs ?? link.roundTripMs,
    minRoundTripMs: Math.min(
      hasRestarted ? Infinity : link.minRoundTripMs,
      isSteady ? (sampleMs ?? Infinity) : Infinity,
    ),
  }
}

const afterOutage = <L extends Link>(at: Situation, link: L): L => {
  const drainedMs =
    probationOf(at, link) === undefined ? at.nowMs + DELAY_LEVEL_MS.afterOutage / TOLERATED_SHARE : 0
  return { ...link, delaysDrainedMs: Math.max(link.delaysDrainedMs, drainedMs) }
}

/** What a heartbeat adds to the bucket of delays; 0 if the distance or the load of the two monitors explains it. */
const delayOf = (
  at: Situation,
  link: Link,
  { heartbeat, drift }: Arrival<Beat>,
  sampleMs: number,
): number => {
  const { heartbeat: last = heartbeat, receivedMs, roundTripMs, minRoundTripMs } = link
  const slackMs = allowanceMs(at, 'heartbeat', heartbeat.slackMs)
  const jitterMs = at.nowMs - receivedMs - ((heartbeat.sentMs - last.sentMs) * (1 + drift)) / (1 - drift)
  // A single pause lengthens the round trips of all heartbeats that were queued, which then arrive together.
  const hasRisen =
    Math.min(sampleMs, roundTripMs) - 2 * minRoundTripMs > DELAY_MS.min + slackMs &&
    at.nowMs - receivedMs >= DELAY_MS.min
  if (jitterMs > Math.max(DELAY_MS.min, minRoundTripMs / 2 + slackMs))
    return Math.min(2 * jitterMs, DELAY_MS.max)
  return hasRisen ? DELAY_MS.risen : 0
}

/**
 * Whether a suspicion is enough for a fault. That holds for a link on probation that the quorum still uses, so that it is soon avoided.
 * Once one of its ends is left out (`isAvoided`), the usual thresholds apply again: a link that would not be left out must not stay out.
 */
const isJudgedStrictly = (clock: Clock, link: Link, isAvoided = false): boolean =>
  !isAvoided && probationOf(clock, link) !== undefined

const withDelay = <L extends Link>(
  at: Situation,
  before: L,
  ms: number,
  { hasFaultyEnd, isAvoided }: Arrival<Beat>,
): L => {
  if (ms === 0) return before
  const level = Math.min(levelMs(at, before) + ms, DELAY_LEVEL_MS.faulty)
  const link = { ...before, delaysDrainedMs: at.nowMs + level / TOLERATED_SHARE }
  const isExpected = (hasFaultyEnd && isAvoided !== true) || isJudgedStrictly(at, link, isAvoided)
  return level >= DELAY_LEVEL_MS.faulty || (level > DELAY_MS.max && isExpected)
    ? withFault(at, link, { cause: 'delays' })
    : link
}

export interface Retransmissions {
  /** The segments since the last count, and the retransmissions among them that the peer has not reported as duplicates. */
  readonly sent: number
  readonly lost: number
  /** Whether the peer reports duplicates (D-SACK, RFC 2883). Otherwise the tail-loss probes on a perfect link look like losses. */
  readonly hasDsack: boolean
  /** See `isJudgedStrictly`. */
  readonly isAvoided?: boolean
}

/**
 * Sums the losses above the tolerated share, as a CUSUM test does. A round adds at most one, so that a single burst is no fault. In
 * overload the kernel itself drops segments, for lack of memory.
 */
export const afterLoss = <L extends Link>(
  at: Situation,
  before: L,
  { sent, lost, hasDsack, isAvoided }: Retransmissions,
): L => {
  const isOutage = before.status !== 'up' || before.silentRounds > ECHO_ROUNDS
  if (!hasDsack || isOutage || at.isOverloaded) return before
  const level = Math.max(0, before.excessLosses + Math.min(lost - TOLERATED_SHARE * sent, 1))
  const link = { ...before, excessLosses: Math.min(level, EXCESS_LOSSES.faulty) }
  if (level <= EXCESS_LOSSES.suspect) return link
  const suspect = { ...link, lossyMs: at.nowMs }
  return level >= EXCESS_LOSSES.faulty || isJudgedStrictly(at, link, isAvoided)
    ? withFault(at, suspect, { cause: 'losses' })
    : suspect
}
