/**
 * Frames encrypted with AES-128-GCM (secure mode), and their keys. A "seal" below is one authenticated encryption; it produces the
 * ciphertext and a 16-byte authentication tag.
 *
 * Grammar, revision 1: sealed { preamble, 48 bytes of segment 0 }; if segment 0 is longer: sealed { its rest }; if
 *          there are more segments: sealed { segments 1 to n, u8 late status, 15 zero bytes }. Every segment is
 *          padded with zeros to a multiple of 16 bytes, a short segment 0 to 48 bytes.
 * Grammar, revision 0: sealed { preamble, all segments padded, u8 flags, 15 zero bytes }, one encryption per frame.
 * Every encryption uses the next nonce. There is no additional authenticated data.
 * Source:  ceph src/msg/async/crypto_onwire.cc, frames_v2.cc asm_secure_rev0, asm_secure_rev1.
 */
import { createDecipheriv, createHmac, timingSafeEqual, type DecipherGCM } from 'node:crypto'
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { copyOf } from '#base/unshared.ts'
import type { ByteQueue } from '../byte-queue.ts'
import { BULK_BYTES_MIN } from '../outgoing.ts'
import type { FrameError } from './frame-error.ts'
import { type Gcm, GCM_CIPHER, type GcmRun, verifyTag, TAG_BYTES } from './gcm.ts'
import { PREAMBLE_BYTES, readPreamble, trimSegments, writePreamble, type Preamble } from './preamble.ts'
import { SealedBulk } from './sealed-bulk.ts'
import { MessageSkipper } from './skipping.ts'
import {
  isAbortedRevision0,
  validateLateStatus,
  LATE_STATUS_COMPLETE,
  type Deframer,
  type Framer,
  type Revision,
  type WireFrame,
} from './wire-frame.ts'

const BLOCK_BYTES = 16
const KEY_BYTES = 16
const NONCE_BYTES = 12
const EPILOGUE_BYTES = 16
/** The part of segment 0 that revision 1 encrypts together with the preamble. */
const INLINE_BYTES = 48
const HEAD_BYTES = PREAMBLE_BYTES + INLINE_BYTES
export const SIGNATURE_BYTES = 32
export const CONNECTION_SECRET_BYTES = 64

const NO_BYTES = Buffer.alloc(0)
const COMPLETE_EPILOGUE = Buffer.from([LATE_STATUS_COMPLETE, ...Buffer.alloc(EPILOGUE_BYTES - 1)])
const COMPLETE_EPILOGUE_REVISION_0 = Buffer.alloc(EPILOGUE_BYTES)
const SUCCESS: E.Either<never, void> = E.right(undefined)
const BAD_TAG: E.Either<FrameError, never> = E.left({ _tag: 'BadAuthTag' })

/** Key and first nonce of one direction. */
export interface StreamKey {
  readonly key: Buffer
  readonly nonce: Buffer
}

/**
 * Derives the keys of both directions from the connection secret. The client side receives with the secret's first nonce, and sends
 * with the second.
 *
 * Pre: `secret` is 64 bytes; 40 are used.
 */
export const streamKeys = (
  secret: Buffer,
  side: 'connecting' | 'accepting',
): { readonly rx: StreamKey; readonly tx: StreamKey } => {
  invariant(secret.length >= KEY_BYTES + 2 * NONCE_BYTES, `connection secret has only ${secret.length} bytes`)
  const key = copyOf(secret.subarray(0, KEY_BYTES))
  const first = { key, nonce: secret.subarray(KEY_BYTES, KEY_BYTES + NONCE_BYTES) }
  const second = { key, nonce: secret.subarray(KEY_BYTES + NONCE_BYTES, KEY_BYTES + 2 * NONCE_BYTES) }
  return side === 'connecting' ? { rx: first, tx: second } : { rx: second, tx: first }
}

/** AUTH_SIGNATURE: HMAC-SHA256 of all bytes of one direction before it; zeros when there is no session key. */
export const transcriptSignature = (sessionKey: Buffer | undefined, bytes: readonly Buffer[]): Buffer => {
  if (sessionKey === undefined) return Buffer.alloc(SIGNATURE_BYTES)
  const hmac = createHmac('sha256', sessionKey)
  for (const chunk of bytes) hmac.update(chunk)
  return hmac.digest()
}

