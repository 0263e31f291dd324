/** The leader times its commits (detector/commit.ts), and names the late members in its heartbeats. These put themselves on probation. */
import { allowanceMs, ownSlackMs } from '../../../detector/allowance.ts'
import { afterCommit, lateMembers } from '../../../detector/commit.ts'
import { afterSlowSync, explainsLateness } from '../../../detector/disk.ts'
import { afterFault, isRunning } from '../../../detector/probation.ts'
import { minQuorum } from '../../../map/mon-map/rank.ts'
import { clockOf, situationOf } from '../peer/situation.ts'
import { isEnabled } from '../peer/support.ts'
import type { MonitorState } from '../../core/state.ts'
import type { Task } from '../../core/task.ts'
import type { Turn } from '../../core/turn.ts'
import { linkTo, updatePeers } from '../peer/access.ts'

export const lateRanks = ({ peers, monmap, phase }: MonitorState): readonly number[] =>
  phase === 'leader' ? lateMembers(peers.commits, minQuorum(monmap.ranks.length)) : []

export const handleAccepted = (
  turn: Turn<'peer'>,
  { rank, count, ms, bytes }: Extract<Task, { _tag: 'Accepted' }>,
): void => {
  const { state } = turn
  const arrivals = [...state.peers.accepts.slice(0, count - 1), [rank, ms] as const]
  if (arrivals.length !== state.quorum.ranks.length) {
    updatePeers(turn, { accepts: arrivals })
    return
  }
  const at = situationOf(turn)
  const accepts = arrivals.map(([member, tookMs]) => {
    const isOwn = member === state.rank
    const { minRoundTripMs, heartbeat } = linkTo(state, member)
    const slackMs = isOwn ? ownSlackMs(at) : (heartbeat?.slackMs ?? 0)
    return {
      rank: member,
      ms: tookMs,
      distanceMs: isOwn ? 0 : minRoundTripMs,
      allowanceMs: allowanceMs(at, 'accept', slackMs),
    }
  })
  const majority = minQuorum(state.monmap.ranks.length)
  const commits = afterCommit(state.peers.commits, { accepts, majority, bytes, endedMs: turn.awakeMs })
  updatePeers(turn, { accepts: [], commits })
  const late = lateRanks(turn.state)
  if (late.includes(state.rank)) takeBlame(turn, commits.limitMs)
  if (late.length > 0) turn.defer({ _tag: 'ReviewLinks' })
}

/** Puts this monitor on probation. If its disk is the cause, tests of the disk end the probation. */
export const takeBlame = (turn: Turn<'peer'>, limitMs: number): void => {
  const { disk, probation } = turn.state.peers
  const clock = clockOf(turn)
  if (!isEnabled(turn.state) || isRunning(clock, disk.probation)) return
  if (explainsLateness(disk, limitMs)) updatePeers(turn, { disk: afterSlowSync(clock, disk) })
  else updatePeers(turn, { probation: afterFault(clock, probation, { cause: 'commits' }) })
}

/** The time within which an ACCEPT is punctual, according to this monitor or to a leader that it hears. An earlier version sets no limit. */
export const commitLimitMs = ({ peers }: MonitorState): number => {
  const heard = [...peers.links.values()].flatMap(({ status, heartbeat }) =>
    status === 'up' && heartbeat?.report.isLeader === true ? [heartbeat.limitMs ?? Infinity] : [],
  )
  return Math.max(peers.commits.limitMs, ...heard)
}
