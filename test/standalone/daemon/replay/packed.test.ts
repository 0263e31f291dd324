import assert from 'node:assert/strict'
import { fifoItems } from '#base/fifo.ts'
import { StoreView } from '#ceph/store/view.ts'
import { packReplies, packLog, unpackReplies, unpackLog } from '#daemon/replay/packed.ts'
import { replyOps, ageReplyCache, loadReplies, withStoredReplies } from '#monitor/commit/reply-cache.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const packedWithPauses = <A>(packing: Generator<Buffer, A>): readonly [A, pauses: number] => {
  let [next, pauses] = [packing.next(), 0]
  for (; next.done !== true; next = packing.next()) pauses++
  return [next.value, pauses]
}

describe('the large parts of a snapshot', () => {
  it('remembered replies are packed in chunks, and are the same afterwards', () => {
    let memory = loadReplies(StoreView.empty)
    for (let version = 7n; version < 2007n; version++) {
      const replies = [1n, 2n, 3n].map((n) => ({
        id: (n << 100n) + version,
        code: -Number(n),
        text: `café ${version}`,
        data: Buffer.alloc(Number(n), 'x'),
      }))
      memory = withStoredReplies(
        memory,
        replyOps(memory, version, replies, version === 8n ? { repliesMax: 3 } : {}),
      )
    }
    memory = ageReplyCache(memory, 5000)
    const [packed, pauses] = packedWithPauses(packReplies(memory))
    assert.equal(pauses, 5)
    const { byId, versions, evicted, ...sizes } = unpackReplies(packed)
    assert.deepEqual([evicted.size, ...evicted], [1, ...memory.evicted])
    assert.deepEqual([...byId], [...memory.byId])
    assert.deepEqual([...versions], [...memory.versions])
    assert.deepEqual(sizes, {
      bytes: memory.bytes,
      storedFrom: memory.storedFrom,
      ticks: memory.ticks,
      expired: memory.expired,
    })
  })

  it('the lines that wait for the cluster log are packed in the same way', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    const client = quorum.client(0)
    for (let i = 0; i < 1000; i++) client.command({ prefix: 'config-key exists', key: `café ${i}` })
    quorum.wait(100)
    const { logQueue } = quorum.mon(0).state
    const [packed, pauses] = packedWithPauses(packLog(logQueue))
    assert.ok(logQueue.length >= 1000 && pauses > 2, `${logQueue.length} lines, ${pauses} pauses`)
    assert.deepEqual(fifoItems(unpackLog(packed)), fifoItems(logQueue))
  })
})
