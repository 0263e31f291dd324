/**
 * Detects which monitors are unreachable. Ceph's monitors notice a lost member after two lease periods, and wait five seconds for the vote
 * of a dead monitor. Where the strict lease protocol protects reads, these waits can be shorter:
 *
 * - A refused connection means that the peer's process has exited. After a connection reset this monitor reconnects first: if
 *   the peer replies, no election is held.
 * - Leases arrive several times per second, so silence is noticed soon. Silence is counted in this monitor's own lease rounds: a
 *   monitor that was itself suspended, and finds all its timers expired, has counted only one round.
 * - Once a majority has voted, a candidate waits only a short grace period for the votes of unreachable monitors. It does
 *   not wait long for the others either: a vote may be lost in an asymmetric network partition. A monitor whose vote
 *   came too late is only slow, so the next election waits for it as long as Ceph does.
 */
import type { EntityAddrvec } from '../../codec/type/entity-addr.ts'
import { rankOfAddrs } from '../../map/mon-map/rank.ts'
import { areRoundsIdle } from '../lease/idle.ts'
import { roundMs } from '../lease/option.ts'
import { votersHaveEnoughIntact } from '../quorum/admission/intact.ts'
import { effectiveMonmap } from '../quorum/move.ts'
import { ping } from '../quorum/ping.ts'
import type { Turn } from '../turn.ts'
import { isOverloaded } from './overload.ts'
import { INITIAL_LIVENESS, type LivenessState } from './state.ts'
import { silenceTimeoutMs, timeoutInputs, usesFastTimeouts } from './timeout.ts'
import { isLeftOut } from '../link/gate.ts'

/** How long a candidate with a majority still waits when all monitors that have not voted are known to be unreachable. */
const GRACE_MS = 50

const updateLiveness = (turn: Turn<'liveness'>, patch: Partial<LivenessState>): void =>
  turn.update({ liveness: { ...turn.state.liveness, ...patch } })

/** Whether this monitor's quorum ends if `rank` fails: a leader depends on all its peons, a peon on its leader. */
const dependsOn = (turn: Turn, rank: number): boolean => {
  const { phase, quorum, lease } = turn.state
  if (lease.rule !== 'strict' || rank < 0) return false
  return phase === 'leader'
    ? quorum.ranks.some((member) => member === rank)
    : phase === 'peon' && rank === quorum.leader
}

/** Handles a lost or failed connection to a peer monitor: a refusal marks the peer as gone, and any other loss triggers a ping. */
export const handlePeerLost = (turn: Turn<'liveness'>, addrs: EntityAddrvec, isRefused: boolean): void => {
  const rank = rankOfAddrs(effectiveMonmap(turn.state), addrs)
  if (rank < 0) return
  if (isRefused) turn.defer({ _tag: 'LinkLost', rank, isRefused })
  if (isRefused) handlePeerLeft(turn, rank, 'refuses connections')
  else if (dependsOn(turn, rank) && usesFastTimeouts(turn)) ping(turn, rank)
}

/** Stops waiting for a peer that is known to have left elections and Paxos. `reason` is logged as `mon.NAME <reason>`. */
export const handlePeerLeft = (turn: Turn<'liveness'>, rank: number, reason: string): void => {
  const name = turn.state.monmap.ranks[rank] ?? ''
  const wasReachable = !turn.state.liveness.unreachable.has(name)
  markUnreachable(turn, name)
  // An election may be waiting only for that peer's vote.
  if (wasReachable) shortenVoteWait(turn)
  if (dependsOn(turn, rank) && usesFastTimeouts(turn))
    turn.defer({ _tag: 'Bootstrap', reason: `mon.${name} ${reason}` })
}

const markUnreachable = (turn: Turn<'liveness'>, name: string): void => {
  const { unreachable } = turn.state.liveness
  if (!unreachable.has(name)) updateLiveness(turn, { unreachable: new Set(unreachable).add(name) })
}

/** Marks a peer monitor as reachable when a message from it arrives. */
export const markPeerAlive = (turn: Turn<'liveness'>, rank: number): void => {
  const { liveness, monmap } = turn.state
  const name = monmap.ranks[rank] ?? ''
  if (liveness.unreachable.has(name))
    updateLiveness(turn, {
      unreachable: new Set([...liveness.unreachable].filter((other) => other !== name)),
    })
  if ((liveness.silentRounds.get(rank) ?? 0) > 0) resetSilence(turn, rank)
}

const resetSilence = (turn: Turn<'liveness'>, rank: number): void =>
  updateLiveness(turn, { silentRounds: new Map(turn.state.liveness.silentRounds).set(rank, 0) })

/**
 * Starts watching a peon at its first acknowledgement of the term. That acknowledgement waits for the disks, so only Paxos's timeouts apply
 * before it.
 */
export const startCountingSilence = (turn: Turn<'liveness'>, rank: number): void => {
  if (!turn.state.liveness.silentRounds.has(rank)) resetSilence(turn, rank)
}

/** Clears the silence counters when the quorum ends. */
export const stopCountingSilence = (turn: Turn<'liveness'>): void =>
  updateLiveness(turn, { silentRounds: INITIAL_LIVENESS.silentRounds })

