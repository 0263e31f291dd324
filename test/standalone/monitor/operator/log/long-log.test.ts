import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const LINES = 6000

it('log last reads thousands of stored lines in chunks, and shows each once', () => {
  const options = { monclave_release: 'reef' }
  const quorum = new SimulatedQuorum({ size: 1, seed: 1, missChance: Number.MIN_VALUE, options })
  quorum.startAll()
  quorum.wait(10_000)
  const texts = Array.from({ length: LINES }, (_, i) => `line ${i}`)
  const entries = texts.map((msg, i) => ({
    name: { type: ENTITY_TYPE.client, id: 'admin' },
    rank: { type: ENTITY_TYPE.client, num: 0n },
    addrs: [],
    stamp: utimeOfMs(quorum.now + i / 1000),
    seq: BigInt(i),
    prio: CLOG.info,
    msg,
    channel: 'cephadm',
  }))
  quorum.client(0).send({ _tag: 'MLog', version: 0n, fsid: quorum.mon(0).state.config.fsid, entries })
  quorum.wait(10_000)
  const reads = [0]
  quorum.mon(0).disk.evicted = (key) => {
    if (key.includes('cephadm/')) reads.push((reads.pop() ?? 0) + 1)
    return false
  }
  quorum.onStep = () => reads.push(0)
  const shown = (num: number, channel: string): readonly string[] =>
    quorum.ask(0, { prefix: 'log last', num, channel }).data.match(/line \d+/g) ?? []
  for (const num of [1, 256, 257, LINES - 1]) assert.deepEqual(shown(num, 'cephadm'), texts.slice(-num))
  assert.deepEqual(shown(10_000, '*'), texts)
  const most = Math.max(...reads)
  assert.ok(most > 0 && most < LINES / 3, `${most} lines in one step`)
})
