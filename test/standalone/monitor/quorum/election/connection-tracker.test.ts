/** Scores of connections, with numbers from Ceph's own tests and from its formula. */
import assert from 'node:assert/strict'
import type { ConnectionTracker } from '#ceph/codec/type/connection-tracker.ts'
import { EMPTY_MON_MAP, ELECTION_STRATEGY, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import {
  isLive,
  newConnectionTracker,
  receivePeerReport,
  reportDead,
  reportLive,
  totalScore,
  withEpoch,
  withinRanks,
} from '#monitor/quorum/election/connection-tracker.ts'
import { electionScores, keepsLeader } from '#monitor/quorum/election/strategy.ts'

/** The half-life in Ceph's election test, in pings. */
const HALF_LIFE = 5

const tracker = (rank: number): ConnectionTracker => newConnectionTracker(rank, HALF_LIFE)
const scoreOf = (of: ConnectionTracker, peer: number): number =>
  of.reports.get(of.rank)?.history.get(peer) ?? NaN

/** Each tracker after it has received the reports of all others. */
const exchanged = (...all: readonly ConnectionTracker[]): readonly ConnectionTracker[] =>
  all.map((one) => all.reduce(receivePeerReport, one))

describe('a connection score', () => {
  it('begins at 1 and stays there while the peer replies', () => {
    const met = reportLive(tracker(0), 1, 0)
    assert.equal(scoreOf(met, 1), 1)
    assert.equal(scoreOf(reportLive(met, 1, 3), 1), 1)
  })

  it('falls while the peer is silent and rises when it replies, both at a rate set by twice the half-life', () => {
    const silent = reportDead(tracker(0), 1, 1)
    assert.equal(scoreOf(silent, 1), 1 * 0.9 - 0.1)
    assert.ok(!isLive(silent, 1))
    const back = reportLive(silent, 1, 1)
    assert.equal(scoreOf(back, 1), 0.8 * 0.9 + 0.1)
    assert.ok(isLive(back, 1))
    assert.equal(scoreOf(reportDead(silent, 1, 100), 1), 0)
  })

  it('of a monitor is the sum of the scores from peers that currently reach it', () => {
    const [first] = exchanged(
      reportLive(reportLive(tracker(0), 1, 0), 2, 0),
      reportDead(reportLive(tracker(1), 2, 0), 0, 1),
      reportLive(reportLive(tracker(2), 0, 0), 1, 0),
    )
    assert.deepEqual(
      [0, 1, 2, 3].map((rank) => totalScore(first ?? tracker(0), rank)),
      [1, 2, 2, 0],
    )
  })
})

describe('connection reports', () => {
  it('are replaced by newer ones of the same monitor, ordered by election epoch and then by version', () => {
    const old = reportLive(tracker(1), 0, 0)
    const newer = reportDead(old, 0, 1)
    const own = receivePeerReport(tracker(0), newer)
    assert.equal(receivePeerReport(own, old), own)
    const later = reportLive(withEpoch(old, 3), 0, 0)
    assert.deepEqual([later.epoch, later.version], [3, 1n])
    assert.equal(totalScore(receivePeerReport(own, later), 0), 1)
  })

  it('from a peer do not replace the monitor’s own', () => {
    const own = reportLive(tracker(0), 1, 0)
    const lie = { ...own, rank: 1, version: 9n }
    assert.equal(receivePeerReport(own, lie), own)
  })

  it('with a score that is not a number from 0 to 1 are clamped to that range', () => {
    for (const [told, counts] of [
      [NaN, 0],
      [-5, 0],
      [1e300, 1],
    ] as const) {
      const report = { rank: 1, current: new Map([[0, true]]), history: new Map([[0, told]]) }
      const reports = new Map([[1, { ...report, epoch: 1, version: 1n }]])
      const strange = withinRanks({ ...tracker(1), reports }, 3)
      assert.equal(totalScore(receivePeerReport(tracker(0), strange), 0), counts)
    }
  })
})

describe('an election strategy', () => {
  const map = (fields: Partial<MonMap>): MonMap => ({ ...EMPTY_MON_MAP, ranks: ['a', 'b', 'c'], ...fields })
  const known = reportDead(reportLive(tracker(0), 2, 0), 1, 1)
  const disallowedLeaders = new Set(['c'])

  it('determines the scores of an election', () => {
    const { classic, disallow, connectivity } = ELECTION_STRATEGY
    assert.deepEqual(electionScores(map({ strategy: classic, disallowedLeaders }), known), [0, 0, 0])
    assert.deepEqual(electionScores(map({ strategy: disallow, disallowedLeaders }), known), [0, 0, -1])
    assert.deepEqual(electionScores(map({ strategy: connectivity }), known), [0, 0, 1])
    assert.deepEqual(electionScores(map({ strategy: connectivity, disallowedLeaders }), known), [0, 0, -1])
  })

  it('keeps the tiebreaker of a stretched cluster, and monitors of a site that is down, from leading', () => {
    const stretched = { stretchModeEnabled: true, tiebreakerMon: 'a', stretchMarkedDownMons: new Set(['b']) }
    const { connectivity: strategy } = ELECTION_STRATEGY
    assert.deepEqual(electionScores(map({ strategy, ...stretched }), known), [-1, -1, 1])
  })

  it('makes a peon keep its leader unless another monitor is better by the margin', () => {
    assert.ok(keepsLeader([2, 2, 2], 1, 0.0005))
    assert.ok(keepsLeader([2, 1.9998, 2], 1, 0.0005))
    assert.ok(!keepsLeader([2, 1, 2], 1, 0.0005))
  })
})
