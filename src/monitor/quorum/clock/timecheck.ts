/**
 * Compares the clocks of the quorum: Ceph's leases end at a wall-clock time, so they are reliable only if the clocks agree.
 *
 * In each round the leader asks every peon for its time. The lower bound of a peon's skew is the difference of the clocks
 * minus the round-trip time.
 *
 * Source: ceph src/mon/Monitor.cc timecheck_start … handle_timecheck; the options mon_timecheck_*.
 */
import { msOfUtime, utimeOfMs, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { type MTimeCheck2, TIME_CHECK_OP } from '#ceph/message/time-check.ts'
import { steppedMs } from '#monitor/core/steady-clock.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { describeSkew } from '#service/health/checks.ts'
import { rankOfConnection, sendToRank } from '../peer.ts'
import { majorityRange, ownOffsetMs } from './majority-time.ts'
import { allowedSkew } from './skew.ts'
import { NO_TIMECHECK } from './timecheck-state.ts'

const TIMEOUT_ROUNDS = 3
const LATENCY_WEIGHT_OLD = 0.8
const CLOCK_STEP_MS_MIN = 1000

/** Resets the round number in a new quorum. A leader also starts the first round, if there are other monitors. */
export const startTimecheck = (turn: Turn<'quorum'>): void => {
  turn.update({ timecheck: { ...NO_TIMECHECK, majority: turn.state.timecheck.majority } })
  if (turn.state.monmap.ranks.length > 1) runTimecheckRound(turn)
}

/** Called at every tick: starts a round at once if the leader's wall clock has jumped. */
export const checkOwnClock = (turn: Turn<'quorum'>): void => {
  const { steppedAtRoundMs = steppedMs(turn) } = turn.state.timecheck
  if (Math.abs(steppedMs(turn) - steppedAtRoundMs) > CLOCK_STEP_MS_MIN) runTimecheckRound(turn)
}

export const runTimecheckRound = (turn: Turn<'quorum'>): void => {
  const { state } = turn
  const { options } = state.config
  if (state.phase !== 'leader') return
  const { round } = state.timecheck
  const timeoutMs = options.ms('mon_timecheck_interval') * TIMEOUT_ROUNDS
  if (round === undefined || turn.steadyMs - round.startedMs >= timeoutMs) pingAllPeons(turn)
  scheduleRound(turn)
}

const pingAllPeons = (turn: Turn<'quorum'>): void => {
  const { state } = turn
  const roundNumber = state.timecheck.roundNumber + (state.timecheck.round === undefined ? 1n : 2n)
  const peers = state.quorum.ranks.filter((rank) => rank !== state.rank)
  turn.update({
    timecheck: {
      ...state.timecheck,
      roundNumber,
      steppedAtRoundMs: steppedMs(turn),
      offsetsMs: new Map([[state.rank, ownOffsetMs(turn)]]),
      round: { startedMs: turn.steadyMs, waiting: new Map(peers.map((rank) => [rank, turn.steadyMs])) },
      skews: new Map(state.timecheck.skews).set(state.rank, 0),
      latencies: new Map(state.timecheck.latencies).set(state.rank, 0),
    },
  })
  for (const rank of peers) sendToRank(turn, rank, timecheckMessage(turn, TIME_CHECK_OP.PING, roundNumber))
}

const scheduleRound = (turn: Turn): void => {
  const { options } = turn.state.config
  const usualMs = options.ms('mon_timecheck_interval')
  const skewedMs = options.ms('mon_timecheck_skew_interval') * turn.state.timecheck.roundsSinceClean
  const ms = skewedMs <= 0 || skewedMs > usualMs ? usualMs : skewedMs
  turn.emit({ _tag: 'StartTimer', timer: 'timecheck', ms })
}

const timecheckMessage = (
  turn: Turn,
  op: number,
  round: bigint,
  fields: Partial<MTimeCheck2> = {},
): MTimeCheck2 => ({
  _tag: 'MTimeCheck2',
  op,
  epoch: BigInt(turn.state.election.epoch),
  round,
  timestamp: UTIME_ZERO,
  skews: new Map(),
  latencies: new Map(),
  ...fields,
})

export const handleTimecheck = (turn: Turn<'quorum'>, connection: number, m: MTimeCheck2): void => {
  const { state } = turn
  const from = rankOfConnection(turn, connection)
  if (from < 0 || m.epoch !== BigInt(state.election.epoch)) return
  if (state.phase === 'leader') {
    if (m.op === TIME_CHECK_OP.PONG) handlePong(turn, from, m)
    return
  }
  if (state.phase !== 'peon' || from !== state.quorum.leader) return
  const { timecheck } = state
  if (m.round < timecheck.roundNumber) return
  if (m.op === TIME_CHECK_OP.REPORT) {
    const majority = majorityRange(reportedOffsetsMs(turn, m), state.monmap.ranks.length, timecheck.majority)
    turn.update({
      timecheck: { ...timecheck, roundNumber: m.round, skews: m.skews, latencies: m.latencies, majority },
    })
    return
  }
  const offsetsMs = new Map([[state.rank, ownOffsetMs(turn)]])
  turn.update({ timecheck: { ...timecheck, roundNumber: m.round, offsetsMs } })
  turn.send(
    connection,
    timecheckMessage(turn, TIME_CHECK_OP.PONG, m.round, { timestamp: utimeOfMs(turn.now) }),
  )
}

/** The clocks of the quorum, on a peon. The skews are relative to the leader's clock, which the peon's own skew relates to its own. */
const reportedOffsetsMs = ({ state }: Turn, { skews }: MTimeCheck2): readonly number[] => {
  const [offsetMs, ownSkew] = [state.timecheck.offsetsMs.get(state.rank), skews.get(state.rank)]
  if (offsetMs === undefined || ownSkew === undefined) return []
  return [...skews.values()].map((skew) => offsetMs + 1000 * (skew - ownSkew))
}

/** A peon has read its clock at some time during the round trip. Returns the possible offset that is closest to the leader's. */
const peonOffsetMs = (turn: Turn, { timestamp }: MTimeCheck2, roundTripMs: number): number => {
  const minMs = msOfUtime(timestamp) - turn.bootMs
  return Math.min(Math.max(ownOffsetMs(turn), minMs), minMs + roundTripMs)
}

const handlePong = (turn: Turn<'quorum'>, from: number, m: MTimeCheck2): void => {
  const { timecheck } = turn.state
  const sentMs = timecheck.round?.waiting.get(from)
  if (timecheck.round === undefined || sentMs === undefined || m.round !== timecheck.roundNumber) return
  const roundTripSeconds = (turn.steadyMs - sentMs) / 1000
  const previousSeconds = timecheck.latencies.get(from)
  const latencySeconds =
    previousSeconds === undefined
      ? roundTripSeconds
      : previousSeconds * LATENCY_WEIGHT_OLD + roundTripSeconds * (1 - LATENCY_WEIGHT_OLD)
  const aheadSeconds = (msOfUtime(m.timestamp) - turn.now) / 1000
  const skewSeconds = Math.max(0, Math.abs(aheadSeconds) - latencySeconds)
  warnOfSkew(turn, from, skewSeconds)
  const waiting = new Map(timecheck.round.waiting)
  waiting.delete(from)
  turn.update({
    timecheck: {
      ...timecheck,
      round: { ...timecheck.round, waiting },
      offsetsMs: new Map(timecheck.offsetsMs).set(from, peonOffsetMs(turn, m, turn.steadyMs - sentMs)),
      latencies: new Map(timecheck.latencies).set(from, latencySeconds),
      skews: new Map(timecheck.skews).set(from, aheadSeconds < 0 ? -skewSeconds : skewSeconds),
    },
  })
  if (waiting.size === 0) finishRound(turn)
}

const warnOfSkew = (turn: Turn, from: number, skewSeconds: number): void => {
  const { lease, config } = turn.state
  const allowedSeconds = allowedSkew(lease.rule, config.options)
  if (skewSeconds > allowedSeconds)
    turn.clusterLog('cluster', 'warn', `${from} ${describeSkew(skewSeconds, allowedSeconds)}`)
}

const finishRound = (turn: Turn<'quorum'>): void => {
  const { state } = turn
  const { timecheck, quorum, lease, config } = state
  const allowedSeconds = allowedSkew(lease.rule, config.options)
  const hasSkew = [...timecheck.skews.values()].some((seconds) => Math.abs(seconds) > allowedSeconds)
  const roundNumber = timecheck.roundNumber + 1n
  turn.update({
    timecheck: {
      ...timecheck,
      roundNumber,
      round: undefined,
      majority: majorityRange(
        [...timecheck.offsetsMs.values()],
        state.monmap.ranks.length,
        timecheck.majority,
      ),
      roundsSinceClean: hasSkew ? timecheck.roundsSinceClean + 1 : 0,
    },
  })
  const { skews, latencies } = timecheck
  for (const rank of quorum.ranks)
    if (rank !== state.rank)
      sendToRank(turn, rank, timecheckMessage(turn, TIME_CHECK_OP.REPORT, roundNumber, { skews, latencies }))
  if (hasSkew) scheduleRound(turn)
}
