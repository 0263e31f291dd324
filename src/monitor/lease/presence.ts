/**
 * Which members of the quorum are reachable. Ceph's monitors notice a lost member after the time of two leases, and wait
 * five seconds for the vote of a dead monitor. Where the strict rule guards reads, these waits can be shorter:
 *
 * - A refused connection means that the process has ended. After a reset this monitor connects again first: if the process
 *   answers, no election is held.
 * - Leases arrive several times a second, so silence is noticed soon. It is counted in this monitor's own rounds: a monitor
 *   that was suspended itself, and finds all its timers expired, has counted only one round.
 * - Once a majority has voted, a candidate waits only a short grace period for the votes of unreachable monitors. It does
 *   not wait long for the others either: a vote may be lost on a link that is cut in one direction. A monitor whose vote
 *   came too late is only slow, and gets Ceph's time in the next election.
 *
 * A monitor that was given up and is back at once has only stumbled, for example over a long garbage collection or a slow
 * disk. When that happens repeatedly, every monitor is given more time, up to Ceph's timeout; see timeoutMs.
 * In overload (overload.ts) they have that time from the beginning.
 */
import type { EntityAddrvec } from '../../codec/type/entity-addr.ts'
import { rankOfAddrs } from '../../map/mon-map/rank.ts'
import { reachedMap } from '../quorum/move.ts'
import { ping } from '../quorum/ping.ts'
import type { Turn } from '../turn.ts'
import { isAble, roundMs } from './option.ts'
import { LEASE_MS_MAX } from './rule.ts'
import { busyMs, isOverloaded } from './overload.ts'
import type { LeaseState } from './state.ts'

/** How long a candidate with a majority still waits when all monitors that have not voted are known to be unreachable. */
const GRACE_MS = 50
/** A monitor that is back within this time has stumbled. */
const BACK_MS = 1500
/** Stumbles are forgotten after this time without another one, and without a silence that comes near one. */
const STUMBLES_MS = 60_000

/** Whether timers may be shorter than Ceph's: no monitor outside the quorum can still read by Ceph's rule. */
export const isHasty = (turn: Turn): boolean =>
  isAble(turn.state.config.options) && turn.awakeMs >= turn.state.lease.cautionUntilMs

/** Whether this monitor needs `rank`: a leader needs its whole quorum, a peon its leader. */
const isNeeded = (turn: Turn, rank: number): boolean => {
  const { phase, quorum, lease } = turn.state
  if (lease.rule !== 'strict' || rank < 0) return false
  return phase === 'leader'
    ? quorum.ranks.some((member) => member === rank)
    : phase === 'peon' && rank === quorum.leader
}

/** A connection to a peer monitor was lost or could not be established. */
export const peerLost = (turn: Turn<'lease'>, addrs: EntityAddrvec, isRefused: boolean): void => {
  const rank = rankOfAddrs(reachedMap(turn.state), addrs)
  if (rank < 0) return
  if (isRefused) peerLeft(turn, rank, 'refuses connections')
  else if (isNeeded(turn, rank) && isHasty(turn)) ping(turn, rank)
}

/** A peer is known to take no part in elections and Paxos, so nobody waits for it. `why` follows its name. */
export const peerLeft = (turn: Turn<'lease'>, rank: number, why: string): void => {
  const name = turn.state.monmap.ranks[rank] ?? ''
  const isNews = !turn.state.lease.away.has(name)
  noteAway(turn, name, -Infinity)
  // An election may be waiting only for that peer's vote.
  if (isNews) hurryElection(turn)
  if (isNeeded(turn, rank) && isHasty(turn)) turn.defer({ _tag: 'Bootstrap', reason: `mon.${name} ${why}` })
}

const noteAway = (turn: Turn<'lease'>, name: string, atMs: number): void => {
  const { lease } = turn.state
  if (!lease.away.has(name)) turn.update({ lease: { ...lease, away: new Map(lease.away).set(name, atMs) } })
}

