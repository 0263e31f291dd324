import assert from 'node:assert/strict'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { erase, transactionOf } from '#ceph/store/transaction.ts'
import { updateFromPaxos } from '#service/osdmap/refresh.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a monitor whose osdmap is behind its store', () => {
  for (const [behind, source, unread] of [
    [2, 'the incrementals', 'full_'],
    [3, 'the newest full map', ''],
  ] as const)
    it(`by ${behind} epochs needs only ${source}`, () => {
      const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
      quorum.startAll()
      quorum.ask(0, { prefix: 'osd set', key: 'noout' })
      const old = quorum.mon(0).state.services.osdmap
      for (let i = 0; i < behind; i++) quorum.ask(0, { prefix: 'osd create' })
      const { store, services } = quorum.mon(0).state
      const { map } = services.osdmap
      assert.equal(map.epoch, old.map.epoch + behind)
      const without = store.apply(transactionOf([erase('osdmap', `${unread}${map.epoch}`)]))
      assert.deepEqual(osdMapBytes(updateFromPaxos({ store: without }, old).map), osdMapBytes(map))
    })
})