/** Compares two signatures in constant time. */
export const sameSignature = (a: Buffer, b: Buffer): boolean => a.length === b.length && timingSafeEqual(a, b)

/**
 * Increments `nonce`. Returns false if it has wrapped around to `first`, because a nonce must never be reused. The nonce is a fixed u32 and
 * a u64 counter, little-endian; revision 0 counts in the u32.
 */
export const advanceNonce = (nonce: Buffer, first: Buffer, revision: Revision): boolean => {
  const offset = revision === 1 ? 4 : 0
  const low = (nonce.readUInt32LE(offset) + 1) >>> 0
  nonce.writeUInt32LE(low, offset)
  if (low === 0 && revision === 1) nonce.writeUInt32LE((nonce.readUInt32LE(8) + 1) >>> 0, 8)
  return low !== first.readUInt32LE(offset) || !nonce.equals(first)
}

class NonceSequence {
  private readonly first: Buffer
  private readonly current: Buffer
  private readonly revision: Revision
  private used = false

  constructor(nonce: Buffer, revision: Revision) {
    this.first = copyOf(nonce)
    this.current = copyOf(nonce)
    this.revision = revision
  }

  /** The next nonce, valid until the next call; undefined when it would be the first one again. */
  next(): Buffer | undefined {
    if (this.used && !advanceNonce(this.current, this.first, this.revision)) return undefined
    this.used = true
    return this.current
  }
}

const roundUp = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES
const PADDINGS = Array.from({ length: BLOCK_BYTES }, (_, bytes) => Buffer.alloc(bytes))
const paddingOf = (bytes: number): Buffer => PADDINGS[roundUp(bytes) - bytes] ?? NO_BYTES
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

/** Writes frames of one direction. Errors: NonceExhausted. */
export const secureFramer = ({ key, nonce }: StreamKey, revision: Revision, gcm: Gcm): Framer => {
  const nonces = new NonceSequence(nonce, revision)
  const assemble = revision === 1 ? partsRevision1 : partsRevision0
  return ({ tag, segments }, out) => {
    const plaintexts = assemble(tag, trimSegments(segments))
    let frameBytes = 0
    for (const plain of plaintexts) frameBytes += totalLength(plain) + TAG_BYTES
    // A small frame is one buffer.
    const frameBuffer = frameBytes < BULK_BYTES_MIN ? Buffer.allocUnsafe(frameBytes) : undefined
    let offset = 0
    for (const plain of plaintexts) {
      const iv = nonces.next()
      if (iv === undefined) return E.left({ _tag: 'NonceExhausted' })
      if (frameBuffer !== undefined) offset = sealInto(frameBuffer, offset, plain, gcm.sealing(key, iv))
      else {
        const ivCopy = Buffer.from(iv)
        out.push(new SealedBulk(plain, () => gcm.sealing(key, ivCopy)))
      }
    }
    if (frameBuffer !== undefined) out.push(frameBuffer)
    return SUCCESS
  }
}

const totalLength = (parts: readonly Buffer[]): number => {
  let bytes = 0
  for (const { length } of parts) bytes += length
  return bytes
}

/**
 * Encrypts `plain` into `frame` and returns the end offset. The parts are joined first: a call of the cipher costs more than copying a few
 * bytes.
 */
const sealInto = (frame: Buffer, from: number, plain: readonly Buffer[], run: GcmRun): number => {
  let offset = from
  for (const part of plain) {
    frame.set(part, offset)
    offset += part.length
  }
  const bytes = frame.subarray(from, offset)
  run.update(bytes, bytes)
  run.end(frame.subarray(offset))
  return offset + TAG_BYTES
}

/** Splits a revision 1 frame into the plaintexts that are encrypted separately; each plaintext is a list of buffers. */
export const partsRevision1 = (tag: number, segments: readonly Buffer[]): readonly (readonly Buffer[])[] => {
  const first = segments[0] ?? NO_BYTES
  // Allocated from Node's buffer pool: a separate allocation for each frame would load the garbage collector.
  const head = Buffer.allocUnsafe(HEAD_BYTES).fill(0)
  writePreamble(head, tag, segments)
  first.copy(head, PREAMBLE_BYTES, 0, INLINE_BYTES)
  const parts: (readonly Buffer[])[] = [[head]]
  if (first.length > INLINE_BYTES) parts.push([first.subarray(INLINE_BYTES), paddingOf(first.length)])
  if (segments.length > 1) parts.push([...padSegments(segments.slice(1)), COMPLETE_EPILOGUE])
  return parts
}