/** A message from a peer monitor has arrived. */
export const peerHeard = (turn: Turn<'lease'>, rank: number): void => {
  const { lease, monmap } = turn.state
  const name = monmap.ranks[rank]
  if (name === undefined) return
  const awayMs = lease.away.get(name)
  if (awayMs !== undefined) {
    const away = new Map([...lease.away].filter(([other]) => other !== name))
    const { awakeMs } = turn
    const recent = recentStumbles(turn)
    // Monitors that are back together have stumbled for one reason, so they count once.
    const isNew = awakeMs - awayMs < BACK_MS && awakeMs - (recent.at(-1) ?? -Infinity) >= BACK_MS
    const stumbles = isNew ? [...recent.slice(-STUMBLES_KEPT), awakeMs] : recent
    turn.update({ lease: { ...lease, away, stumbles } })
  }
  const rounds = lease.silentRounds.get(rank) ?? 0
  if (rounds === 0) return
  if (lease.nextMs < LEASE_MS_MAX) noteDelay(turn, (rounds - 1) * lease.nextMs)
  resetSilence(turn, rank)
}

const resetSilence = (turn: Turn<'lease'>, rank: number): void => {
  const { lease } = turn.state
  turn.update({ lease: { ...lease, silentRounds: new Map(lease.silentRounds).set(rank, 0) } })
}

/** A peon's first acknowledgement in a term waits for the disks. Until it arrives, only the timeouts of Paxos apply. */
export const beginCounting = (turn: Turn<'lease'>, rank: number): void => {
  if (!turn.state.lease.silentRounds.has(rank)) resetSilence(turn, rank)
}

/** A message of a lease round was this late. While that goes on, the stumbles that have raised the timeout are not forgotten. */
export const noteDelay = (turn: Turn<'lease'>, ms: number): void => {
  const { lease, config } = turn.state
  if (2 * ms >= config.options.ms('monclave_silence') && recentStumbles(turn).length > STUMBLES_MAX)
    turn.update({ lease: { ...lease, stumbles: lease.stumbles.with(-1, turn.awakeMs) } })
}

/** For this long after a read request, another one is likely. */
const WANTED_MS = 3000

/** Whether no client has read lately, so that leases only show that their sender is alive. */
export const isIdle = (turn: Turn): boolean => turn.awakeMs - turn.state.lease.wantedMs >= WANTED_MS

/** Whether rounds are the long ones. They are only after a LEASE that has told the peons so. */
export const areRoundsIdle = (turn: Turn): boolean =>
  isIdle(turn) && turn.state.lease.nextMs === roundMs(turn.state.config.options, true)

/** The silence so far, in rounds of `nextMs`: short rounds must not count as long ones when the quorum becomes idle. */
export const silenceInRounds = (
  { silentRounds, nextMs: lastMs }: LeaseState,
  nextMs: number,
): LeaseState['silentRounds'] =>
  nextMs <= lastMs
    ? silentRounds
    : new Map([...silentRounds].map(([rank, count]) => [rank, (count * lastMs) / nextMs]))

const recentStumbles = ({ state, awakeMs }: Turn): readonly number[] =>
  awakeMs - (state.lease.stumbles.at(-1) ?? -Infinity) < STUMBLES_MS ? state.lease.stumbles : []

/** This many stumbles are tolerated. Each further one multiplies the time that a monitor may be silent. */
const STUMBLES_MAX = 1
const BACKOFF_FACTOR = 4
/** More would not raise that time any further. */
const STUMBLES_KEPT = 4
/** A far monitor may be silent for this many round trips: TCP needs several for a large value. */
const ROUND_TRIPS = 5

