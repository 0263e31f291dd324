import assert from 'node:assert/strict'
import { Decrypter, Encrypter, generateIdentity, identityToRecipient } from 'age-encryption'
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { gunzipSync, gzipSync } from 'node:zlib'
import { erase, eraseRange, type Op, put, transactionBytes, transactionOf } from '#ceph/store/transaction.ts'
import { decodeObject, encodeObject } from '#toolkit/backup/vault/object.ts'

const MIB = 2 ** 20
const MARK = { atMs: 5, version: 7n, keyring: 'k' }
const METADATA = { atMs: '5', version: '7', keyring: 'k', name: 'o', format: '1' }
const OPS = [
  put('auth', 'empty', Buffer.alloc(0)),
  put('auth', 'large', randomBytes(140_000)),
  erase('kv', 'é'),
  eraseRange('kv', 'a', 'b'),
  ...Array.from({ length: 300 }, (_, i) => put('config', String(i), randomBytes(i % 50))),
]

/** The content of an object before compression, encoded in one piece as earlier releases did. */
const plainOf = (ops: readonly Op[], metadata = METADATA): Buffer =>
  transactionBytes(
    transactionOf([
      ...Object.entries(metadata).map(([key, value]) => put('vault', key, Buffer.from(value))),
      ...ops,
    ]),
  )

const chunksOf = (bytes: Uint8Array, size: number): Uint8Array[] =>
  Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size))

describe('an object of a vault', () => {
  const [encrypter, decrypter] = [new Encrypter(), new Decrypter()]
  const seal = (plain: Buffer): Promise<Uint8Array> => encrypter.encrypt(gzipSync(plain))
  const decode = async (chunks: Iterable<Uint8Array>) => {
    const ops: Op[] = []
    const mark = await decodeObject(decrypter, 'o', Readable.from(chunks), (batch) => ops.push(...batch))
    return { mark, ops }
  }

  before(async () => {
    const identity = await generateIdentity()
    decrypter.addIdentity(identity)
    encrypter.addRecipient(await identityToRecipient(identity))
  })

  it('has the bytes that earlier releases wrote, without compactions', async () => {
    const compaction: Op = { type: 'compact', prefix: 'mdsmap', key: '1', endKey: '2' }
    const stored = await buffer(encodeObject(encrypter, 'o', [compaction, ...OPS], MARK))
    assert.deepEqual(gunzipSync(await decrypter.decrypt(stored)), plainOf(OPS))
  })

  it('is read in chunks of any size', async () => {
    const stored = await seal(plainOf(OPS))
    for (const size of [333, MIB])
      assert.deepEqual(await decode(chunksOf(stored, size)), { mark: MARK, ops: OPS })
  })

  it('is encoded and decoded with a few MiB between the two ends', async () => {
    const value = randomBytes(MIB / 4)
    let [encoded, decoded, ahead] = [0, 0, 0]
    const ops = Array.from({ length: 24 }, (_, i): Op => ({
      type: 'put',
      prefix: 'auth',
      key: String(i),
      // The sizes of all values are summed before the first chunk, so only the latest access shows the encoder's position.
      get value() {
        encoded = i + 1
        return value
      },
    }))
    await decodeObject(decrypter, 'o', encodeObject(encrypter, 'o', ops, MARK), (batch) => {
      ahead = Math.max(ahead, encoded - decoded)
      decoded += batch.length
    })
    assert.equal(decoded, ops.length)
    assert.ok(ahead * value.length <= 3 * MIB, `${ahead} values`)
  })

  it('is refused when it is truncated or changed, or has another name or format', async () => {
    const plain = plainOf(OPS)
    const stored = Buffer.from(await seal(plain))
    const changed = Buffer.from(stored)
    changed.writeUInt8(stored.readUInt8(100_000) ^ 1, 100_000)
    for (const bytes of [changed, stored.subarray(0, -1), stored.subarray(0, 50), Buffer.alloc(0)])
      await assert.rejects(decode([bytes]), /o is damaged, or not for this key/)
    const others = [plain.subarray(0, -1), plain.subarray(0, -30), Buffer.concat([plain, Buffer.alloc(1)])]
    for (const other of [...others, Buffer.alloc(0), plainOf([], { ...METADATA, format: '2' })])
      await assert.rejects(decode([await seal(other)]), /o has a format that this version/)
    await assert.rejects(decode([await seal(plainOf([], { ...METADATA, name: 'p' }))]), /o was written as p/)
  })

  it('is not called damaged when its download fails', async () => {
    const stored = await seal(plainOf(OPS))
    for (const bytes of [10, 100_000]) {
      const failing = function* (): Generator<Uint8Array> {
        yield stored.subarray(0, bytes)
        throw new Error('no link')
      }
      await assert.rejects(decode(failing()), { message: 'no link' })
    }
  })

  it('closes its source when the key does not match', async () => {
    const source = Readable.from(chunksOf(await seal(plainOf(OPS)), 1000))
    const closed = new Promise((resolve) => source.once('close', resolve))
    const stranger = new Decrypter()
    stranger.addIdentity(await generateIdentity())
    await assert.rejects(
      decodeObject(stranger, 'o', source, () => undefined),
      /not for this key/,
    )
    await closed
    assert.equal(source.readableEnded, false)
  })
})
