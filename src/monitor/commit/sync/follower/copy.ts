/**
 * What is known about the stores of monitors outside the quorum. A follower (batch.ts), or a monitor without a complete store,
 * describes its store in its heartbeats. Its peers repeat that in theirs, because a follower need not have a link to the leader.
 */
import { invariant } from '../../../../base/assert.ts'
import type { Copy } from '../../../../codec/type/heartbeat.ts'
import { FOLLOWER } from '../../../../detector/tuning.ts'
import { minQuorum } from '../../../../map/mon-map/rank.ts'
import { GRADE, gradeOf } from '../../../../pre-vote/plan.ts'
import type { MonitorState } from '../../../core/state.ts'
import type { Turn } from '../../../core/turn.ts'
import { isEligible, reportsOf } from '../../../detection/peer/support.ts'
import { linkTo, peerRanks } from '../../../detection/peer/access.ts'

/** The last Paxos version that this monitor has accepted or committed. */
export const acceptedVersionOf = ({ paxos: { stored } }: MonitorState): number =>
  Number(stored.lastCommitted) + (stored.accepted === undefined ? 0 : 1)

const isOutside = ({ monmap, quorum }: MonitorState, { name }: Copy): boolean =>
  monmap.mons.has(name) && !quorum.ranks.includes(monmap.ranks.indexOf(name))

const ownCopy = (state: MonitorState, steadyMs: number): readonly Copy[] => {
  const { sync, paxos, config, exitedQuorumMs } = state
  const { follower, requester } = sync
  // A full sync leaves this at 0 until it has finished.
  const { lastCommitted } = paxos.stored
  if (follower === undefined && lastCommitted > 0n) return []
  const lagMs = Math.round(steadyMs - (follower?.currentMs ?? Math.max(exitedQuorumMs, config.startedMs)))
  const isCurrent = follower?.currentMs !== undefined && lagMs <= FOLLOWER.currentMs
  const status = lastCommitted === 0n ? 'incomplete' : isCurrent ? 'current' : 'behind'
  const isAdvancing = follower !== undefined && steadyMs - follower.progressMs < FOLLOWER.heldMs
  const version =
    requester?.full === true && 'cookie' in requester ? requester.receivedVersion : lastCommitted
  return [{ name: config.name, status, lagMs, keepFrom: isAdvancing ? Number(version) : 0 }]
}

const copiesFrom = (state: MonitorState, rank: number): readonly Copy[] => {
  const { status, heartbeat } = linkTo(state, rank)
  return status === 'up' ? (heartbeat?.copies ?? []) : []
}

/** What this monitor and its peers say about themselves. Heartbeats carry only these, so that no entry circulates. */
export const firstHandCopies = (state: MonitorState, steadyMs: number): readonly Copy[] =>
  [
    ...ownCopy(state, steadyMs),
    ...peerRanks(state).flatMap((rank) =>
      copiesFrom(state, rank).filter(({ name }) => name === state.monmap.ranks[rank]),
    ),
  ].filter((copy) => isOutside(state, copy))

/** All known copies, in the order of their ranks. A repeated entry counts only for a monitor that this one does not hear. */
export const copiesOf = (state: MonitorState, steadyMs: number): readonly Copy[] => {
  const firstHand = firstHandCopies(state, steadyMs)
  const repeated = peerRanks(state).flatMap((rank) => copiesFrom(state, rank))
  return state.monmap.ranks.flatMap((name, rank) => {
    const isHeard = rank === state.rank || linkTo(state, rank).status === 'up'
    return (isHeard ? firstHand : repeated).find((copy) => copy.name === name && isOutside(state, copy)) ?? []
  })
}

/**
 * How many Paxos versions a trim must leave: `versionsMin`, or more if a follower lacks them. A busy quorum commits paxos_min versions in
 * two seconds, and a follower that misses one has to empty its store. A link that is down counts too, because it may be flapping.
 *
 * Differs (safe): The leader keeps up to 20 times paxos_min versions while a monitor that is left out is still fetching them.
 * Source: `Trim` in spec/MonFollow.tla.
 */
export const versionsToKeep = ({ state, awakeMs }: Turn, versionsMin: bigint): bigint => {
  if (state.quorum.ranks.length === state.monmap.ranks.length) return versionsMin
  const { firstCommitted, lastCommitted } = state.paxos.stored
  const kept = [...state.peers.links.values()]
    .flatMap(({ heartbeat, receivedMs }) =>
      awakeMs - receivedMs < FOLLOWER.heldMs ? (heartbeat?.copies ?? []) : [],
    )
    .filter(
      (copy) =>
        isOutside(state, copy) && Number.isSafeInteger(copy.keepFrom) && copy.keepFrom >= firstCommitted,
    )
    .map(({ keepFrom }) => lastCommitted - BigInt(keepFrom))
    .reduce(
      (most, count) => (count > most && count <= FOLLOWER.heldFactor * versionsMin ? count : most),
      versionsMin,
    )
  invariant(
    kept === versionsMin || kept <= lastCommitted - firstCommitted,
    'trimmed versions are kept for a follower',
  )
  return kept
}

/**
 * The monitors that would form a quorum without those in `gone`, under a monmap of `size` monitors. These are the other members. If they
 * are too few, current followers count as well, provided that a monitor which may lead reaches a majority with them.
 *
 * Differs (accepts): `mon ok-to-stop`, `ok-to-rm` and `ok-to-add-offline` also count a monitor that is left out, if it is current and
 * would be taken in. In Ceph such a monitor would be in the quorum.
 */
export const remainingWithout = (
  state: MonitorState,
  steadyMs: number,
  gone: readonly string[],
  size: number,
): readonly string[] => {
  const { monmap, quorum } = state
  const reports = reportsOf(state)
  const nameOf = (rank: number): string => monmap.ranks[rank] ?? ''
  const members = quorum.ranks.filter((rank) => !gone.includes(nameOf(rank)))
  if (members.length >= minQuorum(size)) return members.map(nameOf)
  const followers = copiesOf(state, steadyMs)
    .filter(({ name, status }) => status === 'current' && !gone.includes(name))
    .map(({ name }) => monmap.ranks.indexOf(name))
    .filter((rank) => reports[rank]?.abstains !== true)
  const all = [...members, ...followers].sort((a, b) => a - b)
  const isLinked = (a: number, b: number): boolean =>
    a === b || Math.max(gradeOf(reports[a]?.reach, [b]), gradeOf(reports[b]?.reach, [a])) > GRADE.down
  const majority = all
    .filter((leader) => isEligible(state, leader))
    .map((leader) => all.filter((rank) => isLinked(leader, rank)))
    .find(({ length }) => length >= minQuorum(size))
  return (majority ?? members).map(nameOf)
}
