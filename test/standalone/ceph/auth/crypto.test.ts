import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import * as fc from 'fast-check'
import {
  readBoxedBlob,
  readSealedBlob,
  sameProof,
  seal,
  unseal,
  USAGE,
  writeBoxedBlob,
  writeSealedBlob,
} from '#ceph/auth/crypto.ts'
import { type CryptoKey, generateKey, NO_KEY } from '#ceph/auth/crypto-key.ts'
import { entropyBytes, entropyU64 } from '#ceph/auth/entropy.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { aesKey } from './handshake.ts'

const KEY = aesKey(Buffer.from('000102030405060708090a0b0c0d0e0f', 'hex'))
const OTHER = aesKey(Buffer.from('100102030405060708090a0b0c0d0e0f', 'hex'))

describe('sealed bytes', () => {
  const bodies = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes))

  it('can be opened only with their own key', async () => {
    await fc.assert(
      fc.property(bodies, (body) => {
        const sealed = seal(KEY, USAGE.authorize, (w) => w.blob(body))
        assert.equal(sealed.length % 16, 0)
        assert.deepEqual(
          unseal(KEY, USAGE.authorize, sealed, (r) => r.blob()),
          E.right(body),
        )
        assert(E.isLeft(unseal(OTHER, USAGE.authorize, sealed, (r) => r.blob())))
      }),
    )
  })

  it('can be written as a blob, or as a blob inside a blob', () => {
    const sealed = seal(KEY, USAGE.authorize, (w) => w.u32(7))
    const blob = toBytes((w) => writeSealedBlob(w, KEY, USAGE.authorize, (body) => body.u32(7)))
    const boxed = toBytes((w) => writeBoxedBlob(w, KEY, USAGE.authorize, (body) => body.u32(7)))
    assert.deepEqual(
      blob,
      toBytes((w) => w.blob(sealed)),
    )
    assert.deepEqual(
      boxed,
      toBytes((w) => w.blob(blob)),
    )
    assert.deepEqual(
      readSealedBlob(new Reader(blob), KEY, USAGE.authorize, (r) => r.u32()),
      E.right(7),
    )
    assert.deepEqual(
      readBoxedBlob(new Reader(boxed), KEY, USAGE.authorize, (r) => r.u32()),
      E.right(7),
    )
    assert(E.isLeft(readSealedBlob(new Reader(boxed), KEY, USAGE.authorize, (r) => r.u32())))
  })

  it('are refused when empty, truncated, or shorter than the value to read', () => {
    const sealed = seal(KEY, USAGE.authorize, (w) => w.u32(7))
    for (const bytes of [Buffer.alloc(0), sealed.subarray(1), sealed.subarray(0, 16)])
      assert(E.isLeft(unseal(KEY, USAGE.authorize, bytes, (r) => r.u64())))
    assert(E.isLeft(unseal(KEY, USAGE.authorize, sealed, (r) => r.u64())))
    assert(E.isLeft(unseal(NO_KEY, USAGE.authorize, sealed, (r) => r.u32())))
  })

  it('need a key', () => {
    assert.throws(() => seal(NO_KEY, USAGE.authorize, (w) => w.u32(7)), /cannot encrypt/)
  })
})

describe('bytes sealed under a key of type aes256k', () => {
  const key = aesKey(Buffer.alloc(32, 5))

  it('can be opened only with their own key, for the same usage, and when unchanged', () => {
    const sealed = seal(key, USAGE.authorize, (w) => w.u32(7))
    const read = (
      by: CryptoKey,
      usage: Parameters<typeof unseal>[1],
      bytes: Buffer,
    ): E.Either<unknown, number> => unseal(by, usage, bytes, (r) => r.u32())
    assert.deepEqual(read(key, USAGE.authorize, sealed), E.right(7))
    const changed = Buffer.from(sealed)
    changed[20] = (sealed[20] ?? 0) ^ 1
    assert(E.isLeft(read(key, USAGE.authorizeReply, sealed)))
    assert(E.isLeft(read(aesKey(Buffer.alloc(32, 6)), USAGE.authorize, sealed)))
    assert(E.isLeft(read(key, USAGE.authorize, changed)))
    assert(E.isLeft(read(key, USAGE.authorize, sealed.subarray(0, 39))))
  })

  it('are the same for the same plaintext, and differ from the first block on for another', () => {
    const sealed = (n: number): Buffer => seal(key, USAGE.authorize, (w) => w.u32(n))
    assert.deepEqual(sealed(7), sealed(7))
    assert(!sealed(7).subarray(0, 16).equals(sealed(8).subarray(0, 16)))
  })
})

describe('proofs', () => {
  it('match only when all their bits are equal', () => {
    assert(sameProof(5n, 5n))
    assert(!sameProof(5n, 5n + (1n << 63n)))
  })
})

describe('entropy', () => {
  const seed = Buffer.alloc(32, 3)

  it('derives separate, reproducible bytes for each label', () => {
    assert.deepEqual(entropyBytes(seed, 'a', 40), entropyBytes(seed, 'a', 40))
    assert.notDeepEqual(entropyBytes(seed, 'a', 40), entropyBytes(seed, 'b', 40))
    assert.notDeepEqual(entropyBytes(seed, 'a', 40), entropyBytes(Buffer.alloc(32, 4), 'a', 40))
    assert.equal(entropyBytes(seed, 'a', 0).length, 0)
  })

  it('is expanded by HKDF-SHA256 as in RFC 5869', () => {
    const keyMaterial = Buffer.alloc(22, 0x0b)
    const expected = '8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d9d201395faa4b61a96c8'
    assert.equal(entropyBytes(keyMaterial, '', 42).toString('hex'), expected)
  })

  it('generates numbers and keys', () => {
    assert.notEqual(entropyU64(seed, 'a'), entropyU64(seed, 'b'))
    assert.equal(generateKey(seed, 'key', UTIME_ZERO).secret.length, 16)
    assert.equal(generateKey(seed, 'key', UTIME_ZERO, CRYPTO_TYPE.aes256k).secret.length, 32)
  })
})
