/**
 * The pace: every timeout of the detector that depends on load. When monitors are busy, one that is late is probably alive, and an
 * election would only add to the work. No pace lets a peer be silent for longer than Ceph does.
 */
import {
  COMMON_LAG,
  IDLE_ROUND_MS,
  LATE_MS,
  REPORT_DELAY_MS,
  ROUND_MS,
  SLACK_MS_MAX,
  STARVATION,
} from './tuning.ts'

export interface Pace {
  /**
   * Why the pace is slow. `lag`: the rounds of a majority are late. `overload`: see load.ts. `starvation`: every majority needs a starved
   * monitor, so all shed the work that only makes failover fast: frequent heartbeats, leases and the pre-vote.
   */
  readonly cause: 'none' | 'lag' | 'overload' | 'starvation'
  /** The interval of heartbeats while clients are active or something is wrong. */
  readonly roundMs: number
  /** A link, process or disk _stalls_ when it stands still for `silenceMs`, which load raises from its minimum to at most its maximum. */
  readonly silenceMs: number
  readonly silenceMsMin: number
  readonly silenceMsMax: number
  /** The silence that this monitor's own load explains. Its heartbeats announce that, because its peers may have less to do. */
  readonly slackMs: number
  /** A member is late if it adds this time to a commit. */
  readonly lateMs: number
  /** How long a changed report waits for related changes; undefined if it waits for the next round. */
  readonly reportDelayMs: number | undefined
  /** How long a candidate with a majority waits for the votes of running monitors; undefined for the rest of the election. */
  readonly voteGraceMs: number | undefined
  /** Probes, pings and sockets get this multiple of their timeouts. */
  readonly waitFactor: number
}

export interface PaceInputs {
  /** monclave_silence and monclave_vote_grace; Ceph's timeouts of a lease and of an election. */
  readonly silenceMs: number
  readonly voteGraceMs: number
  readonly cephTimeoutMs: number
  readonly electionMs: number
  /** How long the size of the cluster may keep a monitor busy: its heap grows with the maps, which it sends to all sessions. */
  readonly busyMs: number
  readonly transferMs: number
  /** The lag that a majority of the monitors has at least. A minority cannot raise it. */
  readonly majorityLagMs: number
  readonly isOverloaded: boolean
  readonly needsStarvedMonitor: boolean
}

export const paceOf = (inputs: PaceInputs): Pace => {
  const { cephTimeoutMs, majorityLagMs, isOverloaded, needsStarvedMonitor: isStarved } = inputs
  const usualMs = Math.max(inputs.silenceMs, inputs.busyMs)
  const isSaturated = isStarved || isOverloaded
  const pauseMs = isSaturated ? Infinity : COMMON_LAG.factor * Math.max(0, majorityLagMs - COMMON_LAG.minMs)
  return {
    cause: isStarved ? 'starvation' : isOverloaded ? 'overload' : pauseMs > usualMs ? 'lag' : 'none',
    roundMs: isStarved ? IDLE_ROUND_MS : ROUND_MS,
    silenceMs: Math.min(Math.max(usualMs, pauseMs), cephTimeoutMs),
    silenceMsMin: Math.min(usualMs, cephTimeoutMs),
    silenceMsMax: cephTimeoutMs,
    slackMs: isSaturated ? SLACK_MS_MAX : inputs.transferMs,
    lateMs: Math.max(LATE_MS, pauseMs),
    reportDelayMs: isStarved || majorityLagMs > COMMON_LAG.minMs ? undefined : REPORT_DELAY_MS,
    voteGraceMs: isOverloaded ? undefined : isStarved ? inputs.electionMs : inputs.voteGraceMs,
    waitFactor: isStarved ? STARVATION.waitFactor : 1,
  }
}

/** The pace until the monitor has started. */
export const FIRST_PACE = paceOf({
  silenceMs: 1000,
  voteGraceMs: 500,
  cephTimeoutMs: 10_000,
  electionMs: 5000,
  busyMs: 0,
  transferMs: 0,
  majorityLagMs: 0,
  isOverloaded: false,
  needsStarvedMonitor: false,
})
