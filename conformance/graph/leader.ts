/**
 * The production dispatch, proposals and services of one real leader, for models that supply the elections and the agreement on values. A
 * copy of its state is given a role before each step; its peer is always rank 1.
 */
import { expectDefined } from '#base/assert.ts'
import { put, putU64 } from '#ceph/store/transaction.ts'
import { loadPaxos, PAXOS_PREFIX, type PaxosState } from '#consensus/paxos/state.ts'
import { acceptedTransaction } from '#consensus/paxos/value.ts'
import { handleProposalCommitted } from '#monitor/commit/leader/proposal-ended.ts'
import { writeToStore } from '#monitor/commit/paxos.ts'
import { createPendings, endProposals, handleProposeTimeout } from '#monitor/commit/proposal.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { type Act, type Outcome, runHandler, STAMP } from './handlers.ts'

export const PEER_RANK = 1

export class LeaderCode {
  /** The leader's state when it had become idle. */
  protected readonly idle: MonitorState
  protected stamp: typeof STAMP

  /** `quorum` has two monitors, which run. */
  constructor(quorum: SimulatedQuorum) {
    const leader = quorum.mon(0)
    quorum.until(
      () => quorum.isQuorum(0, 1) && leader.state.dirty.size === 0 && leader.state.writes.length === 0,
    )
    this.idle = leader.state
    this.stamp = { ...STAMP, ...quorum.stampOf(leader) }
  }

  protected run(state: MonitorState, act: Act): Outcome {
    return runHandler(state, act, this.stamp)
  }

  protected inRole(state: MonitorState, mode: PaxosState['mode']): MonitorState {
    const { quorum, paxos } = this.idle
    const phase = mode === 'electing' ? 'probing' : mode === 'peon.active' ? 'peon' : 'leader'
    return {
      ...state,
      phase,
      quorum: phase === 'leader' ? quorum : { ...quorum, leader: PEER_RANK },
      paxos: { ...paxos, mode, stored: state.paxos.stored },
      areServicesActive: phase === 'leader',
    }
  }

  /** The leader, and the value that it proposes. */
  propose(leader: MonitorState): readonly [MonitorState, Buffer] {
    const { state } = this.run(this.inRole(leader, 'leader.active'), handleProposeTimeout)
    const { value } = expectDefined(state.paxos.stored.accepted, 'a proposed value')
    return [{ ...state, store: leader.store, paxos: leader.paxos }, value]
  }

  /** Stores a committed value. The reply cache reads its operations, or else the store, as after a sync. */
  learn(before: MonitorState, value: Buffer, isSynced: boolean): MonitorState {
    const version = before.paxos.stored.lastCommitted + 1n
    const ops = [
      put(PAXOS_PREFIX, `${version}`, value),
      ...acceptedTransaction(value).ops,
      putU64(PAXOS_PREFIX, 'last_committed', version),
    ]
    const { state } = this.run(this.inRole(before, 'electing'), (turn) => {
      if (isSynced) {
        turn.write(ops, { durable: true })
        turn.defer({ _tag: 'StoreChanged', action: 'StoreReplaced' })
      } else {
        writeToStore(turn, { _tag: 'Store', ops, durable: true, then: undefined }, 'paxos.commit_latency')
        turn.update({ paxos: loadPaxos(turn.state.store) })
      }
      turn.defer({ _tag: 'Refresh', then: undefined })
    })
    return { ...state, writes: [] }
  }

  /** The replies that the leader sends after its commit are lost. */
  commit(leader: MonitorState, value: Buffer): MonitorState {
    return this.run(this.inRole(this.learn(leader, value, false), 'leader.active'), (turn) => {
      handleProposalCommitted(turn)
      createPendings(turn)
    }).state
  }

  beginTerm(state: MonitorState): MonitorState {
    return this.run(this.inRole(state, 'leader.active'), (turn) => {
      endProposals(turn)
      createPendings(turn)
    }).state
  }
}
