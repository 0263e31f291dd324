import assert from 'node:assert/strict'
import { STEP_ITEMS_MAX } from '#base/work.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const CLIENTS = 1000

describe('a thousand sessions that end at once', () => {
  const cases: Readonly<Record<string, (quorum: SimulatedQuorum) => void>> = {
    'session timeout': (quorum) => quorum.wait(70_000),
    'out of quorum for too long': (quorum) => {
      for (const index of [1, 2]) quorum.crash(index)
      quorum.wait(30_000)
    },
    'this monitor reaches no majority': (quorum) => {
      quorum.partition(0)
      quorum.wait(11_000)
    },
  }
  for (const [reason, play] of Object.entries(cases))
    it(`are closed in chunks, without waiting for the next tick: ${reason}`, () => {
      const quorum = new SimulatedQuorum({ size: 3, seed: 3, options: { mon_session_timeout: '60' } })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0, 1, 2))
      const clients = Array.from({ length: CLIENTS }, () => quorum.client(0))
      const timesMs: number[] = []
      let [closed, most] = [0, 0]
      quorum.onStep = () => (closed = 0)
      quorum.onEffect = (_, effect) => {
        if (effect._tag !== 'CloseConnection' || effect.reason !== reason) return
        most = Math.max(most, ++closed)
        timesMs.push(quorum.now)
      }
      play(quorum)
      assert.ok(clients.every((client) => client.closed === reason))
      assert.ok(most <= STEP_ITEMS_MAX, `${most} in one step`)
      assert.ok(Math.max(...timesMs) - Math.min(...timesMs) < 100)
    })
})
