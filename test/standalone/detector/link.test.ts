import assert from 'node:assert/strict'
import {
  afterHeartbeat,
  afterRound,
  gradeOfLink,
  type Link,
  NEW_LINK,
  probationOf,
  timeoutMs,
} from '../../../src/detector/link.ts'
import type { PaceInputs } from '../../../src/detector/pace.ts'
import { ROUND_MS } from '../../../src/detector/tuning.ts'
import { GRADE } from '../../../src/pre-vote/plan.ts'
import { clockAt, paceWith } from './inputs.ts'

const START_MS = 100_000

const flapping = (relapses: number, sinceMs = 0): Partial<Link> => ({
  probations: [{ cause: 'outages', relapses, sinceMs }],
})
const announcing = (slackMs: number): Partial<Link> => ({
  status: 'up',
  heartbeat: { startedMs: 0, sentMs: 0, echoMs: 0, heldMs: 0, slackMs },
})

/** The table of src/detector/README.md, with the values on both sides of each limit. */
const TIMEOUTS: readonly (readonly [string, Partial<PaceInputs>, Partial<Link>, ms: number])[] = [
  ['by default', {}, {}, 1000],
  ['with monclave_silence = 0.1', { silenceMs: 100 }, {}, 400],
  ['after one relapse', {}, flapping(1), 4000],
  ['after two relapses', {}, flapping(2), 10_000],
  ['a minute after two relapses', {}, flapping(2, -60_000), 1000],
  ['with a round trip of 200 ms', {}, { roundTripMs: 200 }, 1000],
  ['with a round trip of 201 ms', {}, { roundTripMs: 201 }, 1005],
  ['during overload', { isOverloaded: true }, {}, 10_000],
  ['after it has announced its overload', {}, announcing(10_000), 10_000],
]

describe('a member of the quorum may be silent', () => {
  for (const [what, inputs, link, ms] of TIMEOUTS)
    it(`for ${ms} ms ${what}`, () => {
      assert.equal(timeoutMs(clockAt(0), paceWith(inputs), { ...NEW_LINK, ...link }, true), ms)
    })

  it('for only three of the long rounds of starved monitors', () => {
    const pace = paceWith({ needsStarvedMonitor: true })
    let link: Link = { ...NEW_LINK, status: 'up' }
    const statuses = [1, 2, 3, 4].map((round) => {
      link = afterRound(clockAt(round * pace.roundMs), pace, link, { lengthMs: pace.roundMs, isMember: true })
      return link.status
    })
    assert.deepEqual(statuses, ['up', 'up', 'up', 'down'])
  })
})

interface Peer {
  /** The time that the heartbeat of each round takes in each direction; undefined if it is not sent. */
  readonly transitMs: (round: number) => number | undefined
  readonly startedMs?: (round: number) => number
  readonly isReconnecting?: boolean
}

/** A link after twelve seconds, and the time then. */
const runLink = ({
  transitMs,
  startedMs = () => 0,
  isReconnecting = false,
}: Peer): readonly [Link, number] => {
  const pace = paceWith()
  let link: Link = NEW_LINK
  let nowMs = 0
  for (let round = 0; round < 60; round++) {
    const [sentMs, ms] = [START_MS + round * ROUND_MS, transitMs(round)]
    nowMs = Math.max(nowMs, sentMs + (ms ?? 0))
    const clock = clockAt(nowMs)
    if (link.status !== 'down') link = afterRound(clock, pace, link, { lengthMs: ROUND_MS, isMember: false })
    if (ms === undefined) continue
    const heartbeat = { startedMs: startedMs(round), sentMs, echoMs: sentMs - ms, heldMs: 0, slackMs: 0 }
    link = afterHeartbeat(clock, pace, link, { heartbeat, steadyMs: nowMs, isReconnecting })
  }
  return [link, nowMs]
}

const silentIn = (isSilent: (round: number) => boolean): Peer => ({
  transitMs: (round) => (isSilent(round) ? undefined : 1),
})
const TWO_OUTAGES = silentIn((round) => round % 30 > 10 && round % 30 < 20)

const LINKS: readonly (readonly [string, Peer, string])[] = [
  ['is perfect', { transitMs: () => 1 }, 'up'],
  ['has always been long', { transitMs: () => 700 }, 'up'],
  ['has become 900 ms longer', { transitMs: (round) => (round < 10 ? 1 : 451) }, 'up'],
  ['delays a quarter of the heartbeats', { transitMs: (round) => (round % 4 === 3 ? 190 : 1) }, 'up'],
  ['delivers one heartbeat in five', silentIn((round) => round % 5 !== 0), 'up'],
  ['has been silent for five rounds', silentIn((round) => round >= 55), 'up'],
  ['has been silent for six rounds', silentIn((round) => round >= 54), 'down'],
  ['had one outage', silentIn((round) => round > 10 && round < 20), 'up'],
  ['had two outages', TWO_OUTAGES, 'outages'],
  ['had two outages while ranks changed', { ...TWO_OUTAGES, isReconnecting: true }, 'up'],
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
]

describe('a link', () => {
  for (const [what, peer, expected] of LINKS)
    it(`that ${what} is ${expected === 'up' || expected === 'down' ? expected : `on probation for ${expected}`}`, () => {
      const [link, nowMs] = runLink(peer)
      assert.equal(probationOf(clockAt(nowMs), link)?.cause ?? link.status, expected)
      assert.equal(gradeOfLink(clockAt(nowMs), link) === GRADE.good, expected === 'up')
    })

  it('gets no longer timeout from a single long round trip', () => {
    const [link, nowMs] = runLink({ transitMs: (round) => (round === 59 ? 450 : 1) })
    assert.equal(timeoutMs(clockAt(nowMs), paceWith(), link, true), 1000)
  })
})
