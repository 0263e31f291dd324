/** A monitor that is behind or new joins while a client writes as fast as the quorum allows. */
import assert from 'node:assert/strict'
import { electionsDuring, isWhole, newQuorum, settled, writes } from './load.ts'

const CASES = [
  { what: '80 ms away', roundTripMs: 80, syncMs: 0, bytes: 10, withinMs: 3000 },
  { what: '900 ms away', roundTripMs: 900, syncMs: 0, bytes: 10, withinMs: 12_000 },
  { what: '80 ms away, with values of 60 kB', roundTripMs: 80, syncMs: 0, bytes: 60_000, withinMs: 15_000 },
  { what: 'with fsyncs of 300 ms', roundTripMs: 0, syncMs: 300, bytes: 10, withinMs: 7000 },
  { what: 'with fsyncs of 700 ms', roundTripMs: 0, syncMs: 700, bytes: 10, withinMs: 9000 },
]

describe('while a client writes without a pause', () => {
  for (const { what, roundTripMs, syncMs, bytes, withinMs } of CASES)
    for (const kind of ['that is behind', 'that is behind and will lead', 'that is new'])
      it(`a monitor ${kind} joins, ${what}`, () => {
        const isNew = kind === 'that is new'
        const joiner = isNew ? 3 : kind === 'that is behind' ? 2 : 0
        const quorum = newQuorum(isNew ? 4 : 3, { founders: 3 })
        for (const index of [0, 1, 2]) quorum.start(index)
        quorum.wait(20_000)
        quorum.crash(joiner)
        writes(quorum, 1, { forMs: isNew ? 7000 : 2000, pauseMs: 0, bytes })
        quorum.delayMs = (from, to) => (from === joiner || to === joiner ? roundTripMs / 2 : 0)
        quorum.start(joiner)
        quorum.mon(joiner).disk.syncMs = syncMs
        let hasJoined = false
        quorum.onStep = () => void (hasJoined ||= isWhole(quorum))
        writes(quorum, 1, { forMs: withinMs, pauseMs: 0, bytes, until: () => hasJoined })
        assert.ok(hasJoined, quorum.describe())
        assert.equal(quorum.log.filter((line) => line.includes('store sync (')).length, 1, 'one copy')
        assert.doesNotMatch(quorum.log.join('\n'), /is silent/)
        assert.equal(
          electionsDuring(quorum, () => writes(quorum, 1, { forMs: 5000 })),
          0,
        )
      })

  it('the quorum is as fast as before soon after a monitor has died during its copy', () => {
    const quorum = settled(newQuorum(3))
    quorum.crash(2)
    writes(quorum, 1, { forMs: 1000, pauseMs: 0 })
    quorum.start(2)
    quorum.until(() => quorum.mons.some(({ state }) => state.sync.providers.size > 0))
    quorum.crash(2)
    assert.ok(Math.max(...writes(quorum, 1, { forMs: 6000 })) < 1100)
    assert.ok(Math.max(...writes(quorum, 1, { forMs: 200, pauseMs: 0 })) < 30)
  })
})
