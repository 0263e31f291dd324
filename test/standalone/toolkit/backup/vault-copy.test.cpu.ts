/** A vault's first copy, from a store that is damaged or changes meanwhile. */
import assert from 'node:assert/strict'
import { erase, transactionOf } from '#ceph/store/transaction.ts'
import { assertComplete, copy, started } from './first-copy.ts'

describe("a vault's first copy", () => {
  it('has all that a whole sync gives, without most full osdmaps', async () => {
    const quorum = started()
    const { replica, fulls } = await copy(quorum, () => undefined)
    assertComplete(quorum, replica)
    assert.ok(fulls < 30, `${fulls} full osdmaps`)
  })

  it('has the newest osdmap although a restore has left that without an incremental', async () => {
    const quorum = started()
    const { store, services } = quorum.mon(0).state
    const { epoch } = services.osdmap.map
    const lost = Array.from({ length: 15 }, (_, back) => erase('osdmap', `${epoch - back}`))
    quorum.crash(0)
    quorum.start(0, store.apply(transactionOf(lost)))
    quorum.until(() => quorum.isQuorum(0))
    const { replica } = await copy(quorum, () => undefined)
    assert.ok(replica.store.has('osdmap', `full_${epoch}`))
  })

  it('is complete if the osdmaps are trimmed and extended at any time during it', async () => {
    const { requests } = await copy(started(), () => undefined)
    for (const trimAt of [1, ...Array.from({ length: 8 }, (_, index) => requests - 1 - 3 * index)]) {
      const quorum = started()
      const { replica } = await copy(quorum, (request) => {
        if (request !== trimAt) return
        quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_osd_force_trim_to', value: '55' })
        quorum.ask(0, { prefix: 'config rm', who: 'mon', name: 'mon_debug_block_osdmap_trim' })
        quorum.until(() => quorum.mon(0).state.services.osdmap.firstCommitted === 55n)
        quorum.ask(0, { prefix: 'osd set', key: 'noout' })
      })
      assert.equal(replica.store.u64('osdmap', 'first_committed'), 55n)
      assertComplete(quorum, replica)
    }
  }).timeout(60_000)
})
