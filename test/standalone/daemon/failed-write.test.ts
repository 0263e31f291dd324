/** A monitor whose write fails exits, and sends nothing that depends on that write. */
import assert from 'node:assert/strict'
import { Cluster } from '#tools/sim/system/cluster.ts'

for (const [role, index] of Object.entries({ leader: 0, peon: 1 }))
  describe(`a ${role} whose disk is full`, () => {
    it('exits, and the value that needs it for a majority is neither committed nor acknowledged', async () => {
      const cluster = new Cluster({ size: 3, seed: 1 })
      const [leader, victim] = [cluster.mon(0), cluster.mon(index)]
      const members = [leader, cluster.mon(1)]
      for (const mon of members) mon.start()
      await cluster.until(() => cluster.isQuorum(members))
      await cluster.wait(5000)
      const set = (key: string) => cluster.ask(leader, { prefix: 'config-key set', key, val: 'x' }, 5000)
      assert.equal((await set('first')).result, 0)
      await cluster.wait(100)
      const versions = (): readonly bigint[] => members.map(({ state }) => state.paxos.stored.lastCommitted)
      const before = versions()

      victim.disk.isFull = true
      await assert.rejects(set('second'), /a reply of mon\.a|closes each connection/)
      assert.match(victim.exited ?? '', /No space left on device/)
      assert.deepEqual(versions(), before)
    })
  })
