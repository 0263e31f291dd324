import assert from 'node:assert/strict'
import { afterHeartbeat, afterRound, type Link, NEW_LINK, thresholdMs } from '#consensus/detector/link.ts'
import type { PaceInputs } from '#consensus/detector/pace.ts'
import { recentStalls } from '#consensus/detector/stall.ts'
import { ROUND_MS } from '#consensus/detector/tuning.ts'
import { clockAt, paceWith } from './inputs.ts'

const START_MS = 100_000

const ROUND = { lengthMs: ROUND_MS, diskStallMs: 0, isCutOff: false, downAt: [] }

const announcing = (slackMs: number): Partial<Link> => ({
  status: 'up',
  heartbeat: { startedMs: 0, sentMs: 0, echoMs: 0, heldMs: 0, slackMs },
})

/** The table of src/consensus/detector/README.md, with the values on both sides of each limit. */
const THRESHOLDS: readonly (readonly [string, Partial<PaceInputs>, Partial<Link>, ms: number])[] = [
  ['by default', {}, {}, 1000],
  ['with monclave_silence = 0.1', { silenceMs: 100 }, {}, 400],
  ['with a round trip of 200 ms', {}, { roundTripMs: 200 }, 1000],
  ['with a round trip of 201 ms', {}, { roundTripMs: 201 }, 1005],
  ['during overload', { isOverloaded: true }, {}, 10_000],
  ['after it has announced its overload', {}, announcing(10_000), 10_000],
]

describe('a peer may be silent without a stall', () => {
  for (const [what, inputs, link, ms] of THRESHOLDS)
    it(`for ${ms} ms ${what}`, () => {
      assert.equal(thresholdMs(paceWith(inputs), { ...NEW_LINK, ...link }), ms)
    })

  it('for only three of the long rounds of starved monitors', () => {
    const pace = paceWith({ needsStarvedMonitor: true })
    let link: Link = { ...NEW_LINK, status: 'up' }
    const statuses = [1, 2, 3, 4].map((round) => {
      link = afterRound(clockAt(round * pace.roundMs), pace, link, { ...ROUND, lengthMs: pace.roundMs })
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
  readonly diskStallMs?: number
}

/** A link after twelve seconds, and the time then. */
const runLink = ({
  transitMs,
  startedMs = () => 0,
  isReconnecting = false,
  diskStallMs = 0,
}: Peer): readonly [Link, number] => {
  const pace = paceWith()
  let link: Link = NEW_LINK
  let nowMs = 0
  for (let round = 0; round < 60; round++) {
    const [sentMs, ms] = [START_MS + round * ROUND_MS, transitMs(round)]
    nowMs = Math.max(nowMs, sentMs + (ms ?? 0))
    const clock = clockAt(nowMs)
    if (link.status !== 'down') link = afterRound(clock, pace, link, { ...ROUND, diskStallMs })
    if (ms === undefined) continue
    const heartbeat = { startedMs: startedMs(round), sentMs, echoMs: sentMs - ms, heldMs: 0, slackMs: 0 }
    link = afterHeartbeat(clock, link, { heartbeat, steadyMs: nowMs, isReconnecting })
  }
  return [link, nowMs]
}

const silentIn = (isSilent: (round: number) => boolean): Peer => ({
  transitMs: (round) => (isSilent(round) ? undefined : 1),
})
const isInOutage = (round: number): boolean => round > 10 && round < 20
const ONE_OUTAGE = silentIn(isInOutage)

/** The status at the end, and the longest stall. */
const LINKS: readonly (readonly [string, Peer, Link['status'], stallMs: number])[] = [
  ['is perfect', { transitMs: () => 1 }, 'up', 0],
  ['has always been long', { transitMs: () => 700 }, 'up', 0],
  ['has become 900 ms longer', { transitMs: (round) => (round < 10 ? 1 : 451) }, 'up', 0],
  ['delays a quarter of the heartbeats', { transitMs: (round) => (round % 4 === 3 ? 190 : 1) }, 'up', 0],
  ['delivers one heartbeat in five', silentIn((round) => round % 5 !== 0), 'up', 0],
  ['has been silent for five rounds', silentIn((round) => round >= 55), 'up', 0],
  ['has been silent for six rounds', silentIn((round) => round >= 54), 'down', 0],
  ['had an outage of 1.8 s', ONE_OUTAGE, 'up', 1800],
  ['had that outage, and is silent for 18 rounds', silentIn((at) => isInOutage(at) || at >= 42), 'up', 1800],
  [
    'had that outage, and is silent for 19 rounds',
    silentIn((at) => isInOutage(at) || at >= 41),
    'down',
    1800,
  ],
  ['had that outage, and one of 3 s', silentIn((at) => isInOutage(at) || (at >= 30 && at < 45)), 'up', 3000],
  ['had that outage while ranks changed', { ...ONE_OUTAGE, isReconnecting: true }, 'up', 0],
  [
    'had that outage while its peer restarted',
    { ...ONE_OUTAGE, startedMs: (at) => Number(at > 15) },
    'up',
    0,
  ],
  [
    "is silent for 15 rounds, after a stall of 1.5 s of its peer's disk",
    { ...silentIn((round) => round >= 45), diskStallMs: 1500 },
    'up',
    0,
  ],
]

describe('a link', () => {
  for (const [what, peer, status, stallMs] of LINKS)
    it(`that ${what} is ${status}, and its longest stall is ${stallMs} ms`, () => {
      const [link, nowMs] = runLink(peer)
      assert.deepEqual([link.status, recentStalls(clockAt(nowMs), link.stalls).longestMs], [status, stallMs])
    })

  it('gets no longer timeout from a single long round trip', () => {
    const [link] = runLink({ transitMs: (round) => (round === 59 ? 450 : 1) })
    assert.equal(thresholdMs(paceWith(), link), 1000)
  })
})
