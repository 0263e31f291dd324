/**
 * Ceph's candidate waits five seconds for the vote of a dead monitor. Where the strict lease protocol protects reads, a candidate with a
 * majority hardly waits for monitors that are down or left out. It does not wait long for the others either: a vote may be lost in an
 * asymmetric network partition. A monitor whose vote came too late is only slow, so the next election waits for it as long as Ceph does.
 */
import { VOTE_WAIT_MS } from '../../../detector/tuning.ts'
import { usesFastTimeouts } from '../../lease/option.ts'
import { isLeftOut } from '../../detection/peer/gate.ts'
import type { Turn } from '../../core/turn.ts'
import { votersHaveEnoughIntact } from '../admission/intact.ts'
import { isAway, updatePeers } from '../../detection/peer/access.ts'

/** Makes the next election wait for the vote of a monitor that is outside the quorum and may be slow. */
export const recordLateVoter = (turn: Turn<'peer'>, rank: number): void => {
  const { peers, quorum } = turn.state
  if (!quorum.ranks.includes(rank)) updatePeers(turn, { lateVoters: new Set(peers.lateVoters).add(rank) })
}

/** Clears the set of late voters when a quorum has formed. */
export const resetLateVoters = (turn: Turn<'peer'>): void => updatePeers(turn, { lateVoters: new Set() })

/** Shortens the wait for the remaining votes, once a majority has voted. */
export const shortenVoteWait = (turn: Turn): void => {
  const { election, lease, peers, monmap, rank } = turn.state
  const voters = [...election.ackedMe.keys()]
  if (election.mode !== 'candidate' || 2 * voters.length <= monmap.ranks.length || !usesFastTimeouts(turn))
    return
  if (!votersHaveEnoughIntact(turn.state)) return
  const areStrict = voters.every(
    (voter) => voter === rank || lease.strictVoters.get(voter) === election.epoch,
  )
  const awaitedRanks = monmap.ranks.flatMap((name, other) =>
    isAway(peers, name) || isLeftOut(turn, other) || voters.some((v) => v === other) ? [] : [other],
  )
  if (awaitedRanks.some((other) => peers.lateVoters.has(other))) return
  const ms = awaitedRanks.length === 0 ? VOTE_WAIT_MS : peers.pace.voteGraceMs
  if (areStrict && ms !== undefined) turn.emit({ _tag: 'StartTimer', timer: 'election', ms })
}
