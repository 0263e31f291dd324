/** What postpones a failover, and what must not. */
import assert from 'node:assert/strict'
import { whyPreVoteIsOff } from '#monitor/detection/peer/support.ts'
import { QUEUED_REQUESTS_MAX } from '#service/message/grace.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { managerPeer, SimulatedManagers } from '#tools/harness/simulated/simulated-manager.ts'
import { commandMs, newQuorum, settled } from './slow/load.ts'

describe('a peon that hangs', () => {
  it('costs no lease, and reads go on until it is lost', () => {
    const quorum = settled(newQuorum(3))
    const read = (times: number): void => {
      for (let i = 0; i < times; i++) {
        for (const index of [0, 1]) quorum.ask(index, { prefix: 'config-key ls' }, 30)
        quorum.wait(100)
      }
    }
    read(10)
    quorum.stop(2)
    const startMs = quorum.now
    read(8)
    commandMs(quorum, 0, { prefix: 'config-key set', key: 'k', val: 'v' })
    assert.ok(quorum.now - startMs < 1350, `${quorum.now - startMs} ms`)
  })
})

describe('requests for a version that does not exist yet', () => {
  it("are no backlog: they postpone neither a monitor's failover nor a manager's", () => {
    const quorum = settled(newQuorum(3))
    const leader = quorum.mon(0)
    new SimulatedManagers(quorum).activate('x', 5n)
    const [reader, standby] = [quorum.client(0), quorum.client(0, managerPeer('y'))]
    for (let i = 0; i < QUEUED_REQUESTS_MAX + 100; i++)
      reader.send({ _tag: 'MStatfs', version: 1_000_000n, fsid: leader.state.config.fsid, pool: undefined })
    for (let seconds = 0; seconds < 40; seconds += 2) {
      standby.send(beaconOf('y', 6n))
      quorum.wait(2000)
    }
    assert.ok(leader.state.waiters.size > QUEUED_REQUESTS_MAX)
    assert.deepEqual([leader.state.peers.pace.cause, leader.state.services.mgr.map.activeName], ['none', 'y'])
  })
})

describe('a shortage of CPU time', () => {
  it('turns the pre-vote off for a minute, and no longer', () => {
    const quorum = settled(newQuorum(3))
    const reasons = (): ReadonlySet<unknown> =>
      new Set(quorum.mons.map(({ state }) => whyPreVoteIsOff(state)))
    for (let pause = 0; pause < 10; pause++) {
      quorum.client(1).getKey('k')
      quorum.wait(100)
      for (const { index } of quorum.mons) quorum.stop(index)
      quorum.wait(1500)
      for (const { index } of quorum.mons) quorum.resume(index)
    }
    quorum.wait(40_000)
    assert.deepEqual(reasons(), new Set(['the monitors are short of CPU time']))
    quorum.wait(30_000)
    assert.deepEqual(reasons(), new Set([undefined]))
  })
})
