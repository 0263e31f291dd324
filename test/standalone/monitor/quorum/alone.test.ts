/** Tests a cluster with a single monitor. */
import assert from 'node:assert/strict'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a monitor that is alone in its first monmap', () => {
  const knowingEachOther = (): SimulatedQuorum => {
    const quorum = new SimulatedQuorum({ size: 2, seed: 1, hosts: [0, 1] })
    quorum.start(0, firstStore(['a']))
    return quorum
  }

  it('creates a cluster when no other monitor in mon_host replies', () => {
    const quorum = knowingEachOther()
    quorum.until(() => quorum.isQuorum(0), 5000)
  })

  it('joins the cluster of another monitor in mon_host, and never leads one of its own', () => {
    const quorum = knowingEachOther()
    quorum.until(() => quorum.isQuorum(0), 5000)
    quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' })
    quorum.onStep = ({ name, state }) => {
      assert.ok(name !== 'b' || state.phase !== 'leader' || state.quorum.ranks.length > 1)
    }
    quorum.start(1, firstStore(['b'], {}, 1))
    quorum.until(() => quorum.isQuorum(0, 1), 20_000)
    assert.equal(quorum.ask(1, { prefix: 'config-key get', key: 'k' }).data, 'v')
  })
})

describe('a single monitor', () => {
  it('replies to a write only when its commit is on disk, so that ceph-mon also finds the value', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    for (let i = 0; i < 20; i++) {
      const client = quorum.client(0)
      const tid = client.setKey('a', `${i}`)
      quorum.until(() => client.replies(tid).length > 0)
      const { lastCommitted } = quorum.mon(0).state.paxos.stored
      quorum.crash(0)
      const store = quorum.mon(0).disk.crash(quorum.random)
      assert.equal(store.u64('paxos', 'last_committed'), lastCommitted)
      assert.equal(store.get('mon_config_key', 'a')?.toString(), `${i}`)
      quorum.start(0, store)
      quorum.until(() => quorum.isQuorum(0))
    }
  })
})
