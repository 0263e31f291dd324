import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import * as fc from 'fast-check'
import * as E from 'fp-ts/lib/Either.js'
import { crc32c } from '#ceph/codec/crc32c.ts'
import { ByteQueue } from '#io/net/byte-queue.ts'
import { FRAME_BYTES_MAX } from '#io/net/limit.ts'
import { crcDeframer, crcFramer } from '#io/net/msgr2/crc-framing.ts'
import { decodeFrame, encodeFrame, TAG, type Frame } from '#io/net/msgr2/frame.ts'
import type { FrameError } from '#io/net/msgr2/frame-error.ts'
import { NODE_GCM } from '#io/net/msgr2/gcm.ts'
import { advanceNonce, secureDeframer, secureFramer } from '#io/net/msgr2/secure.ts'
import type { Deframer, Framer, Revision } from '#io/net/msgr2/wire-frame.ts'
import { BULK_BYTES_MIN, type Outgoing } from '#io/net/outgoing.ts'
import { cut, frames } from './arbitrary.ts'
import { fastestGcm, joined } from './outgoing.ts'

const KEY = { key: Buffer.alloc(16, 3), nonce: Buffer.from('0102030405060708090a0b0c', 'hex') }

const GCMS = [
  ['from OpenSSL to node:crypto', fastestGcm, () => NODE_GCM],
  ['from node:crypto to OpenSSL', () => NODE_GCM, fastestGcm],
] as const

const framings: readonly (readonly [string, () => Framer, () => Deframer])[] = ([1, 0] as Revision[]).flatMap(
  (revision) =>
    [
      [`crc, revision ${revision}`, () => crcFramer(revision), () => crcDeframer(revision)],
      ...GCMS.map(
        ([name, sealer, opener]) =>
          [
            `secure, revision ${revision}, ${name}`,
            () => secureFramer(KEY, revision, sealer()),
            () => secureDeframer(KEY, revision, opener()),
          ] as const,
      ),
    ] as const,
)

const framed = (framer: Framer, all: readonly Frame[]): Buffer => {
  const out: Outgoing[] = []
  for (const frame of all) assert(E.isRight(framer(encodeFrame(frame), out)))
  return joined(out)
}

const readAll = (
  deframe: Deframer,
  chunks: readonly Buffer[],
  frameBytesMax = FRAME_BYTES_MAX,
  skippedBytesMax = 0,
): readonly [readonly Frame[], FrameError | undefined, number] => {
  const queue = new ByteQueue()
  const read: Frame[] = []
  for (const chunk of chunks) {
    queue.push(chunk)
    for (;;) {
      const wire = deframe(queue, frameBytesMax, skippedBytesMax)
      if (E.isLeft(wire)) return [read, wire.left, queue.length]
      if (wire.right === undefined) break
      const frame = decodeFrame(wire.right)
      if (E.isLeft(frame)) return [read, frame.left, queue.length]
      read.push(frame.right)
    }
  }
  return [read, undefined, queue.length]
}

const ACK: Frame = { _tag: 'ACK', seq: 5n }
const MESSAGE: Frame = {
  _tag: 'MESSAGE',
  message: {
    seq: 1n,
    tid: 2n,
    type: 3,
    priority: 127,
    version: 1,
    compat: 1,
    front: Buffer.alloc(0),
    middle: Buffer.alloc(0),
    data: Buffer.from('data'),
  },
  ackSeq: 0n,
  flags: 3,
}

const withPreamble = (bytes: Buffer, change: (preamble: Buffer) => void): Buffer => {
  const changed = Buffer.from(bytes)
  change(changed)
  changed.writeUInt32LE(crc32c(0, changed.subarray(0, 28)), 28)
  return changed
}

