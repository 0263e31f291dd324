/** The leader times its commits (consensus/detector/commit.ts), so that health can name a member that delays them. */
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { type Accept, afterCommit, NO_COMMITS } from '#consensus/detector/commit.ts'
import { DELAY_EXPIRY_MS } from '#consensus/detector/tuning.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Task } from '#monitor/core/task.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { linkTo, updatePeers } from '../peer/access.ts'

const acceptOf = (state: MonitorState, rank: number, ms: number): Accept => {
  const { disk, load, pace } = state.peers
  if (rank === state.rank)
    return { rank, ms, distanceMs: 0, syncMs: disk.syncMs, lagMs: load.lagMs, slackMs: pace.slackMs }
  const { roundTripMs = Infinity, heartbeat } = linkTo(state, rank)
  const { syncMs, lagMs = 0, slackMs = 0 } = heartbeat ?? {}
  return { rank, ms, distanceMs: roundTripMs, syncMs, lagMs, slackMs }
}

export const handleAccepted = (
  turn: Turn<'peer'>,
  { rank, count, ms, bytes }: Extract<Task, { _tag: 'Accepted' }>,
): void => {
  const { state, awakeMs: endedMs } = turn
  const { peers, quorum, monmap } = state
  const arrivals = [...peers.accepts.slice(0, count - 1), [rank, ms] as const]
  if (arrivals.length !== quorum.ranks.length) {
    updatePeers(turn, { accepts: arrivals })
    return
  }
  const accepts = arrivals.map(([member, tookMs]) => acceptOf(state, member, tookMs))
  const majority = minQuorum(monmap.ranks.length)
  const commits = afterCommit(peers.pace, peers.commits, { accepts, majority, bytes, endedMs })
  updatePeers(turn, { accepts: [], commits })
}

export const forgetCommits = (turn: Turn<'peer'>): void =>
  updatePeers(turn, { accepts: [], commits: NO_COMMITS })

/** Forgets a late member if nothing has been committed for a long time. */
export const expireDelays = (turn: Turn<'peer'>): void => {
  const { endedMs, members } = turn.state.peers.commits
  if (
    turn.awakeMs - endedMs >= DELAY_EXPIRY_MS &&
    [...members.values()].some(({ delay }) => delay !== undefined)
  )
    updatePeers(turn, { commits: NO_COMMITS })
}
