/**
 * Which members of the quorum are reachable. Ceph's monitors notice a lost member after the time of two leases, and wait
 * five seconds for the vote of a dead monitor. Where the strict rule guards reads, these waits can be shorter:
 *
 * - A refused connection means that the process has ended. After a reset this monitor connects again first: if the process
 *   answers, no election is held.
 * - Leases arrive several times a second, so silence is noticed soon. It is counted in this monitor's own rounds: a monitor
 *   that was suspended itself, and finds all its timers expired, has counted only one round.
 * - Once a majority has voted, a candidate waits only a short grace period for the votes of unreachable monitors. It does
 *   not wait long for the others either: a vote may be lost on a link that is cut in one direction.
 *
 * A monitor that was given up and is back at once has only stumbled, for example over a long garbage collection or a slow
 * disk. When that happens repeatedly, every monitor is given more time, up to Ceph's timeout; see patienceMs.
 * In a rush (rush.ts) they have that time from the beginning.
 */
import type { EntityAddrvec } from '../../codec/type/entity-addr.ts'
import { utimeOfMs } from '../../codec/type/utime.ts'
import { rankOfAddrs } from '../../map/mon-map/rank.ts'
import { MON_PING_OP } from '../../message/mon-ping.ts'
import { reachedMap } from '../quorum/move.ts'
import { sendToRank } from '../quorum/peer.ts'
import { trackerBytes } from '../quorum/peer-scores.ts'
import type { Turn } from '../turn.ts'
import { isAble, roundMs } from './option.ts'
import { isRush } from './rush.ts'
import type { LeaseState } from './state.ts'

/** How long a candidate with a majority still waits when all monitors that have not voted are known to be unreachable. */
const GRACE_MS = 50
/** A monitor that is back within this time has stumbled. */
const BACK_MS = 1500
/** How long a stumble is remembered. */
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
  const name = turn.state.monmap.ranks[rank]
  if (name === undefined) return
  if (isRefused) {
    noteAway(turn, name, -Infinity)
    // An election may be waiting only for that peer's vote.
    hurryElection(turn)
  }
  if (!isNeeded(turn, rank) || !isHasty(turn)) return
  if (isRefused) turn.defer({ _tag: 'Bootstrap', reason: `mon.${name} refuses connections` })
  else
    sendToRank(turn, rank, {
      _tag: 'MMonPing',
      op: MON_PING_OP.PING,
      stamp: utimeOfMs(turn.now),
      tracker: trackerBytes(turn.state.tracker),
    })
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
    const stumbles = isNew ? [...recent, awakeMs] : recent
    turn.update({ lease: { ...lease, away, stumbles } })
  }
  if ((turn.state.lease.silentRounds.get(rank) ?? 0) > 0)
    turn.update({
      lease: { ...turn.state.lease, silentRounds: new Map(turn.state.lease.silentRounds).set(rank, 0) },
    })
}

/** For this long after a read request, another one is likely. */
const WANTED_MS = 3000

/** Whether no client has read lately, so that leases only show that their sender is alive. */
export const isIdle = (turn: Turn): boolean => turn.awakeMs - turn.state.lease.wantedMs >= WANTED_MS

/** For a leader: whether its rounds are the long ones. They are only after a LEASE that has told its peons so. */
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
  state.lease.stumbles.filter((atMs) => awakeMs - atMs < STUMBLES_MS)

/** This many stumbles within STUMBLES_MS are tolerated. Each further one multiplies the time that a monitor may be silent. */
const STUMBLES_MAX = 2
const PATIENCE_FACTOR = 4

/** How long a monitor may be silent before it is given up. Units: milliseconds. */
const patienceMs = (turn: Turn): number => {
  const { options } = turn.state.config
  const again = Math.max(0, recentStumbles(turn).length - STUMBLES_MAX)
  const cephsMs = options.ms('mon_lease') * options.float('mon_lease_ack_timeout_factor')
  return isHasty(turn) && !isRush(turn)
    ? Math.min(options.ms('monclave_silence') * PATIENCE_FACTOR ** again, cephsMs)
    : cephsMs
}

/** For a peon, whose leader announced the next LEASE. It gives up after two timeouts: the first may be its own pause. */
export const awaitLeader = (turn: Turn, nextMs: number): void =>
  turn.emit({
    _tag: 'StartTimer',
    timer: 'strictLease',
    ms: nextMs + patienceMs(turn) / 2,
  })

/**
 * After a leader's round of leases, or a peon's wait for its leader: gives up the monitors that were silent for too long.
 */
export const countSilence = (turn: Turn<'lease'>): void => {
  const { phase, quorum, rank, lease, monmap } = turn.state
  const isLeader = phase === 'leader'
  const needed = isLeader ? quorum.ranks.filter((member) => member !== rank) : [quorum.leader]
  const silentRounds = new Map(needed.map((member) => [member, (lease.silentRounds.get(member) ?? 0) + 1]))
  turn.update({ lease: { ...lease, silentRounds } })
  const areIdle = areRoundsIdle(turn)
  const round = roundMs(turn.state.config.options, areIdle)
  // In the first round that is counted, the member may still have answered at the beginning. Idle peons answer only as
  // often as rounds come, but by another timer, so two rounds can fall between two answers.
  const most = isLeader ? Math.max(areIdle ? 2 : 1, patienceMs(turn) / round) : 1
  const silent = needed.filter((member) => (silentRounds.get(member) ?? 0) > most)
  if (silent.length === 0) {
    if (!isLeader) awaitLeader(turn, 0)
    return
  }
  const names = silent.flatMap((member) => monmap.ranks[member] ?? [])
  for (const name of names) noteAway(turn, name, turn.awakeMs)
  turn.defer({ _tag: 'Bootstrap', reason: `mon.${names.join()} is silent` })
}

/** Shortens the wait for the remaining votes, once a majority has voted. */
export const hurryElection = (turn: Turn): void => {
  const { election, lease, monmap, rank } = turn.state
  const voters = [...election.ackedMe.keys()]
  if (election.mode !== 'candidate' || 2 * voters.length <= monmap.ranks.length || !isHasty(turn)) return
  const areAble = voters.every((voter) => voter === rank || lease.able.get(voter) === election.epoch)
  const areAway = monmap.ranks.every((name, other) => lease.away.has(name) || voters.some((v) => v === other))
  const graceMs = turn.state.config.options.ms('monclave_vote_grace')
  if (areAble && (areAway || !isRush(turn)))
    turn.emit({ _tag: 'StartTimer', timer: 'election', ms: areAway ? GRACE_MS : graceMs })
}
