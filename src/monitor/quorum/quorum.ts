/**
 * Joining and leaving a quorum. order.ts lists how the other parts of the monitor react.
 *
 * Source: ceph src/mon/Monitor.cc win_election, lose_election, finish_election, _reset.
 */
import type { LoseElection, WinElection } from '#consensus/election/effect.ts'
import type { QuorumView } from '#service/contract.ts'
import { ownMetadata } from '../core/release.ts'
import type { Turn } from '../core/turn.ts'
import { abstains } from './admission/marker.ts'
import { updateAdmission } from './admission/update.ts'
import { recordQuorumLoss } from './lost-majority.ts'
import { enterPhase } from './phase.ts'

export const NO_QUORUM: QuorumView = {
  ranks: [],
  epoch: 0,
  leader: 0,
  conFeatures: 0n,
  monFeatures: 0n,
  minRelease: 0,
  sinceMs: 0,
  metadata: new Map(),
}

export const leaveQuorum = (turn: Turn<'quorum'>): void => {
  const { quorum, exitedQuorumMs, election, timecheck } = turn.state
  turn.emit({ _tag: 'StopTimer', timer: 'timecheck' })
  recordQuorumLoss(turn)
  turn.update({
    exitedQuorumMs: quorum.ranks.length > 0 ? turn.steadyMs : exitedQuorumMs,
    quorum: { ...NO_QUORUM, leader: quorum.leader, epoch: election.epoch },
    leaderSinceMs: 0,
    outsideQuorum: new Set(),
    timecheck: { ...timecheck, round: undefined, skews: new Map(), latencies: new Map() },
  })
  turn.defer({ _tag: 'QuorumEnded' })
}

export const winElection = (turn: Turn<'quorum'>, outcome: WinElection): void => {
  const { rank, monmap, config } = turn.state
  enterPhase(turn, 'WinElection')
  turn.update({ leaderSinceMs: turn.steadyMs })
  formQuorum(turn, outcome, { leader: rank, metadata: outcome.metadata })
  const names = outcome.quorum.map((r) => monmap.ranks[r]).join(',')
  const text = `mon.${config.name} is new leader, mons ${names} in quorum (ranks ${outcome.quorum.join(',')})`
  turn.clusterLog('cluster', 'info', text)
}

export const loseElection = (turn: Turn<'quorum'>, outcome: LoseElection): void => {
  const { rank } = turn.state
  enterPhase(turn, 'LoseElection')
  formQuorum(turn, outcome, { leader: outcome.leader, metadata: new Map([[rank, ownMetadata(turn.state)]]) })
}

const formQuorum = (
  turn: Turn<'quorum'>,
  outcome: WinElection | LoseElection,
  leaderAndMetadata: Pick<QuorumView, 'leader' | 'metadata'>,
): void => {
  turn.update({
    exitedQuorumMs: 0,
    hasProbeTimedOut: false,
    outsideQuorum: new Set(),
    quorum: {
      ranks: outcome.quorum,
      epoch: outcome.epoch,
      conFeatures: outcome.quorumFeatures,
      monFeatures: outcome.monFeatures,
      minRelease: outcome.release,
      sinceMs: turn.steadyMs,
      ...leaderAndMetadata,
    },
  })
  updateAdmission(turn, { isAbstainingMember: abstains(turn.state), blocked: undefined })
  turn.defer({ _tag: 'QuorumFormed', outcome })
}
