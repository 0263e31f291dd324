/**
 * Ceph's candidate waits five seconds for the vote of a dead monitor. Where the strict lease protocol protects reads, a candidate with a
 * majority hardly waits for monitors that are down or left out. It does not wait long for the others either: a vote may be lost in an
 * asymmetric network partition. It waits as long as Ceph's in two cases:
 *
 * - The missing monitor is only slow: it has stalled recently, or its last vote or PROPOSE came too late.
 * - The candidate has just started, and the missing monitor is connected. The voters' stores may have been rolled back, and then only that
 *   monitor has the last writes.
 */
import { VOTE_WAIT_MS } from '#consensus/detector/tuning.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isAway, updatePeers } from '#monitor/detection/peer/access.ts'
import { isLeftOut } from '#monitor/detection/peer/gate.ts'
import { hasStalled } from '#monitor/detection/peer/stalls.ts'
import { usesFastTimeouts } from '#monitor/lease/option.ts'
import { votersHaveEnoughIntact } from '../admission/intact.ts'

/** Makes the next election wait for the vote of a monitor that is outside the quorum and may be slow. */
export const recordLateVoter = (turn: Turn<'peer'>, rank: number): void => {
  const { peers, quorum } = turn.state
  if (!quorum.ranks.includes(rank)) updatePeers(turn, { lateVoters: new Set(peers.lateVoters).add(rank) })
}

/** Clears the set of late voters when a quorum has formed. */
export const resetLateVoters = (turn: Turn<'peer'>): void => updatePeers(turn, { lateVoters: new Set() })

/** Shortens the wait for the remaining votes, once a majority has voted. */
export const shortenVoteWait = (turn: Turn): void => {
  const { election, lease, peers, monmap, rank, exitedQuorumMs } = turn.state
  const voters = [...election.ackedMe.keys()]
  if (election.mode !== 'candidate' || 2 * voters.length <= monmap.ranks.length || !usesFastTimeouts(turn))
    return
  if (!votersHaveEnoughIntact(turn.state)) return
  const areStrict = voters.every(
    (voter) => voter === rank || lease.strictVoters.get(voter) === election.epoch,
  )
  const connected = monmap.ranks.flatMap((name, other) =>
    isAway(peers, name) || voters.some((voter) => voter === other) ? [] : [other],
  )
  const hasJustStarted = exitedQuorumMs === 0
  if (hasJustStarted && connected.length > 0) return
  const awaitedRanks = connected.filter((other) => !isLeftOut(turn, other))
  if (awaitedRanks.some((other) => peers.lateVoters.has(other) || hasStalled(turn.state, other))) return
  const ms = awaitedRanks.length === 0 ? VOTE_WAIT_MS : peers.pace.voteGraceMs
  if (areStrict && ms !== undefined) turn.emit({ _tag: 'StartTimer', timer: 'election', ms })
}