const partsRevision0 = (tag: number, segments: readonly Buffer[]): readonly (readonly Buffer[])[] => {
  const head = Buffer.alloc(PREAMBLE_BYTES)
  writePreamble(head, tag, segments)
  return [[head, ...padSegments(segments), COMPLETE_EPILOGUE_REVISION_0]]
}

const padSegments = (segments: readonly Buffer[]): readonly Buffer[] => {
  const parts: Buffer[] = []
  for (const segment of segments) if (segment.length > 0) parts.push(segment, paddingOf(segment.length))
  return parts
}

/** Reads frames of one direction. Errors: BadAuthTag, NonceExhausted, those of the preamble, BadLateStatus. */
export const secureDeframer = (streamKey: StreamKey, revision: Revision, gcm: Gcm): Deframer =>
  revision === 1 ? deframerRevision1(streamKey, gcm) : deframerRevision0(streamKey)

// The decrypted content of a frame's first 96 bytes.
interface Head {
  readonly preamble: Preamble
  readonly inline: Buffer
}

type Decoded<A> = E.Either<FrameError, A>

const deframerRevision1 = ({ key, nonce }: StreamKey, gcm: Gcm): Deframer => {
  const nonces = new NonceSequence(nonce, 1)
  let head: Head | undefined

  // Decrypts the next `count` bytes, which include the tag, and appends the plaintext to `before`, which was decrypted earlier.
  const decrypt = (bytes: ByteQueue, count: number, before: Buffer = NO_BYTES): Decoded<Buffer> => {
    const iv = nonces.next()
    if (iv === undefined) return E.left({ _tag: 'NonceExhausted' })
    const length = before.length + count - TAG_BYTES
    // A body gets its own allocation: views of it may be kept for long, and each would retain a whole slab of Node's pool.
    const plain = head === undefined ? Buffer.allocUnsafe(length) : Buffer.allocUnsafeSlow(length)
    plain.set(before)
    const run = gcm.opening(key, iv)
    let offset = before.length
    for (const part of bytes.takeParts(count - TAG_BYTES)) {
      run.update(part, offset === 0 ? plain : plain.subarray(offset))
      offset += part.length
    }
    return run.end(bytes.take(TAG_BYTES)) ? E.right(plain) : BAD_TAG
  }

  const readHead = (bytes: ByteQueue, frameBytesMax: number, skippedBytesMax = 0): Decoded<Head> => {
    const plain = decrypt(bytes, HEAD_BYTES + TAG_BYTES)
    if (E.isLeft(plain)) return plain
    const preamble = readPreamble(plain.right.subarray(0, PREAMBLE_BYTES), frameBytesMax, skippedBytesMax)
    if (E.isLeft(preamble)) return preamble
    return E.right({ preamble: preamble.right, inline: plain.right.subarray(PREAMBLE_BYTES) })
  }

  const readBody = (bytes: ByteQueue, { preamble, inline }: Head): Decoded<WireFrame | undefined> => {
    const { tag, segmentBytes } = preamble
    const firstBytes = segmentBytes[0] ?? 0
    let first = inline
    if (firstBytes > INLINE_BYTES) {
      const firstSegment = decrypt(bytes, roundUp(firstBytes) - INLINE_BYTES + TAG_BYTES, inline)
      if (E.isLeft(firstSegment)) return firstSegment
      first = firstSegment.right
    }
    first = first.subarray(0, firstBytes)
    if (segmentBytes.length === 1) return E.right({ tag, segments: [first] })
    const otherLengths = segmentBytes.slice(1)
    const plain = decrypt(bytes, sum(otherLengths.map(roundUp)) + EPILOGUE_BYTES + TAG_BYTES)
    if (E.isLeft(plain)) return plain
    const status = plain.right.readUInt8(plain.right.length - EPILOGUE_BYTES)
    const lateStatus = validateLateStatus(status)
    if (lateStatus === 'bad') return E.left({ _tag: 'BadLateStatus', status })
    if (lateStatus === 'aborted') return E.right(undefined)
    return E.right({ tag, segments: [first, ...splitPaddedSegments(plain.right, otherLengths)] })
  }

  return (bytes, frameBytesMax, skippedBytesMax) => {
    for (;;) {
      if (head === undefined) {
        if (bytes.length < HEAD_BYTES + TAG_BYTES) return E.right(undefined)
        const read = readHead(bytes, frameBytesMax, skippedBytesMax)
        if (E.isLeft(read)) return read
        const { skippedBytes } = read.right.preamble
        if (skippedBytes !== undefined) return skippedFrame(read.right, skippedBytes, nonces)
        head = read.right
      }
      if (bytes.length < restBytesRevision1(head.preamble)) return E.right(undefined)
      const body = readBody(bytes, head)
      head = undefined
      if (E.isLeft(body) || body.right !== undefined) return body
    }
  }
}

