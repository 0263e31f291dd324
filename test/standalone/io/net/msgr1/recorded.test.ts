import assert from 'node:assert/strict'
import { printAddr } from '#ceph/codec/type/entity-addr.ts'
import { ByteQueue } from '#io/net/byte-queue.ts'
import { serverBanner } from '#io/net/msgr1/accept.ts'
import { writeUnit } from '#io/net/msgr1/unit.ts'
import { loopback, open, recorded, serverOf, unitsOf, type RecordedName } from './recorded.ts'

/** Bytes of the banner, and of the reply SEQ with its in_seq. */
const BANNER_BYTES = 281
const REPLY_BYTES = 34

const STREAMS: readonly {
  readonly name: RecordedName
  readonly port: number
  readonly peerPort: number
  readonly globalSeq: bigint
  readonly addr: string
  readonly units: readonly [c2s: number, s2c: number]
}[] = [
  {
    name: 'kernel-client',
    port: 33_501,
    peerPort: 39_508,
    globalSeq: 37n,
    // The client does not know its own address.
    addr: 'v1:127.0.0.1:0/305419896',
    units: [14, 10],
  },
  {
    name: 'kernel-client-old',
    port: 33_501,
    peerPort: 39_522,
    globalSeq: 38n,
    addr: 'v1:127.0.0.1:0/305419896',
    units: [14, 10],
  },
  {
    name: 'osd-boot',
    port: 33_400,
    peerPort: 59_878,
    globalSeq: 9n,
    addr: 'v1:127.0.0.1:33801/31576',
    units: [18, 20],
  },
]

describe('recorded streams of the legacy protocol', () => {
  for (const { name, port, peerPort, globalSeq, addr, units } of STREAMS) {
    const server = serverOf({ addr: loopback(port), peerAddr: loopback(peerPort), globalSeq })

    it(`${name}: gets the same replies as from the real monitor, and is read to the last byte`, () => {
      const { state, answers: replies, rest } = open(recorded(name, 'c2s'), server)
      assert(state.phase === 'OPEN')
      assert.equal(printAddr(state.peer.addr), addr)
      const said = Buffer.concat([serverBanner(server), ...replies])
      assert.deepEqual(said, recorded(name, 's2c').subarray(0, BANNER_BYTES + REPLY_BYTES))
      assert.equal(unitsOf(rest).length, units[0])
    })

    it(`${name}: is read to the last byte when it arrives one byte at a time`, () => {
      const { state, rest } = open(recorded(name, 'c2s'), server, 1)
      assert.equal(state.phase, 'OPEN')
      assert.equal(unitsOf(rest).length, units[0])
    })

    it(`${name}: the real monitor’s side is decoded, and encoded to the same bytes`, () => {
      const bytes = recorded(name, 's2c').subarray(BANNER_BYTES + REPLY_BYTES)
      const queue = new ByteQueue()
      queue.push(bytes)
      const read = unitsOf(queue)
      assert.equal(read.length, units[1])
      const out: Buffer[] = []
      for (const unit of read) writeUnit(unit, { type: 1, num: 0n }, out)
      assert.deepEqual(Buffer.concat(out), bytes)
    })
  }
})
