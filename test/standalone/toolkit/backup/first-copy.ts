/** A vault's first copy from a simulated monitor, which skips what the vault drops. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { decodeMessage } from '#ceph/message/message.ts'
import { put } from '#ceph/store/transaction.ts'
import { buildOsdmapHistory, osdmapSourceOf } from '#toolkit/backup/history.ts'
import { Replica } from '#toolkit/backup/vault/replica.ts'
import { copyStore } from '#toolkit/backup/vault/source.ts'
import type { PeerLink } from '#toolkit/client/peer-link.ts'
import { monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const OPTIONS = { mon_sync_max_payload_keys: '7', mon_min_osdmap_epochs: '20', paxos_service_trim_min: '1' }

/** A monitor with 120 osdmap epochs, whose keys have one to three digits. */
export const started = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1, options: OPTIONS })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0))
  quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_debug_block_osdmap_trim', value: 'true' })
  for (let round = 0; round < 60; round++)
    for (const prefix of ['osd set', 'osd unset']) quorum.ask(0, { prefix, key: 'noout' })
  return quorum
}

/** Copies the store, and runs `meanwhile` before each request. Returns the number of full osdmaps that were sent. */
export const copy = async (quorum: SimulatedQuorum, meanwhile: (request: number) => void) => {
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

export const assertComplete = (quorum: SimulatedQuorum, replica: Replica): void => {
  const whole = new Replica()
  whole.applyOps([...quorum.mon(0).state.store.after(undefined)].map((entry) => put(...entry)))
  assert.deepEqual(replica.ops(), whole.ops())
  const { isWhole, newest } = buildOsdmapHistory([osdmapSourceOf(replica.store, 'the vault')])
  assert.deepEqual([isWhole, newest.epoch], [true, quorum.mon(0).state.services.osdmap.map.epoch])
}
