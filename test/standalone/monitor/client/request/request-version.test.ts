import assert from 'node:assert/strict'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a request whose sender has seen a newer version than its monitor', () => {
  it('gets its reply only when the monitor has that version', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.ask(0, { prefix: 'osd set', key: 'noout' })
    const client = quorum.client(0)
    const version = quorum.mon(0).state.services.osdmap.lastCommitted + 1n
    client.send({ _tag: 'MMonGetOSDMap', version, fullFirst: 1, fullLast: 1, incFirst: 0, incLast: 0 })
    quorum.wait(1000)
    assert.equal(client.all('MOSDMap').length, 0)
    quorum.ask(0, { prefix: 'osd unset', key: 'noout' })
    quorum.wait(1000)
    assert.equal(client.all('MOSDMap').length, 1)
  })
})
