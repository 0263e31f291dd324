/**
 * The link to one peer. It is down while the peer echoes no heartbeats, and on probation after repeated outages or restarts. Delays and
 * lost packets count only if they add up to such a silence.
 */
import { GRADE } from '../pre-vote/plan.ts'
import type { Pace } from './pace.ts'
import { afterFault, type Clock, type Fault, isRunning, type Probation } from './probation.ts'
import {
  BACKOFF_FACTOR,
  ECHO_DUE_MS,
  ECHO_MS,
  IDLE_ROUND_MS,
  PROBATION_RULES,
  RECONNECT_MS,
  ROUND_MS,
  ROUND_TRIPS,
} from './tuning.ts'

/** The fields of a heartbeat that measure its link; see codec/type/heartbeat.ts. */
type Beat = Readonly<Record<'startedMs' | 'sentMs' | 'echoMs' | 'heldMs' | 'slackMs', number>>

export interface Link<B extends Beat = Beat> {
  /** `unknown`: the peer has not had the time for an echo yet. `refused`: its process has exited. */
  readonly status: 'unknown' | 'up' | 'down' | 'refused'
  /** The time since the last new echo. The lateness of rounds is left out, because then this process has paused. */
  readonly silentMs: number
  /** The peer's last heartbeat, and when it arrived. */
  readonly heartbeat: B | undefined
  readonly receivedMs: number
  /** The process that sent the last new echo, and the shortest round trip to it; undefined if the link was never up. */
  readonly peerStartedMs: number | undefined
  readonly roundTripMs: number | undefined
  /** The outage in progress. */
  readonly outage: Fault | undefined
  /** The last probation for each cause. */
  readonly probations: readonly Probation[]
}

export const NEW_LINK: Link<never> = {
  status: 'unknown',
  silentMs: 0,
  heartbeat: undefined,
  receivedMs: -Infinity,
  peerStartedMs: undefined,
  roundTripMs: undefined,
  outage: undefined,
  probations: [],
}

export const isDown = ({ status }: Link): boolean => status === 'down' || status === 'refused'

/** A running probation. A crash loop causes outages too, so it comes first. */
export const probationOf = (clock: Clock, { probations }: Link): Probation | undefined => {
  const running = probations.filter((probation) => isRunning(clock, probation))
  return running.find(({ cause }) => cause === 'restarts') ?? running[0]
}

export const gradeOfLink = (clock: Clock, link: Link): number =>
  link.status !== 'up' ? GRADE.down : probationOf(clock, link) === undefined ? GRADE.good : GRADE.recovering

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
export const timeoutMs = (clock: Clock, pace: Pace, link: Link, isMember: boolean): number => {
  const flapping = link.probations.find(({ cause }) => cause === 'outages')
  const isRecent = flapping !== undefined && clock.nowMs - flapping.sinceMs < PROBATION_RULES.outages.windowMs
  const relapses = isMember && isRecent && isRunning(clock, flapping) ? flapping.relapses : 0
  const longestMs = Math.max(
    pace.silenceMs * BACKOFF_FACTOR ** relapses,
    ROUND_TRIPS * (link.roundTripMs ?? 0),
    link.status === 'up' ? (link.heartbeat?.slackMs ?? 0) : 0,
  )
  return Math.max(ECHO_MS, Math.min(longestMs, pace.silenceMsMax))
}

/** The link after a round of `lengthMs` in which a heartbeat was sent on it. */
export const afterRound = <L extends Link>(
  clock: Clock,
  pace: Pace,
  before: L,
  { lengthMs, isMember }: { readonly lengthMs: number; readonly isMember: boolean },
): L => {
  const addedMs = before.silentMs === 0 ? Math.min(lengthMs, clock.nowMs - before.receivedMs) : lengthMs
  const link = { ...before, silentMs: before.silentMs + addedMs }
  const stalledMs = link.silentMs - ECHO_DUE_MS
  if (stalledMs <= timeoutMs(clock, pace, link, false)) return link
  const status = stalledMs > timeoutMs(clock, pace, link, isMember) ? 'down' : link.status
  return { ...withOutage(clock, link, isMember), status }
}

/**
 * The link after a round of IDLE_ROUND_MS. The time by which its heartbeat is overdue counts as silence, but leaves some rounds for an
 * echo, because this process may have been the one that paused.
 */
export const afterIdleRound = <L extends Link>({ nowMs }: Clock, link: L): L =>
  nowMs - link.receivedMs - IDLE_ROUND_MS < ECHO_MS - ROUND_MS / 2
    ? link
    : { ...link, silentMs: ECHO_MS + ROUND_MS }

/** The link after an echo, or after any message from a peer that sends no heartbeats. */
export const afterEcho = <L extends Link>(link: L): L => ({
  ...link,
  status: 'up',
  silentMs: 0,
  outage: undefined,
})

interface Arrival<B extends Beat> {
  readonly heartbeat: B
  /** The time on the clock of `echoMs`. */
  readonly steadyMs: number
  /** Whether the monmap has just changed. A monitor with a new rank or release closes its connections, and that outage is no fault. */
  readonly isReconnecting: boolean
}

export const afterHeartbeat = <B extends Beat>(
  clock: Clock,
  pace: Pace,
  before: Link<B>,
  { heartbeat, steadyMs, isReconnecting }: Arrival<B>,
): Link<B> => {
  const { echoMs, heldMs, startedMs, sentMs } = heartbeat
  let link: Link<B> = { ...before, heartbeat, receivedMs: clock.nowMs }
  if (echoMs === 0 || echoMs === before.heartbeat?.echoMs) return link
  const hasRestarted = before.peerStartedMs !== startedMs
  if (hasRestarted && before.peerStartedMs !== undefined)
    link = withFault(clock, link, { ...before.outage, cause: 'restarts', wasMember: false })
  const isExcused = isReconnecting && clock.nowMs - before.receivedMs < RECONNECT_MS
  // A new process was merely absent, unless it has been running for longer than a link may be silent.
  if (before.outage !== undefined && !isExcused && (!hasRestarted || sentMs - startedMs > pace.silenceMs))
    link = withFault(clock, link, before.outage)
  // While an echo is held, the clocks drift apart.
  const sampleMs = heldMs <= ECHO_MS ? Math.max(0, steadyMs - echoMs - heldMs) : undefined
  const lastMs = hasRestarted ? undefined : link.roundTripMs
  const roundTripMs = sampleMs === undefined ? lastMs : Math.min(sampleMs, lastMs ?? Infinity)
  return { ...afterEcho(link), peerStartedMs: startedMs, roundTripMs }
}
