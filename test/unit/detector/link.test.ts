import assert from 'node:assert/strict'
import type { Situation } from '../../../src/detector/allowance.ts'
import {
  afterHeartbeat,
  afterLoss,
  afterRound,
  gradeOfLink,
  type Link,
  NEW_LINK,
  probationOf,
  type Retransmissions,
  timeoutMs,
} from '../../../src/detector/link.ts'
import { ROUND_MS } from '../../../src/detector/tuning.ts'
import { GRADE } from '../../../src/pre-vote/plan.ts'
import { situation } from './situation.ts'

const START_MS = 100_000

const flapping = (relapses: number): Partial<Link> => ({
  probations: [{ cause: 'outages', relapses, sinceMs: 0 }],
})
const announcing = (slackMs: number): Partial<Link> => ({
  status: 'up',
  heartbeat: { startedMs: 0, sentMs: 0, echoMs: 0, heldMs: 0, slackMs },
})

/** The table of src/detector/README.md, with the values on both sides of each limit. */
const TIMEOUTS: readonly (readonly [string, Partial<Situation>, Partial<Link>, ms: number])[] = [
  ['by default', {}, {}, 1000],
  ['with monclave_silence = 0.1', { silenceMs: 100 }, {}, 400],
  ['with monclave_silence = 20', { silenceMs: 20_000 }, {}, 10_000],
  ['after one relapse', {}, flapping(1), 4000],
  ['after two relapses', {}, flapping(2), 10_000],
  ['a minute after two relapses', { nowMs: 60_000 }, flapping(2), 1000],
  ['with a round trip of 200 ms', {}, { roundTripMs: 200 }, 1000],
  ['with a round trip of 201 ms', {}, { roundTripMs: 201 }, 1005],
  ['after a single round trip of 900 ms', {}, { status: 'up', roundTripMs: 900, minRoundTripMs: 1 }, 1000],
  ['with 1,001 OSDs', { busyMs: 1001 }, {}, 1001],
  ['with 30,000 OSDs', { busyMs: 30_000 }, {}, 10_000],
  ["if a majority's timers are 180 ms late", { majorityLagMs: 180 }, {}, 2000],
  ['during overload', { isOverloaded: true }, {}, 10_000],
  ['after it has announced its overload', {}, announcing(10_000), 10_000],
]

describe('a member of the quorum may be silent', () => {
  for (const [what, at, link, ms] of TIMEOUTS)
    it(`for ${ms} ms ${what}`, () => {
      assert.equal(timeoutMs(situation(0, at), { ...NEW_LINK, ...link }, true), ms)
    })
})

interface Peer {
  /** The time that the heartbeat of each round takes in each direction; undefined if it is not sent. */
  readonly transitMs: (round: number) => number | undefined
  readonly startedMs?: (round: number) => number
  readonly slackMs?: number
  readonly isReconnecting?: boolean
}

/** The status and the probation of a link after twelve seconds. */
const linkAfter = ({ transitMs, startedMs = () => 0, slackMs = 0, isReconnecting = false }: Peer): string => {
  let link: Link = NEW_LINK
  let nowMs = 0
  for (let round = 0; round < 60; round++) {
    const [sentMs, ms] = [START_MS + round * ROUND_MS, transitMs(round)]
    nowMs = Math.max(nowMs, sentMs + (ms ?? 0))
    const at = situation(nowMs)
    if (link.status !== 'down') link = afterRound(at, link, false)
    if (ms === undefined) continue
    const heartbeat = { startedMs: startedMs(round), sentMs, echoMs: sentMs - ms, heldMs: 0, slackMs }
    link = afterHeartbeat(at, link, {
      heartbeat,
      steadyMs: nowMs,
      hasFaultyEnd: false,
      drift: 0.01,
      isReconnecting,
    })
  }
  const cause = probationOf(situation(nowMs), link)?.cause
  assert.equal(
    gradeOfLink(situation(nowMs), link) === GRADE.good,
    link.status === 'up' && cause === undefined,
  )
  return cause ?? link.status
}

