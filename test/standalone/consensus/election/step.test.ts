import { deepEqual, equal } from 'node:assert/strict'
import { epoch, rank, type Rank } from '#base/brand.ts'
import type { ElectionEffect } from '#consensus/election/effect.ts'
import type { ElectionEvent, ReceiveAck, ReceiveVictory } from '#consensus/election/event.ts'
import { equalScores, type Scores } from '#consensus/election/scores.ts'
import type { ElectionState, PeerInfo } from '#consensus/election/state.ts'
import { downElection, electionStep } from '#consensus/election/step.ts'

const info = (connectionFeatures = 0xffn, release = 16): PeerInfo => ({
  connectionFeatures,
  monFeatures: 0xffn,
  release,
  metadata: new Map([['hostname', `host-${release}`]]),
})

/** Runs events one after the other; returns the effects of the last event. */
const run = (
  start: ElectionState,
  ...events: readonly ElectionEvent[]
): readonly [ElectionState, readonly ElectionEffect[]] =>
  events.reduce<readonly [ElectionState, readonly ElectionEffect[]]>(
    ([state], event) => electionStep(state, event),
    [start, []],
  )

const boot = (own: number, persisted = 0, size = 3): ElectionState =>
  run(downElection, {
    _tag: 'Restart',
    persistedEpoch: epoch(persisted),
    rank: rank(own),
    size,
    self: info(),
  })[0]

const EQUAL = equalScores(3)
const start = (scores: Scores): ElectionEvent => ({ _tag: 'StartElection', scores })
const START = start(EQUAL)
const propose = (from: number, e: number, scores = EQUAL, senderScores = scores): ElectionEvent => ({
  _tag: 'ReceivePropose',
  from: rank(from),
  epoch: epoch(e),
  scores,
  senderScores,
})
const ack = (from: number, e: number, peer = info()): ReceiveAck => ({
  _tag: 'ReceiveAck',
  from: rank(from),
  epoch: epoch(e),
  ...peer,
})
const victory = (from: number, e: number, quorum: readonly number[]): ReceiveVictory => ({
  _tag: 'ReceiveVictory',
  from: rank(from),
  epoch: epoch(e),
  quorum: quorum.map(rank),
  quorumFeatures: 0xffn,
  monFeatures: 0xffn,
  release: 16,
  commandBytes: Buffer.from('commands'),
  scores: EQUAL,
})
const timeout = (hasEverJoined = true): ElectionEvent => ({
  _tag: 'ElectionTimeout',
  hasEverJoined,
  scores: EQUAL,
})
const tags = (effects: readonly ElectionEffect[]): readonly string[] => effects.map(({ _tag }) => _tag)
const view = ({ mode, epoch, leaderAcked, quorum, leader }: ElectionState) => ({
  mode,
  epoch: Number(epoch),
  leaderAcked,
  quorum: quorum.map(Number),
  leader,
})

