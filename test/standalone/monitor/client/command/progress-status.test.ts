import assert from 'node:assert/strict'
import { formatJson } from '#base/json.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a floating-point number', () => {
  it('is in `ceph status -f json` while a recovery is under way', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.ask(0, { prefix: 'status' })
    const mon = quorum.mon(0)
    const { services } = mon.state
    const event = { message: 'Rebalancing', progress: Math.fround(8 / 11), addToCephS: true }
    const mgrstat = { ...services.mgrstat, progressEvents: new Map([['id', event]]) }
    mon.state = { ...mon.state, services: { ...services, mgrstat } }
    const { code, data } = quorum.ask(0, { prefix: 'status', format: 'json' })
    assert.equal(code, 0)
    assert.match(data, /"progress_events":\{"id":\{"message":"Rebalancing","progress":0\.72727274894714355,/)
  })

  it('is also printed in an output that did not expect one', () => {
    assert.equal(formatJson({ ratio: 0.25 }), '{"ratio":0.25}')
  })
})