const silentIn = (isSilent: (round: number) => boolean): Peer => ({
  transitMs: (round) => (isSilent(round) ? undefined : 1),
})
const LOSSY: Peer = { transitMs: (round) => (round % 4 === 3 ? 190 : 1) }

const LINKS: readonly (readonly [string, Peer, string])[] = [
  ['is perfect', { transitMs: () => 1 }, 'up'],
  ['has always been long', { transitMs: () => 700 }, 'up'],
  ['has been silent for five rounds', silentIn((round) => round >= 55), 'up'],
  ['has been silent for six rounds', silentIn((round) => round >= 54), 'down'],
  ['had one outage', silentIn((round) => round > 10 && round < 20), 'up'],
  ['had two outages', silentIn((round) => round % 30 > 10 && round % 30 < 20), 'outages'],
  ['had an outage before its first echo, and another', silentIn((round) => round % 30 < 10), 'outages'],
  [
    'leads to a monitor that has restarted twice',
    { transitMs: () => 1, startedMs: (round) => Math.floor(round / 20) },
    'up',
  ],
  [
    'leads to a monitor that has restarted three times',
    { transitMs: () => 1, startedMs: (round) => Math.floor(round / 15) },
    'restarts',
  ],
  ['delays a quarter of the heartbeats', LOSSY, 'delays'],
  ['delays them while the peer is busy', { ...LOSSY, slackMs: 400 }, 'up'],
  ['delays them while ranks change', { ...LOSSY, isReconnecting: true }, 'up'],
  ['delays them by less than 100 ms', { transitMs: (round) => (round % 2) * 90 }, 'up'],
  ['delays a single heartbeat by 0.9 s', { transitMs: (round) => (round === 30 ? 900 : 1) }, 'up'],
  ['has become 140 ms longer', { transitMs: (round) => (round < 10 ? 1 : 71) }, 'delays'],
  ['was 140 ms longer for two seconds', { transitMs: (round) => (round < 10 || round > 20 ? 1 : 71) }, 'up'],
]

describe('a link', () => {
  for (const [what, peer, expected] of LINKS)
    it(`that ${what} is ${expected === 'up' || expected === 'down' ? expected : `on probation for ${expected}`}`, () => {
      assert.equal(linkAfter(peer), expected)
    })
})

const A_TENTH: Retransmissions = { sent: 10, lost: 1, hasDsack: true }

const LOSSES: readonly (readonly [
  string,
  rounds: number,
  Partial<Retransmissions & Situation & Link>,
  isFault: boolean,
])[] = [
  ['a tenth of the segments for eight rounds', 8, {}, true],
  ['a tenth for seven rounds', 7, {}, false],
  ['2 % for ten minutes', 3000, { sent: 50 }, false],
  ['a hundred segments in one burst', 1, { sent: 200, lost: 100 }, false],
  ['a tenth to a peer without D-SACK', 100, { hasDsack: false }, false],
  ['one segment in use on probation', 1, flapping(1), true],
  ['a tenth during overload', 100, { isOverloaded: true }, false],
  ['a tenth during an outage', 100, { silentRounds: 3 }, false],
]

describe('the retransmission', () => {
  for (const [what, rounds, changes, isFault] of LOSSES)
    it(`of ${what} is ${isFault ? 'a' : 'no'} fault`, () => {
      let link: Link = { ...NEW_LINK, status: 'up', ...changes }
      for (let round = 0; round < rounds; round++)
        link = afterLoss(situation(round * ROUND_MS, changes), link, { ...A_TENTH, ...changes })
      assert.equal(probationOf(situation(rounds * ROUND_MS), link)?.cause, isFault ? 'losses' : undefined)
    })

  it('of one segment does not prolong the probation of a monitor that is left out', () => {
    const link: Link = {
      ...NEW_LINK,
      status: 'up',
      probations: [{ cause: 'losses', relapses: 0, sinceMs: 0 }],
    }
    const { probations } = afterLoss(situation(20_000), link, { ...A_TENTH, isAvoided: true })
    assert.deepEqual(probations, link.probations)
  })
})