describe('election step', () => {
  it('starts the first election in epoch 1 and stores the epoch before it proposes', () => {
    const [state, effects] = run(boot(1), START)
    equal(state.epoch, 1)
    deepEqual(effects, [
      { _tag: 'JoinElection' },
      { _tag: 'PersistEpoch', epoch: 1 },
      { _tag: 'SendPropose', to: 0, epoch: 1, scores: EQUAL },
      { _tag: 'SendPropose', to: 2, epoch: 1, scores: EQUAL },
      { _tag: 'StartElectionTimer', kind: 'normal' },
    ])
  })

  it('raises an odd stored epoch to an even one at startup, and is a candidate in the next odd one', () => {
    const [restarted, effects] = run(downElection, {
      _tag: 'Restart',
      persistedEpoch: epoch(5),
      rank: rank(0),
      size: 3,
      self: info(),
    })
    deepEqual(effects, [{ _tag: 'PersistEpoch', epoch: 6 }])
    equal(run(restarted, START)[0].epoch, 7)
  })

  it('uses a new epoch for each candidacy', () => {
    const [first] = run(boot(0, 4), START)
    equal(first.epoch, 5)
    equal(run(first, timeout())[0].epoch, 7)
  })

  it('wins immediately when every monitor in the monmap has voted for it', () => {
    const [state, effects] = run(boot(0), START, ack(1, 1, info(0x0fn)), ack(2, 1, info(0xf3n, 15)))
    deepEqual(view(state), { mode: 'leader', epoch: 2, leaderAcked: null, quorum: [0, 1, 2], leader: 0 })
    deepEqual(tags(effects), [
      'JoinElection',
      'PersistEpoch',
      'StopElectionTimer',
      'SendVictory',
      'SendVictory',
      'WinElection',
    ])
    const won = effects.find((effect) => effect._tag === 'WinElection')
    deepEqual([won?.epoch, won?.quorumFeatures, won?.release], [2, 0x03n, 15])
    deepEqual([...(won?.metadata.keys() ?? [])], [0, 1, 2])
  })

  it('wins at the timeout with votes from a majority, and announces the victory only to the quorum', () => {
    const [state, effects] = run(boot(0), START, ack(2, 1), timeout())
    deepEqual(view(state).quorum, [0, 2])
    deepEqual(
      effects.filter((effect) => effect._tag === 'SendVictory').map(({ to, epoch: won }) => [to, won]),
      [[2, 2]],
    )
  })

  it('is a candidate again after a timeout without a majority, or probes if it was never in a quorum', () => {
    const [candidate] = run(boot(0), START)
    equal(run(candidate, timeout())[0].mode, 'candidate')
    const [state, effects] = run(candidate, timeout(false))
    equal(state.mode, 'probing')
    deepEqual(tags(effects), ['StopElectionTimer', 'CallBootstrap'])
  })

  it('counts a repeated vote only once', () => {
    const [state] = run(boot(0), START, ack(1, 1), ack(1, 1))
    equal(state.mode, 'candidate')
  })

  it('ignores votes for another epoch', () => {
    const [state] = run(boot(0, 4), START, ack(1, 3), ack(2, 7))
    deepEqual([...state.ackedMe.keys()], [0])
  })

  it('defers to a lower rank in the same epoch and drops its own candidacy', () => {
    const [state, effects] = run(boot(2), START, propose(0, 1))
    deepEqual(view(state), { mode: 'deferring', epoch: 1, leaderAcked: 0, quorum: [], leader: null })
    equal(state.ackedMe.size, 0)
    deepEqual(effects, [
      { _tag: 'SendAck', to: 0, epoch: 1 },
      { _tag: 'StartElectionTimer', kind: 'deferred' },
    ])
  })

  it('stores a newer epoch before it votes in it', () => {
    const [state, effects] = run(boot(2), START, propose(1, 5))
    equal(state.epoch, 5)
    deepEqual(tags(effects), ['JoinElection', 'PersistEpoch', 'SendAck', 'StartElectionTimer'])
  })

  it('changes its vote to a lower rank, but never to a higher one', () => {
    const [deferring] = run(boot(2), START, propose(1, 1))
    equal(run(deferring, propose(0, 1))[0].leaderAcked, 0)
    const [toZero] = run(boot(2), START, propose(0, 1))
    const [state, effects] = run(toZero, propose(1, 1))
    equal(state, toZero)
    deepEqual(effects, [])
  })

  it('joins the newer epoch of a less preferred candidate without voting for it', () => {
    const [toZero] = run(boot(2), START, propose(0, 1))
    const [state, effects] = run(toZero, propose(1, 3))
    deepEqual(view(state), { mode: 'deferring', epoch: 3, leaderAcked: 0, quorum: [], leader: null })
    deepEqual(tags(effects), ['JoinElection', 'PersistEpoch'])
  })

  it('replies to a proposal from a higher rank in a newer epoch with its own candidacy in a later epoch', () => {
    equal(run(boot(0), START, propose(1, 5))[0].epoch, 7)
  })

  it('becomes a peon when another monitor wins its election', () => {
    const [state, effects] = run(boot(2), START, propose(0, 1), victory(0, 2, [2, 0]))
    deepEqual(view(state), { mode: 'peon', epoch: 2, leaderAcked: null, quorum: [0, 2], leader: 0 })
    deepEqual(tags(effects), ['JoinElection', 'PersistEpoch', 'StopElectionTimer', 'LoseElection'])
  })

  it('is a candidate again when it learns of a victory in an election that it missed', () => {
    const [state] = run(boot(2), START, victory(0, 8, [0, 1]))
    deepEqual([state.mode, state.epoch], ['candidate', 9])
  })

  it('ignores an old victory, and one of a higher rank', () => {
    const [state] = run(boot(1, 6), START)
    equal(run(state, victory(0, 2, [0, 1]))[0], state)
    equal(run(state, victory(2, 8, [1, 2]))[0], state)
  })

  it('calls an election for a monitor outside the quorum that proposes in an old epoch', () => {
    const [leading] = run(boot(0, 4), START, ack(1, 5), timeout())
    const [state] = run(leading, propose(2, 3))
    deepEqual([state.mode, state.epoch], ['candidate', 7])
  })

  it('proposes again to a less preferred candidate that has not voted for it', () => {
    const persisted = { _tag: 'EpochPersisted', epoch: epoch(5) } as const
    const [candidate] = run(boot(1, 4), START, persisted)
    for (const lesser of [propose(2, 5), propose(2, 3), propose(0, 3)]) {
      const [state, effects] = run(candidate, lesser)
      equal(state, candidate)
      const to = 'from' in lesser ? lesser.from : 0
      deepEqual(effects, [{ _tag: 'SendPropose', to, epoch: 5, scores: EQUAL }])
    }
    deepEqual(run(candidate, ack(2, 5), propose(2, 3))[1], [])
    deepEqual(run(boot(1, 4), START, propose(2, 5))[1], [])
  })

  it('ignores an old proposal of a member of its quorum', () => {
    const [leading] = run(boot(0, 4), START, ack(1, 5), timeout())
    equal(run(leading, propose(1, 3))[0], leading)
  })

  it('ignores election messages while it probes', () => {
    const probing = boot(1)
    for (const event of [propose(0, 1), ack(2, 1), victory(0, 2, [0, 1])])
      equal(run(probing, event)[0], probing)
  })

  it('stops its timer and forgets its votes when it probes again', () => {
    const [candidate] = run(boot(1), START, ack(2, 1))
    const [state, effects] = run(candidate, { _tag: 'Bootstrap', rank: 0 as Rank, size: 2 })
    deepEqual([state.mode, state.rank, state.size, state.ackedMe.size], ['probing', 0, 2, 0])
    deepEqual(tags(effects), ['StopElectionTimer'])
  })

  it('wins as the only monitor in epoch 2, in 3 after the first monmap, and in 5 after a restart', () => {
    const alone: ElectionEvent = { _tag: 'StandaloneVictory' }
    const [first, effects] = run(boot(0, 0, 1), alone)
    equal(first.epoch, 2)
    deepEqual(tags(effects), ['JoinElection', 'PersistEpoch', 'WinElection'])
    const [second] = run(first, { _tag: 'Bootstrap', rank: rank(0), size: 1 }, alone)
    equal(second.epoch, 3)
    equal(run(boot(0, 3, 1), alone)[0].epoch, 5)
  })

  it('treats an epoch as stored only after the store confirms the write', () => {
    const [candidate] = run(boot(1, 4), START)
    equal(candidate.persistedEpoch, 4)
    equal(run(candidate, { _tag: 'EpochPersisted', epoch: epoch(5) })[0].persistedEpoch, 5)
  })
})

