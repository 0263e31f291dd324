import assert from 'node:assert/strict'
import { fifoItems } from '#base/fifo.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe("a monitor's own lines for the cluster log", () => {
  it('record who has changed something, even during a flood of reads', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1, options: { mon_client_log_interval: '60' } })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    const client = quorum.client(0)
    for (let i = 0; i < 10_500; i++) client.command({ prefix: 'fsid' })
    quorum.wait(100)
    assert.equal(quorum.mon(0).state.logQueue.length, 10_000)
    quorum.ask(0, { prefix: 'osd set', key: 'noout' })
    const audit = fifoItems(quorum.mon(0).state.logQueue).filter(({ msg }) => msg.includes('"osd set"'))
    assert.deepEqual(
      audit.map(({ msg }) => msg.split(': ').at(-1)),
      ['dispatch', 'finished'],
    )
  })
})