/** Skips an oversized message. Its header is in the already decrypted head; the nonce for the other segments is skipped too. */
const skippedFrame = (
  { preamble, inline }: Head,
  frameBytes: number,
  nonces: NonceSequence,
): E.Either<FrameError, WireFrame> => {
  if (nonces.next() === undefined) return E.left({ _tag: 'NonceExhausted' })
  const segments = [inline.subarray(0, preamble.segmentBytes[0])]
  return E.right({
    tag: preamble.tag,
    segments,
    skipped: { frameBytes, restBytes: restBytesRevision1(preamble) },
  })
}

const restBytesRevision1 = ({ segmentBytes }: Preamble): number => {
  const firstBytes = segmentBytes[0] ?? 0
  const first = firstBytes > INLINE_BYTES ? roundUp(firstBytes) - INLINE_BYTES + TAG_BYTES : 0
  const others =
    segmentBytes.length > 1 ? sum(segmentBytes.slice(1).map(roundUp)) + EPILOGUE_BYTES + TAG_BYTES : 0
  return first + others
}

// Reads revision 0 frames. The frame's length is encrypted, so the preamble must be decrypted before the tag can be checked. Until then
// only the length, which has a limit, is used to wait for the whole frame.
const deframerRevision0 = ({ key, nonce }: StreamKey): Deframer => {
  const nonces = new NonceSequence(nonce, 0)
  let currentFrame: { readonly preamble: Preamble; readonly decipher: DecipherGCM } | undefined
  let skipper: MessageSkipper | undefined
  return (bytes, frameBytesMax, skippedBytesMax) => {
    for (;;) {
      if (currentFrame === undefined) {
        if (bytes.length < PREAMBLE_BYTES) return E.right(undefined)
        const iv = nonces.next()
        if (iv === undefined) return E.left({ _tag: 'NonceExhausted' })
        const decipher = createDecipheriv(GCM_CIPHER, key, iv)
        const preamble = readPreamble(
          decipher.update(bytes.take(PREAMBLE_BYTES)),
          frameBytesMax,
          skippedBytesMax,
        )
        if (E.isLeft(preamble)) return preamble
        currentFrame = { preamble: preamble.right, decipher }
      }
      const { decipher } = currentFrame
      const { tag, segmentBytes, skippedBytes } = currentFrame.preamble
      const paddedBytes = sum(segmentBytes.map(roundUp))
      if (skippedBytes !== undefined) skipper ??= new MessageSkipper(skippedBytes, paddedBytes)
      if (skipper?.isDone(bytes, (part) => decipher.update(part)) === false) return E.right(undefined)
      const bodyBytes = (skipper === undefined ? paddedBytes : 0) + EPILOGUE_BYTES
      if (bytes.length < bodyBytes + TAG_BYTES) return E.right(undefined)
      const plain = decipher.update(bytes.take(bodyBytes))
      if (!verifyTag(decipher, bytes.take(TAG_BYTES))) return BAD_TAG
      const skipped = skipper?.frame
      currentFrame = skipper = undefined
      if (isAbortedRevision0(plain.readUInt8(bodyBytes - EPILOGUE_BYTES))) continue
      return E.right(skipped ?? { tag, segments: splitPaddedSegments(plain, segmentBytes) })
    }
  }
}

const splitPaddedSegments = (plain: Buffer, segmentBytes: readonly number[]): readonly Buffer[] => {
  let offset = 0
  return segmentBytes.map((length) => {
    const segment = plain.subarray(offset, offset + length)
    offset += roundUp(length)
    return segment
  })
}