describe('framing', () => {
  it('calls OpenSSL directly in this Node.js', () => {
    assert.notEqual(fastestGcm(), NODE_GCM)
  })

  for (const [name, framer, deframer] of framings) {
    it(`returns every frame from any split of the bytes: ${name}`, async () => {
      await fc.assert(
        fc.property(
          fc.array(frames, { maxLength: 6 }),
          fc.array(fc.nat(5000), { maxLength: 12 }),
          (sent, places) => {
            const chunks = cut(framed(framer(), sent), places)
            assert.deepEqual(readAll(deframer(), chunks), [sent, undefined, 0])
          },
        ),
        { numRuns: 300 },
      )
    })

    it(`returns large frames, whose tag may begin a chunk or straddle two: ${name}`, () => {
      const sent = [-200, -48, -32, -16, 0, 1, 16, 300_000].map((more): Frame => ({
        ...MESSAGE,
        message: { ...MESSAGE.message, front: randomBytes(BULK_BYTES_MIN + more) },
      }))
      const chunks = cut(framed(framer(), [...sent, ACK]), [1000, 70_000, 140_001])
      assert.deepEqual(readAll(deframer(), chunks), [[...sent, ACK], undefined, 0])
    })

    it(`notices any changed byte: ${name}`, () => {
      const bytes = framed(framer(), [MESSAGE, ACK])
      for (let at = 0; at < bytes.length; at++) {
        const changed = Buffer.from(bytes)
        changed.writeUInt8(changed.readUInt8(at) ^ 0x10, at)
        const [read, error] = readAll(deframer(), [changed])
        // Ceph does not protect the late status of crc frames: its high bits are not read.
        if (error === undefined) assert.deepEqual(read, [MESSAGE, ACK], `byte ${at}`)
      }
    })

    it(`waits for the rest of a truncated frame: ${name}`, () => {
      const bytes = framed(framer(), [MESSAGE])
      for (let length = 0; length < bytes.length; length++)
        assert.deepEqual(readAll(deframer(), [bytes.subarray(0, length)]).slice(0, 2), [[], undefined])
    })

    it(`refuses a frame above the limit by its preamble alone: ${name}`, () => {
      const big: Frame = { ...MESSAGE, message: { ...MESSAGE.message, data: Buffer.alloc(10_000) } }
      const bytes = framed(framer(), [big])
      const [, error] = readAll(deframer(), [bytes.subarray(0, 96)], 9_999)
      assert.deepEqual(error, { _tag: 'FrameTooLarge', frameBytes: 10_041, frameBytesMax: 9_999 })
    })
  }

  for (const [name, framer, deframer] of framings.filter(([name]) => name.includes('revision 0'))) {
    const big: Frame = { ...MESSAGE, message: { ...MESSAGE.message, data: Buffer.alloc(10_000) } }
    const inChunks = (bytes: Buffer): readonly Buffer[] =>
      Array.from({ length: Math.ceil(bytes.length / 7) }, (_, i) => bytes.subarray(7 * i, 7 * i + 7))

    it(`keeps only the header of a message between the two limits, and continues to read: ${name}`, () => {
      const bytes = framed(framer(), [big, ACK])
      const header = { ...big, message: { ...big.message, data: Buffer.alloc(0) }, skippedBytes: 10_041 }
      for (const chunks of [[bytes], inChunks(bytes)])
        assert.deepEqual(readAll(deframer(), chunks, 10_040, 10_041), [[header, ACK], undefined, 0])
      assert.deepEqual(readAll(deframer(), [bytes.subarray(0, 9000)], 10_040, 10_041), [[], undefined, 0])
      assert.deepEqual(readAll(deframer(), [bytes], 10_041, 10_041)[0], [big, ACK])
      assert.equal(readAll(deframer(), [bytes], 10_039, 10_040)[1]?._tag, 'FrameTooLarge')
    })

    it(`checks the header of a message that it skips: ${name}`, () => {
      const bytes = framed(framer(), [big])
      bytes.writeUInt8(bytes.readUInt8(40) ^ 1, 40)
      const [read, error] = readAll(deframer(), [bytes], 10_040, 10_041)
      assert.deepEqual([read, error?._tag], [[], name.startsWith('crc') ? 'BadSegmentCrc' : 'BadAuthTag'])
    })
  }

  it('writes the crc seed for an empty segment before a non-empty one', () => {
    const bytes = framed(crcFramer(1), [MESSAGE])
    assert.equal(bytes.readUInt8(1), 4)
    const epilogue = bytes.subarray(-13)
    assert.equal(epilogue.readUInt8(0), 0x0e)
    assert.equal(epilogue.readUInt32LE(1), 0xffffffff)
    assert.equal(epilogue.readUInt32LE(5), 0xffffffff)
    assert.equal(epilogue.readUInt32LE(9), crc32c(0xffffffff, Buffer.from('data')))
  })

  it('skips a frame that its sender aborted', () => {
    const bytes = framed(crcFramer(1), [MESSAGE])
    bytes.writeUInt8(0x01, bytes.length - 13)
    assert.deepEqual(readAll(crcDeframer(1), [bytes, framed(crcFramer(1), [ACK])]), [[ACK], undefined, 0])
    bytes.writeUInt8(0x05, bytes.length - 13)
    assert.deepEqual(readAll(crcDeframer(1), [bytes])[1], { _tag: 'BadLateStatus', status: 5 })
  })

  it('refuses segment counts outside 1 to 4, an empty last segment, and an unknown tag', () => {
    const bytes = framed(crcFramer(1), [ACK])
    const error = (change: (preamble: Buffer) => void): FrameError | undefined =>
      readAll(crcDeframer(1), [withPreamble(bytes, change)])[1]
    assert.deepEqual(
      error((b) => b.writeUInt8(0, 1)),
      { _tag: 'BadSegmentCount', count: 0 },
    )
    assert.deepEqual(
      error((b) => b.writeUInt8(5, 1)),
      { _tag: 'BadSegmentCount', count: 5 },
    )
    assert.deepEqual(
      error((b) => b.writeUInt8(2, 1)),
      { _tag: 'EmptyLastSegment' },
    )
    assert.deepEqual(
      error((b) => b.writeUInt8(99, 0)),
      { _tag: 'UnknownTag', tag: 99 },
    )
    assert.deepEqual(error((b) => b.writeUInt8(TAG.HELLO, 0))?._tag, 'BadPayload')
  })

  it('increments the last eight bytes of a nonce, with wraparound', () => {
    const first = { key: KEY.key, nonce: Buffer.alloc(12, 0xff) }
    const second = { key: KEY.key, nonce: Buffer.concat([Buffer.alloc(4, 0xff), Buffer.alloc(8)]) }
    const sealed = framed(secureFramer(first, 1, NODE_GCM), [ACK, ACK])
    assert.deepEqual(readAll(secureDeframer(second, 1, NODE_GCM), [sealed.subarray(96)]), [
      [ACK],
      undefined,
      0,
    ])
  })

  it('increments the first four bytes of a nonce in revision 0', () => {
    const next = { key: KEY.key, nonce: Buffer.from('0202030405060708090a0b0c', 'hex') }
    const sealed = framed(secureFramer(KEY, 0, NODE_GCM), [ACK, ACK])
    const half = sealed.length / 2
    assert.deepEqual(readAll(secureDeframer(next, 0, NODE_GCM), [sealed.subarray(half)]), [
      [ACK],
      undefined,
      0,
    ])
  })

  it('never encrypts two frames with the same nonce', () => {
    const sealed = framed(secureFramer(KEY, 1, NODE_GCM), [ACK, ACK])
    assert(!sealed.subarray(0, 96).equals(sealed.subarray(96)))
  })

  it('detects when the nonce would wrap around to its first value', () => {
    for (const revision of [0, 1] as const) {
      const first = Buffer.from('000000000000000000000000', 'hex')
      const last = Buffer.from(
        revision === 1 ? '00000000ffffffffffffffff' : 'ffffffff0000000000000000',
        'hex',
      )
      assert.equal(advanceNonce(Buffer.from(first), first, revision), true)
      assert.equal(advanceNonce(last, first, revision), false)
    }
  })
})
