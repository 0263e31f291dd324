/** Tests a wall clock that is wrong, or is stepped while a monitor runs. */
import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const HOUR_MS = 3_600_000

const started = (prepare: (quorum: SimulatedQuorum) => void = () => undefined): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 3 })
  prepare(quorum)
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(20_000)
  return quorum
}

const healthOf = (quorum: SimulatedQuorum): string => quorum.ask(0, { prefix: 'health' }).data

describe('the wall clock', () => {
  it('is compared in the first quorum of a new cluster', () => {
    const quorum = started((one) => (one.mon(2).machine.aheadMs = -HOUR_MS))
    assert.match(healthOf(quorum), /clock skew detected on mon\.c/)
  })

  for (const aheadMs of [HOUR_MS, -HOUR_MS])
    describe(`stepped by ${aheadMs} ms on the leader`, () => {
      it('is reported before the next regular comparison', () => {
        const quorum = started()
        assert.doesNotMatch(healthOf(quorum), /clock skew/)
        quorum.mon(0).machine.aheadMs = aheadMs
        quorum.wait(20_000)
        assert.match(healthOf(quorum), /clock skew/)
      })

      it('does not move the timeout of a session', () => {
        const quorum = started()
        const client = quorum.client(0)
        client.getKey('k')
        quorum.wait(1000)
        quorum.mon(0).machine.aheadMs = aheadMs
        quorum.wait(290_000)
        assert.ok(quorum.mon(0).state.sessions.has(client.connection))
        quorum.wait(20_000)
        assert.ok(!quorum.mon(0).state.sessions.has(client.connection))
      })

      it('does not change the age of the quorum', () => {
        const quorum = started()
        quorum.mon(0).machine.aheadMs = aheadMs
        assert.match(quorum.ask(0, { prefix: 'quorum_status' }).data, /"quorum_age": ?2[01],/)
      })
    })
})
