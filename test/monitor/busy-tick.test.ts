import assert from 'node:assert/strict'
import { SimulatedQuorum } from './simulated-quorum.ts'

describe('a leader that always has a proposal under way', () => {
  it('still does the periodic work of its services', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 3, writeMsMax: [60, 60, 60] })
    for (const { index } of quorum.mons) quorum.start(index)
    quorum.ask(0, { prefix: 'osd blocklist', blocklistop: 'add', addr: '10.0.0.9:0/1', expire: 2.5 })
    const blocked = (): number => quorum.mon(0).state.services.osdmap.map.blocklist.size
    assert.equal(blocked(), 1)

    const client = quorum.client(0)
    for (let ms = 0; ms < 10_000; ms += 5) {
      client.setKey('x', `${ms}`)
      quorum.wait(5)
    }
    assert.equal(blocked(), 0)
  })
})
