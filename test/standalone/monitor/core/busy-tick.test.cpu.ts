import assert from 'node:assert/strict'
import { combinedKey } from '#ceph/store/key.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const busyQuorum = (missChance: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 3, writeMsMax: [60, 60, 60], missChance })
  quorum.startAll()
  quorum.ask(0, { prefix: 'osd blocklist', blocklistop: 'add', addr: '10.0.0.9:0/1', expire: 2.5 })
  return quorum
}

const writeFor = (quorum: SimulatedQuorum, totalMs: number): void => {
  const client = quorum.client(1)
  for (let ms = 0; ms < totalMs; ms += 5) {
    client.setKey('x', `${ms}`)
    quorum.wait(5)
  }
}

const blocked = (quorum: SimulatedQuorum): number => quorum.mon(0).state.services.osdmap.map.blocklist.size

describe('a leader that always has a proposal in progress', () => {
  it('still does the periodic work of its services', () => {
    const quorum = busyQuorum(0)
    assert.equal(blocked(quorum), 1)
    writeFor(quorum, 10_000)
    assert.equal(blocked(quorum), 0)
  })

  // Otherwise each of thousands of events would begin that work, and be put off with it.
  it('delays only one event while that work waits for the disk, and handles all other events meanwhile', () => {
    const quorum = busyQuorum(Number.MIN_VALUE)
    const leader = quorum.mon(0)
    const { epoch } = leader.state.quorum
    const missed: string[] = []
    quorum.onMiss = (_mon, unstamped) => missed.push(unstamped._tag)
    // The health checks read this range. It never stays in memory, so the event reads from the disk in the end.
    leader.disk.evicted = (key) => key.startsWith(combinedKey('mon_config_key', 'monclave/vault'))
    writeFor(quorum, 15_000)
    assert.deepEqual(new Set(missed), new Set(['Resume']))
    assert.equal(blocked(quorum), 0)
    assert.equal(leader.state.quorum.epoch, epoch)
  })
})
