/** A vault's first copy, from a provider that skips what the vault drops. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { decodeMessage } from '#ceph/message/message.ts'
import { erase, put, transactionOf } from '#ceph/store/transaction.ts'
import { buildOsdmapHistory, osdmapSourceOf } from '#toolkit/backup/history.ts'
import { Replica } from '#toolkit/backup/vault/replica.ts'
import { copyStore } from '#toolkit/backup/vault/source.ts'
import type { PeerLink } from '#toolkit/client/peer-link.ts'
import { monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const OPTIONS = { mon_sync_max_payload_keys: '7', mon_min_osdmap_epochs: '20', paxos_service_trim_min: '1' }

/** A monitor with 120 osdmap epochs, whose keys have one to three digits. */
const started = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1, options: OPTIONS })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0))
  quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_debug_block_osdmap_trim', value: 'true' })
  for (let round = 0; round < 60; round++)
    for (const prefix of ['osd set', 'osd unset']) quorum.ask(0, { prefix, key: 'noout' })
  return quorum
}

/** Copies the store, and runs `meanwhile` before each request. Returns the number of full osdmaps that were sent. */
const copy = async (quorum: SimulatedQuorum, meanwhile: (request: number) => void) => {
  const vault = quorum.client(0, monPeer(7))
  let [requests, fulls] = [0, 0]
  const link: Pick<PeerLink, 'ask'> = {
    ask: (raw, _ms, pick) => {
      meanwhile(requests++)
      vault.send(E.getOrElseW(() => assert.fail('undecodable'))(decodeMessage(raw)))
      quorum.until(() => vault.all('MMonSync').length === requests)
      return Promise.resolve(E.right(pick(vault.all('MMonSync').at(-1)!)!))
    },
  }
  const { replica } = await copyStore(link, (ops) => {
    fulls += ops.filter(({ prefix, key }) => prefix === 'osdmap' && key.startsWith('full_')).length
  })
  return { replica, requests, fulls }
}

const assertComplete = (quorum: SimulatedQuorum, replica: Replica): void => {
  const whole = new Replica()
  whole.applyOps([...quorum.mon(0).state.store.after(undefined)].map((entry) => put(...entry)))
  assert.deepEqual(replica.ops(), whole.ops())
  const { isWhole, newest } = buildOsdmapHistory([osdmapSourceOf(replica.store, 'the vault')])
  assert.deepEqual([isWhole, newest.epoch], [true, quorum.mon(0).state.services.osdmap.map.epoch])
}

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