/** How long the monitor of `rank` may be silent before it is given up. Units: milliseconds. */
const timeoutMs = (turn: Turn, rank: number): number => {
  const { options } = turn.state.config
  const again = Math.max(0, recentStumbles(turn).length - STUMBLES_MAX)
  const cephsMs = options.ms('mon_lease') * options.float('mon_lease_ack_timeout_factor')
  const farMs = ROUND_TRIPS * (turn.state.pings.roundTripMs.get(rank) ?? 0)
  return isHasty(turn) && !isOverloaded(turn)
    ? Math.min(
        Math.max(options.ms('monclave_silence') * BACKOFF_FACTOR ** again, farMs, busyMs(turn)),
        cephsMs,
      )
    : cephsMs
}

/** For a peon, whose leader announced the next LEASE. It gives up after two timeouts: the first may be its own pause. */
export const awaitLeader = (turn: Turn, nextMs: number): void =>
  turn.emit({
    _tag: 'StartTimer',
    timer: 'strictLease',
    ms: nextMs + timeoutMs(turn, turn.state.quorum.leader) / 2,
  })

/**
 * After a leader's round of leases, or a peon's wait for its leader: gives up the monitors that were silent for too long.
 */
export const countSilence = (turn: Turn<'lease'>): void => {
  const { phase, quorum, lease, monmap, writes } = turn.state
  const isLeader = phase === 'leader'
  // The leader cannot reply to what waits for this peon's disk.
  const isUnsent = writes.some(({ write }) => write === lease.noteWrite)
  const needed = isLeader ? [...lease.silentRounds.keys()] : isUnsent ? [] : [quorum.leader]
  const silentRounds = new Map(needed.map((member) => [member, (lease.silentRounds.get(member) ?? 0) + 1]))
  turn.update({ lease: { ...lease, silentRounds } })
  const areIdle = areRoundsIdle(turn)
  const round = roundMs(turn.state.config.options, areIdle)
  // In the first round that is counted, the member may still have answered at the beginning. Idle peons answer only as
  // often as rounds come, but by another timer, so two rounds can fall between two answers.
  const most = (member: number): number =>
    isLeader ? Math.max(areIdle ? 2 : 1, timeoutMs(turn, member) / round) : 1
  const silent = needed.filter((member) => (silentRounds.get(member) ?? 0) > most(member))
  if (silent.length === 0) {
    if (!isLeader) awaitLeader(turn, 0)
    return
  }
  const names = silent.flatMap((member) => monmap.ranks[member] ?? [])
  for (const name of names) noteAway(turn, name, turn.awakeMs)
  turn.defer({ _tag: 'Bootstrap', reason: `mon.${names.join()} is silent` })
}

/** The next election waits for a monitor that is known to hear this quorum: it has voted too late, or has just copied a store. */
export const awaitVote = (turn: Turn<'lease'>, rank: number): void => {
  const { lease, quorum } = turn.state
  if (quorum.ranks.includes(rank)) return
  turn.update({ lease: { ...lease, lateVoters: new Set(lease.lateVoters).add(rank) } })
}

/** Shortens the wait for the remaining votes, once a majority has voted. */
export const hurryElection = (turn: Turn): void => {
  const { election, lease, monmap, rank } = turn.state
  const voters = [...election.ackedMe.keys()]
  if (election.mode !== 'candidate' || 2 * voters.length <= monmap.ranks.length || !isHasty(turn)) return
  const areAble = voters.every((voter) => voter === rank || lease.able.get(voter) === election.epoch)
  const awaited = monmap.ranks.flatMap((name, other) =>
    lease.away.has(name) || voters.some((v) => v === other) ? [] : [other],
  )
  if (awaited.some((other) => lease.lateVoters.has(other))) return
  const areAway = awaited.length === 0
  const graceMs = turn.state.config.options.ms('monclave_vote_grace')
  if (areAble && (areAway || !isOverloaded(turn)))
    turn.emit({ _tag: 'StartTimer', timer: 'election', ms: areAway ? GRACE_MS : graceMs })
}