/**
 * Rescales the silence counters to rounds of `nextMs`: short rounds must not count as long ones when the quorum becomes idle.
 * Pre: the lease state still has the length of the previous round.
 */
export const rescaleSilence = (turn: Turn<'liveness'>, nextMs: number): void => {
  const { liveness, lease } = turn.state
  if (nextMs <= lease.nextMs) return
  const scaled = [...liveness.silentRounds].map(
    ([rank, count]) => [rank, (count * lease.nextMs) / nextMs] as const,
  )
  updateLiveness(turn, { silentRounds: new Map(scaled) })
}

const timeoutMs = (turn: Turn, rank: number): number => silenceTimeoutMs(timeoutInputs(turn, rank))

/**
 * On a peon, starts the timer for the leader's next LEASE, which is due in `nextMs`. The timer runs for half of the timeout and must expire
 * twice, because the first expiry may be due to a pause of the peon itself.
 */
export const startLeaderTimer = (turn: Turn, nextMs: number): void =>
  turn.emit({
    _tag: 'StartTimer',
    timer: 'strictLease',
    ms: nextMs + timeoutMs(turn, turn.state.quorum.leader) / 2,
  })

/**
 * Runs after a leader's lease round, or when a peon's timer for its leader expires. Marks the monitors that have been silent for too
 * long as unreachable, and then leaves the quorum.
 */
export const countSilence = (turn: Turn<'liveness'>): void => {
  const { phase, quorum, lease, liveness, monmap, writes } = turn.state
  const isLeader = phase === 'leader'
  // While this peon's messages wait for its disk, the leader cannot reply to them.
  const isWaitingForDisk = writes.some(({ write }) => write === lease.noteWrite)
  const watchedRanks = isLeader ? [...liveness.silentRounds.keys()] : isWaitingForDisk ? [] : [quorum.leader]
  const silentRounds = new Map(
    watchedRanks.map((member) => [member, (liveness.silentRounds.get(member) ?? 0) + 1]),
  )
  updateLiveness(turn, { silentRounds })
  const areIdle = areRoundsIdle(turn)
  const roundLengthMs = roundMs(turn.state.config.options, areIdle)
  // A member may have replied at the beginning of the first counted round. Idle peons reply once per round, but on a different timer, so
  // two rounds can fall between two replies.
  const maxRounds = (member: number): number =>
    isLeader ? Math.max(areIdle ? 2 : 1, timeoutMs(turn, member) / roundLengthMs) : 1
  const silentRanks = watchedRanks.filter((member) => (silentRounds.get(member) ?? 0) > maxRounds(member))
  const isLate = (count: number): boolean => count > (isLeader ? 1 + Number(areIdle) : 0)
  if ([...silentRounds.values()].some(isLate)) turn.defer({ _tag: 'SuspectLinks' })
  if (silentRanks.length === 0) {
    if (!isLeader) startLeaderTimer(turn, 0)
    return
  }
  const names = silentRanks.flatMap((member) => monmap.ranks[member] ?? [])
  for (const name of names) markUnreachable(turn, name)
  for (const rank of silentRanks) turn.defer({ _tag: 'LinkLost', rank, isRefused: false })
  turn.defer({ _tag: 'Bootstrap', reason: `mon.${names.join()} is silent` })
}

/** Makes the next election wait for the vote of a monitor that is outside the quorum and may be slow. */
export const recordLateVoter = (turn: Turn<'liveness'>, rank: number): void => {
  const { liveness, quorum } = turn.state
  if (!quorum.ranks.includes(rank))
    updateLiveness(turn, { lateVoters: new Set(liveness.lateVoters).add(rank) })
}

/** Clears the set of late voters when a quorum has formed. */
export const resetLateVoters = (turn: Turn<'liveness'>): void =>
  updateLiveness(turn, { lateVoters: new Set() })

/** Shortens the wait for the remaining votes, once a majority has voted. */
export const shortenVoteWait = (turn: Turn): void => {
  const { election, lease, liveness, monmap, rank } = turn.state
  const voters = [...election.ackedMe.keys()]
  if (election.mode !== 'candidate' || 2 * voters.length <= monmap.ranks.length || !usesFastTimeouts(turn))
    return
  if (!votersHaveEnoughIntact(turn.state)) return
  const areStrict = voters.every(
    (voter) => voter === rank || lease.strictVoters.get(voter) === election.epoch,
  )
  const awaitedRanks = monmap.ranks.flatMap((name, other) =>
    liveness.unreachable.has(name) || isLeftOut(turn, other) || voters.some((v) => v === other)
      ? []
      : [other],
  )
  if (awaitedRanks.some((other) => liveness.lateVoters.has(other))) return
  const areRestUnreachable = awaitedRanks.length === 0
  const graceMs = turn.state.config.options.ms('monclave_vote_grace')
  if (areStrict && (areRestUnreachable || !isOverloaded(turn)))
    turn.emit({ _tag: 'StartTimer', timer: 'election', ms: areRestUnreachable ? GRACE_MS : graceMs })
}
