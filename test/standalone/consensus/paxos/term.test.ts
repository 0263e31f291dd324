import assert from 'node:assert/strict'
import { epoch } from '#base/brand.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { putU64 } from '#ceph/store/transaction.ts'
import type { PaxosEvent } from '#consensus/paxos/event.ts'
import { loadPaxos } from '#consensus/paxos/state.ts'
import {
  A,
  acceptedOps,
  B,
  C,
  follows,
  heard,
  leads,
  NOW,
  pn,
  proposes,
  recovered,
  sent,
  step,
  steps,
  storeWith,
  tags,
  term,
  v,
  value,
} from './fixture.ts'

const view = storeWith(1n, 5n)
const RESTART: PaxosEvent = { _tag: 'Restart', now: NOW }
const accept = { pn: pn(200n), lastCommitted: v(5n) }
const DONE = { epoch: epoch(4), version: v(6n), now: NOW }
const updating: readonly PaxosEvent[] = [...recovered(view), proposes(value('six'))]
const writing: readonly PaxosEvent[] = [
  ...updating,
  { _tag: 'BeginWritten', ...DONE },
  heard(B, PAXOS_OP.ACCEPT, accept),
  heard(C, PAXOS_OP.ACCEPT, accept),
]

describe('a term', () => {
  it('starts the lease timer of a peon', () => {
    const [state, effects] = steps(view, [follows(B)])
    assert.equal(state.mode, 'peon.recovering')
    assert.deepEqual(effects, [{ _tag: 'StartTimer', timer: 'lease', ms: 10_000 }])
  })

  it('needs a majority, a sorted quorum, and an election since the previous term', () => {
    const state = loadPaxos(view)
    const minority: PaxosEvent = { _tag: 'LeaderInit', term: term(A, A, [A]), now: NOW }
    const unsorted: PaxosEvent = { _tag: 'LeaderInit', term: term(A, A, [B, A]), now: NOW }
    assert.throws(() => step(state, minority, view), /majority/)
    assert.throws(() => step(state, unsorted, view), /ascending/)
    assert.throws(() => steps(view, [leads(), leads()]), /does not expect LeaderInit/)
  })

  it('can start with the store of a killed Ceph leader, which lacks the promise for its last proposal number', () => {
    const killed = storeWith(1n, 5n, putU64('paxos', 'last_pn', 300n), ...acceptedOps(6n, 300n, 'six'))
    const { stored } = loadPaxos(killed)
    assert.deepEqual([stored.acceptedPn, stored.accepted?.pn], [300n, 300n])
    const [state] = steps(killed, [leads()])
    assert.equal(state.stored.acceptedPn, 400n)
    assert.doesNotThrow(() => steps(killed, [follows(B)]))
  })

  it('of a single monitor starts by proposing its accepted value, whose commit a crash may have lost', () => {
    const alone: PaxosEvent = { _tag: 'LeaderInit', term: term(A, A, [A], 1), now: NOW }
    const left = storeWith(1n, 5n, ...acceptedOps(6n, 100n, 'six'))
    const [state, effects] = steps(left, [alone])
    assert.equal(state.mode, 'leader.updating-previous')
    assert.deepEqual(tags(effects), ['Store'])
    const [active] = steps(left, [
      alone,
      { _tag: 'BeginWritten', ...DONE },
      { _tag: 'CommitWritten', ...DONE },
      { _tag: 'RefreshDone', ...DONE },
    ])
    assert.equal(active.mode, 'leader.active')
    assert.equal(active.stored.lastCommitted, 6n)
  })

  it('that is interrupted while updating leaves the value to the next quorum', () => {
    const [state, effects] = steps(view, [...updating, RESTART])
    assert.equal(state.mode, 'electing')
    assert.deepEqual(effects, [
      { _tag: 'StopTimer', timer: 'accept' },
      { _tag: 'ProposalAbandoned', version: 6n },
    ])
    assert.deepEqual(state.stored.accepted, { pn: 200n, value: value('six') })
  })

  it('that is interrupted while writing completes the commit and sends it to the peons', () => {
    const [state, effects, after] = steps(view, [...writing, RESTART])
    assert.equal(state.mode, 'electing')
    assert.equal(state.stored.lastCommitted, 6n)
    assert.equal(after.u64('paxos', 'last_committed'), 6n)
    assert.deepEqual(tags(effects), ['Send', 'Send', 'Refresh', 'ProposalCommitted'])
    const [commit] = sent(effects)
    assert.deepEqual([commit?.message.op, commit?.message.epoch], [PAXOS_OP.COMMIT, 4])
  })

  it('that is interrupted while services refresh still replies to the clients', () => {
    const [, effects] = steps(view, [...writing, { _tag: 'CommitWritten', ...DONE }, RESTART])
    assert.deepEqual(effects, [{ _tag: 'ProposalCommitted', version: 6n }])
  })

  it('leaves only the stored state when it ends', () => {
    const fresh = { ...loadPaxos(view), stored: steps(view, [leads()])[0].stored }
    const [state] = steps(view, [leads(), RESTART])
    assert.deepEqual({ ...state, acceptedPnFrom: 0n }, fresh)
    assert.deepEqual(steps(view, [leads(), RESTART, RESTART])[0], state)
  })

  it('accepts only messages of its own epoch, and on a peon only those of the leader', () => {
    const collect = { firstCommitted: v(1n), lastCommitted: v(5n), pn: pn(200n) }
    assert.equal(steps(view, [follows(B), heard(A, PAXOS_OP.COLLECT, collect)])[1].length, 3)
    assert.deepEqual(steps(view, [follows(B), heard(C, PAXOS_OP.COLLECT, collect)])[1], [])
    const old = heard(A, PAXOS_OP.COLLECT, { ...collect, epoch: epoch(2) } as object)
    assert.deepEqual(steps(view, [follows(B), old])[1], [])
    assert.deepEqual(steps(view, [leads(), heard(B, PAXOS_OP.COLLECT, collect)])[1], [])
    assert.deepEqual(steps(view, [heard(B, PAXOS_OP.COLLECT, collect)])[1], [])
  })

  it('ends permanently at a shutdown', () => {
    const [state, effects] = steps(view, [leads(), { _tag: 'Shutdown', now: NOW }])
    assert.equal(state.mode, 'shutdown')
    assert.deepEqual(effects, [{ _tag: 'StopTimer', timer: 'collect' }])
    assert.equal(steps(view, [{ _tag: 'Shutdown', now: NOW }, RESTART])[0].mode, 'shutdown')
  })
})
