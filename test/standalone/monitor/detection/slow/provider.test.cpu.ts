/** Tests how much a store sync slows the quorum that provides it. */
import assert from 'node:assert/strict'
import { encodeMessage } from '#ceph/message/message.ts'
import { type MMonSync, SYNC_OP } from '#ceph/message/mon-sync.ts'
import { StoreView } from '#ceph/store/view.ts'
import { step } from '#monitor/step.ts'
import { monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { faultyDisk } from '#tools/harness/store/faulty-disk.ts'
import { memoryKv } from '#tools/harness/store/memory-kv.ts'
import { newQuorum, settled, writes } from './load.ts'

const request = (op: number, cookie: bigint): MMonSync => ({
  _tag: 'MMonSync',
  op,
  cookie,
  lastCommitted: 1n,
  lastKey: ['', ''],
  chunk: Buffer.alloc(0),
})

describe('the provider of a store sync', () => {
  it('reads the values of a chunk as ranges, because each single read from the disk would repeat its step', () => {
    const quorum = settled(newQuorum(3))
    writes(quorum, 0, { forMs: 1000, pauseMs: 0 })
    const vault = quorum.client(0, monPeer(7))
    vault.send(request(SYNC_OP.GET_COOKIE_RECENT, 0n))
    quorum.wait(10)
    const mon = quorum.mon(0)
    let singleReads = 0
    const disk = faultyDisk(
      memoryKv(mon.state.store).disk,
      ({ of }) => void (singleReads += of === 'value' ? 1 : 0),
    )
    const message = request(SYNC_OP.GET_CHUNK, vault.all('MMonSync')[0]?.cookie ?? 0n)
    const raw = encodeMessage(message, { tid: 0n })
    const event = {
      _tag: 'MessageReceived',
      connection: vault.connection,
      message,
      raw,
      ...quorum.stampOf(mon),
    } as const
    const [, effects] = step({ ...mon.state, store: StoreView.over(disk) }, event)
    const [chunk] = effects.flatMap((one) =>
      one._tag === 'Send' && one.message._tag === 'MMonSync' ? [one.message] : [],
    )
    assert.equal(chunk?.lastCommitted, mon.state.paxos.stored.lastCommitted)
    assert.ok(
      chunk.lastCommitted > 100n && singleReads < 10,
      `${singleReads} reads for ${chunk.lastCommitted} values`,
    )
  })

  it('keeps issuing cookies to a peer that has abandoned many syncs, and keeps the sync of another peer', () => {
    const quorum = settled(newQuorum(3))
    const [other, restarting] = [quorum.client(0, monPeer(7)), quorum.client(0, monPeer(8))]
    other.send(request(SYNC_OP.GET_COOKIE_FULL, 0n))
    for (let i = 0; i < 40; i++) restarting.send(request(SYNC_OP.GET_COOKIE_FULL, 0n))
    quorum.wait(100)
    assert.equal(restarting.all('MMonSync').filter(({ op }) => op === SYNC_OP.COOKIE).length, 40)
    assert.ok(quorum.mon(0).state.sync.providers.has(other.all('MMonSync')[0]?.cookie ?? 0n))
  })

  it('slows no writes for a vault, which never joins', () => {
    const quorum = settled(newQuorum(3))
    quorum.client(0, monPeer(7)).send(request(SYNC_OP.GET_COOKIE_FULL, 0n))
    assert.ok(Math.max(...writes(quorum, 0, { forMs: 500, pauseMs: 0 })) < 30)
    assert.equal(quorum.mon(0).state.sync.providers.size, 1)
  })
})
