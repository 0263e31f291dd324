/**
 * The link to one peer. It is down from when the peer has echoed no heartbeat for its timeout, until the next echo. Delays and lost packets
 * count only if they add up to such a silence.
 */
import type { Pace } from './pace.ts'
import { afterStall, type Clock, longestBeforeMs, type Stalls, timeoutMs, withoutOwn } from './stall.ts'
import { ECHO_DUE_MS, ECHO_MS, IDLE_ROUND_MS, RECONNECT_MS, ROUND_MS, ROUND_TRIPS } from './tuning.ts'

/** The fields of a heartbeat that measure its link; see ceph/codec/type/heartbeat.ts. */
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
  /** When the stall in progress began, and whether this monitor was cut off then; the stalls that have ended. */
  readonly stallBeganMs: number | undefined
  readonly isOwnStall?: boolean
  readonly stalls: Stalls
  /** The ranks whose links to the peer were down although this one worked. Their reports say nothing about the peer. */
  readonly brokenAt?: readonly number[]
}

export const NEW_LINK: Link<never> = {
  status: 'unknown',
  silentMs: 0,
  heartbeat: undefined,
  receivedMs: -Infinity,
  peerStartedMs: undefined,
  roundTripMs: undefined,
  stallBeganMs: undefined,
  stalls: [],
}

export const isDown = ({ status }: Link): boolean => status === 'down' || status === 'refused'

/** Whether an echo is overdue, which may be the beginning of a stall. */
export const isSilent = ({ silentMs }: Link): boolean => silentMs > ECHO_MS

/** A process that has exited has not stalled. */
export const afterRefusal = <L extends Link>(link: L): L => ({
  ...link,
  status: 'refused',
  stallBeganMs: undefined,
})

/** The longest silence that is no stall, because load or distance explains it; README.md has the cases. */
export const thresholdMs = (pace: Pace, link: Link): number => {
  const explainedMs = Math.max(
    pace.silenceMs,
    ROUND_TRIPS * (link.roundTripMs ?? 0),
    link.status === 'up' ? (link.heartbeat?.slackMs ?? 0) : 0,
  )
  return Math.max(ECHO_MS, Math.min(explainedMs, pace.silenceMsMax))
}

interface Round {
  readonly lengthMs: number
  /** The longest recent stall of its disk that the peer has announced. */
  readonly diskStallMs: number
  /** Whether a majority of the monitors is silent. */
  readonly isCutOff: boolean
  /** The other ranks at which the peer's timeout has expired. If that is new, earlier stalls of this link do not explain its silence. */
  readonly downAt: readonly number[]
}

/** The link after a round in which a heartbeat was sent on it. */
export const afterRound = <L extends Link>(clock: Clock, pace: Pace, link: L, round: Round): L => {
  const { lengthMs, diskStallMs, downAt } = round
  const addedMs = link.silentMs === 0 ? Math.min(lengthMs, clock.nowMs - link.receivedMs) : lengthMs
  const silentMs = link.silentMs + addedMs
  const [stalledMs, limitMs] = [silentMs - ECHO_DUE_MS, thresholdMs(pace, link)]
  if (link.silentMs === 0 && downAt.length + (link.brokenAt?.length ?? 0) > 0 && stalledMs <= limitMs)
    return { ...link, silentMs, brokenAt: downAt }
  if (stalledMs <= limitMs) return { ...link, silentMs }
  const isDownElsewhere = downAt.some((rank) => link.brokenAt?.includes(rank) !== true)
  const isOwnStall = link.stallBeganMs === undefined ? round.isCutOff : link.isOwnStall === true
  const stalls = isOwnStall ? link.stalls : withoutOwn(link.stalls)
  const stallsMs = isDownElsewhere ? [] : [longestBeforeMs(clock, stalls, stalledMs), diskStallMs]
  const status = stalledMs > timeoutMs(clock, pace, limitMs, stallsMs) ? 'down' : link.status
  return { ...link, silentMs, status, stallBeganMs: link.stallBeganMs ?? clock.nowMs - stalledMs, isOwnStall }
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
export const afterEcho = <L extends Link>(clock: Clock, link: L): L => {
  const { stallBeganMs: beganMs } = link
  const stalls =
    beganMs === undefined
      ? link.stalls
      : afterStall(clock, link.stalls, clock.nowMs - beganMs, link.isOwnStall)
  return { ...link, status: 'up', silentMs: 0, stallBeganMs: undefined, stalls }
}

interface Arrival<B extends Beat> {
  readonly heartbeat: B
  /** The time on the clock of `echoMs`. */
  readonly steadyMs: number
  /** Whether the monmap has just changed. A monitor with a new rank or release closes its connections, and that is no stall. */
  readonly isReconnecting: boolean
}

export const afterHeartbeat = <B extends Beat>(
  clock: Clock,
  before: Link<B>,
  { heartbeat, steadyMs, isReconnecting }: Arrival<B>,
): Link<B> => {
  const { echoMs, heldMs, startedMs } = heartbeat
  const link: Link<B> = { ...before, heartbeat, receivedMs: clock.nowMs }
  if (echoMs === 0 || echoMs === before.heartbeat?.echoMs) return link
  const hasRestarted = before.peerStartedMs !== startedMs
  // A new process was absent, and has not stalled.
  const isExcused = hasRestarted || (isReconnecting && clock.nowMs - before.receivedMs < RECONNECT_MS)
  const echoed = afterEcho(clock, isExcused ? { ...link, stallBeganMs: undefined } : link)
  // While an echo is held, the clocks drift apart.
  const sampleMs = heldMs <= ECHO_MS ? Math.max(0, steadyMs - echoMs - heldMs) : undefined
  const lastMs = hasRestarted ? undefined : link.roundTripMs
  const roundTripMs = sampleMs === undefined ? lastMs : Math.min(sampleMs, lastMs ?? Infinity)
  return { ...echoed, peerStartedMs: startedMs, roundTripMs }
}