/** Scores by which one monitor is better connected than the rest. */
const favour = (best: number): Scores => EQUAL.map((score, at) => (at === best ? 2 : score + 1))

describe('an election by scores', () => {
  it('makes a lower rank vote for a higher one that is better connected', () => {
    const [voter, effects] = run(boot(0), start(favour(2)), propose(2, 1, favour(2)))
    deepEqual(view(voter), { mode: 'deferring', epoch: 1, leaderAcked: 2, quorum: [], leader: null })
    deepEqual(effects[0], { _tag: 'SendAck', to: 2, epoch: 1 })
    deepEqual(view(run(voter, victory(2, 2, [0, 2]))[0]).leader, 2)
  })

  it('is won by the lower rank when each of two candidates scores itself higher', () => {
    equal(run(boot(0), start(favour(0)), propose(1, 1, favour(0), favour(1)))[0].mode, 'candidate')
    equal(run(boot(1), start(favour(1)), propose(0, 1, favour(1), favour(0)))[0].mode, 'deferring')
  })

  it('lets a vote change only when the previous candidate would also vote for the new one', () => {
    const [voter] = run(boot(2), start(favour(1)), propose(1, 1, favour(1)))
    equal(run(voter, propose(0, 1, favour(1), favour(0)))[0].leaderAcked, 0)
    const [other] = run(boot(2), start(favour(0)), propose(0, 1, favour(0)))
    equal(run(other, propose(1, 1, favour(1), favour(1)))[0].leaderAcked, 0)
    const [third] = run(boot(2), start(favour(1)), propose(0, 1, favour(1), favour(1)))
    equal(run(third, propose(1, 1, favour(1)))[0].leaderAcked, 1)
  })

  it('gives a voter new scores in a new epoch, and makes it a candidate if it now beats its choice', () => {
    const [voter] = run(boot(1), start(favour(2)), propose(2, 1, favour(2)))
    equal(run(voter, propose(0, 1, favour(1)))[0].mode, 'deferring')
    const [state, effects] = run(voter, propose(0, 3, favour(1)))
    deepEqual([state.mode, state.epoch, state.scores], ['candidate', 5, favour(1)])
    deepEqual(
      effects.filter((effect) => effect._tag === 'SendPropose').map(({ scores }) => scores),
      [favour(1), favour(1)],
    )
  })

  it('is never won by a monitor that may not lead', () => {
    const scores = [-1, -1, 0]
    const [waiting, effects] = run(boot(0), START, propose(1, 3, scores))
    deepEqual([waiting.mode, waiting.epoch], ['candidate', 3])
    deepEqual(tags(effects), ['JoinElection', 'PersistEpoch', 'StartElectionTimer'])
    deepEqual(run(waiting, propose(1, 3, scores))[1], [])
    equal(run(waiting, propose(2, 3, scores))[0].leaderAcked, 2)
    equal(run(boot(2), start(scores), propose(0, 1, scores))[0].mode, 'candidate')
  })
})
