import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { decodeWhole, Reader } from '#ceph/codec/reader.ts'
import { encodeEntityAddr, encodeEntityAddrvec, entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { decodePackedAddrs, decodePackedAddrsArray, packAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { toBytes } from '#ceph/codec/writer.ts'

const V2 = entityAddr('msgr2', '10.0.0.1', 6800, 7)
const VECTORS = [[V2, entityAddr('legacy', '::1', 6801)], [], [V2]]
const bytes = toBytes((w) => w.array(VECTORS, encodeEntityAddrvec))

describe('an array of packed addresses', () => {
  it('is read as one block', () => {
    const r = new Reader(Buffer.concat([bytes, Buffer.from('more')]))
    const [whole, single] = [mock.method(r, 'raw'), mock.method(r, 'latin1')]
    assert.deepEqual(decodePackedAddrsArray(r), VECTORS.map(packAddrs))
    assert.deepEqual([whole.mock.callCount(), single.mock.callCount(), r.remaining], [1, 0, 4])
  })

  it('has the same elements or error as when they are read one by one, in an old form and with any byte wrong or missing', () => {
    const inputs = [Buffer.alloc(4), toBytes((w) => w.array([V2, V2], encodeEntityAddr))]
    for (const [at, byte] of bytes.entries())
      inputs.push(bytes.subarray(0, at), Buffer.from(bytes).fill(byte ^ 1, at, at + 1))
    for (const input of inputs)
      assert.deepEqual(
        decodeWhole(decodePackedAddrsArray, input),
        decodeWhole((r) => r.array(decodePackedAddrs), input),
      )
  })
})
