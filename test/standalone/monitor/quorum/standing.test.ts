import assert from 'node:assert/strict'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { PROBE_OP } from '#ceph/message/mon-probe.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import { abstentionOp } from '#monitor/quorum/admission/marker.ts'
import { storeInfoOf } from '#monitor/quorum/admission/store-info.ts'
import { probeMessage } from '#monitor/quorum/probe/probe.ts'
import { handleProbeReply } from '#monitor/quorum/probe/probe-reply.ts'
import { assertStanding, type Standing, standingOf } from '#monitor/quorum/standing.ts'
import { step } from '#monitor/step.ts'
import { addrsOf } from '#tools/harness/simulated/simulated-peer.ts'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { A, B, C, form, founded } from './admission/scenario.ts'

describe('the standing of a monitor', () => {
  let quorum: SimulatedQuorum
  let peon: MonitorState
  /** mon.c after its peers have stopped, still with its connection to mon.a. */
  let probing: MonitorState
  let connection: number

  before(() => {
    quorum = founded(3)
    peon = quorum.mon(C).state
    connection = quorum.mon(C).peers.get(A) ?? assert.fail('no connection')
    for (const index of [A, B]) quorum.crash(index)
    quorum.wait(20_000)
    probing = { ...quorum.mon(C).state, monConnections: peon.monConnections }
  })

  const STATES: Readonly<Record<Standing, () => MonitorState>> = {
    stopped: () => ({ ...probing, phase: 'shutdown' }),
    member: () => peon,
    syncing: () => ({ ...probing, phase: 'synchronizing' }),
    electing: () => ({ ...probing, phase: 'electing' }),
    withdrawn: () => ({ ...probing, peers: { ...probing.peers, mode: 'withdrawn' } }),
    postponed: () => ({ ...probing, peers: { ...probing.peers, join: 'rejected' } }),
    moving: () => ({
      ...probing,
      addrChanges: new Map([['c', { from: addrsOf(C), to: addrsOf(7), disputedMs: undefined }]]),
    }),
    unlisted: () => ({ ...probing, newLocation: new Map([['host', 'new']]) }),
    abstaining: () => ({ ...probing, store: probing.store.apply(transactionOf([abstentionOp('damaged')])) }),
    eligible: () => probing,
  }

  /** What the monitor does when mon.a replies from a quorum of `members`, and is `lead` versions ahead. */
  const outcome = (state: MonitorState, members: readonly number[], lead: bigint): string => {
    const turn = new Turn<'quorum'>(state, quorum.stampOf(quorum.mon(C)))
    const reply = probeMessage(turn, PROBE_OP.REPLY, {
      name: 'a',
      quorum: new Set(members),
      leader: A,
      monmapBytes: monMapBytes(state.monmap),
      paxosLastVersion: state.paxos.stored.lastCommitted + lead,
      storeInfo: storeInfoOf(peon),
    })
    handleProbeReply(turn, connection, reply)
    if (turn.state.phase !== state.phase) return turn.state.phase
    const sent = turn.effects.flatMap((effect) => (effect._tag === 'SendToMon' ? effect.message._tag : []))
    return sent[0] ?? turn.nextTask()?._tag ?? 'nothing'
  }

  for (const [standing, ...expected] of [
    // The sender is:  far ahead, in a quorum, without a quorum.
    ['stopped', 'nothing', 'nothing', 'nothing'],
    ['member', 'nothing', 'nothing', 'nothing'],
    ['syncing', 'nothing', 'nothing', 'nothing'],
    ['electing', 'nothing', 'nothing', 'nothing'],
    ['withdrawn', 'synchronizing', 'PostponeJoin', 'PostponeJoin'],
    ['postponed', 'synchronizing', 'PostponeJoin', 'PostponeJoin'],
    ['moving', 'synchronizing', 'nothing', 'electing'],
    ['unlisted', 'synchronizing', 'MMonJoin', 'electing'],
    ['abstaining', 'synchronizing', 'nothing', 'nothing'],
    ['eligible', 'synchronizing', 'electing', 'electing'],
  ] as const)
    it(`${standing} leads to ${expected.join(', ')} after the three kinds of replies to a probe`, () => {
      const state = STATES[standing]()
      assert.equal(standingOf(state), standing)
      assert.deepEqual(
        [outcome(state, [A, B], 11n), outcome(state, [A, B], 0n), outcome(state, [], 0n)],
        expected,
      )
    })

  for (const [message, contradictory] of [
    [/has a quorum/, () => ({ ...probing, quorum: peon.quorum })],
    [/take part in Paxos/, () => ({ ...probing, paxos: peon.paxos })],
    [/a store sync runs/, STATES.syncing],
    [/a monitor votes/, STATES.electing],
    [/has the role/, () => ({ ...peon, election: probing.election })],
    [/the leader of the quorum/, () => ({ ...peon, rank: A })],
    [/has withdrawn/, () => ({ ...peon, peers: STATES.withdrawn().peers })],
  ] as const)
    it(`is asserted: ${message.source}`, () => assert.throws(() => assertStanding(contradictory()), message))

  it('is asserted after every step', () => {
    const event = { _tag: 'KeepaliveReceived', connection, ...quorum.stampOf(quorum.mon(C)) } as const
    assert.equal(standingOf(step(probing, event)[0]), 'eligible')
    assert.throws(() => step(STATES.syncing(), event), /a store sync runs/)
  })
})

describe('a survivor whose peers stop during an election', () => {
  for (const [role, first, second, survivor] of [
    ['candidate', A, C, B],
    ['voter', A, B, C],
  ] as const)
    it(`returns to probing if it was the ${role}, and joins them again`, () => {
      const quorum = founded(3)
      const mon = quorum.mon(survivor)
      quorum.crash(first)
      quorum.until(() => mon.state.election.mode === (role === 'voter' ? 'deferring' : 'candidate'))
      quorum.crash(second)
      assert.equal(mon.state.phase, 'electing')
      quorum.until(() => mon.state.phase === 'probing', 12_000)
      assert.equal(
        quorum.waitFor(() => mon.state.phase !== 'probing', 30_000),
        false,
      )
      form(quorum, A, B, C)
    })
})
