/**
 * The encryption of cephx, with one cipher for each key type. To "seal" is to wrap a struct in an envelope and encrypt it, as Ceph's
 * encode_encrypt does. The ciphertext appears on the wire in three forms:
 *
 *   sealed          ciphertext                       ticket blobs, the challenge to an authorizer
 *   sealed blob     u32 length, ciphertext           everything else
 *   boxed blob      u32 length, sealed blob          the connection secret in a client's AUTH_DONE
 *
 * The plaintext is always u8 1, u64 magic, struct. Type aes is AES-128-CBC with PKCS#7 padding and a fixed IV; only the
 * magic reveals a wrong key. For aes256k see aes256k.ts. With both types, equal plaintexts under one key give equal
 * ciphertexts: the IV of type aes is fixed, and `seal` draws no random bytes for aes256k.
 * Source: ceph src/auth/cephx/CephxProtocol.h encode_encrypt, src/auth/Crypto.cc.
 */
import { createCipheriv, createDecipheriv, createHmac, timingSafeEqual } from 'node:crypto'
import * as E from 'fp-ts/lib/Either.js'
import { invariant, expectDefined } from '#base/assert.ts'
import { Reader } from '../codec/reader.ts'
import { CRYPTO_TYPE } from '../codec/type/crypto-type.ts'
import { toBytes, type Writer } from '../codec/writer.ts'
import { decryptAes256k, encryptAes256k } from './aes256k.ts'
import { type CephxChallengeBlob, encodeChallengeBlob } from './cephx/protocol.ts'
import { AES_KEY_BYTES, type CryptoKey, isUsableKey } from './crypto-key.ts'

const AES_CIPHER = 'aes-128-cbc'
const AES_BLOCK_BYTES = 16
const CEPH_AES_IV = Buffer.from('cephsageyudagreg', 'latin1')
const CONFOUNDER_BYTES = 16
const AUTH_ENC_MAGIC = 0xff009cad8826aa55n
const ENVELOPE_VERSION = 1

/**
 * The purpose of a ciphertext. With a key of type aes256k, decryption fails unless the purpose matches; type aes ignores the purpose.
 * Source: ceph src/auth/cephx/CephxProtocol.h CEPHX_KEY_USAGE_* (20).
 */
export const USAGE = {
  connectionSecret: 0x03,
  /** A ticket's session key, for its principal. */
  serviceTicket: 0x04,
  /** A ticket, sealed a second time under the session key of the client's old ticket. */
  ticketBlob: 0x05,
  authorize: 0x10,
  authorizeChallenge: 0x11,
  authorizeReply: 0x12,
  rotatingSecrets: 0x20,
  /** A ticket, for its service. */
  serviceTicketInfo: 0x30,
} as const

type Usage = (typeof USAGE)[keyof typeof USAGE]

/** Why ciphertext could not be read: a wrong key and damaged bytes look the same. */
export interface UnsealError {
  readonly _tag: 'Unsealable'
  readonly what: string
}

const unsealError = (what: string): E.Either<UnsealError, never> => E.left({ _tag: 'Unsealable', what })

/** Wraps the output of `body` in an envelope and encrypts it. An unusable key fails an assertion. */
export const seal = (key: CryptoKey, usage: Usage, body: (w: Writer) => void): Buffer => {
  invariant(isUsableKey(key), `crypto key of type ${key.type} cannot encrypt`)
  const plaintext = encodeEnvelope(body)
  return key.type === CRYPTO_TYPE.aes256k
    ? encryptAes256k(key.secret, usage, deriveConfounder(key, usage, plaintext), plaintext)
    : encryptAes(key.secret, plaintext)
}

const encodeEnvelope = (body: (w: Writer) => void): Buffer =>
  toBytes((w) => {
    w.u8(ENVELOPE_VERSION)
    w.u64(AUTH_ENC_MAGIC)
    body(w)
  })

const encryptAes = (secret: Buffer, plaintext: Buffer): Buffer => {
  const cipher = createCipheriv(AES_CIPHER, secret.subarray(0, AES_KEY_BYTES), CEPH_AES_IV)
  return Buffer.concat([cipher.update(plaintext), cipher.final()])
}

// Derives the confounder from the secret and the plaintext, where Ceph uses random bytes. The result is still unpredictable without the
// secret, and differs for different plaintexts.
const deriveConfounder = ({ secret }: CryptoKey, usage: Usage, plaintext: Buffer): Buffer =>
  createHmac('sha256', secret)
    .update(Buffer.of(usage))
    .update(plaintext)
    .digest()
    .subarray(0, CONFOUNDER_BYTES)

/** Inverse of `seal`; bytes that `decode` leaves unread are ignored, as everywhere in cephx. */
export const unseal = <A>(
  key: CryptoKey,
  usage: Usage,
  ciphertext: Buffer,
  decode: (r: Reader) => A,
): E.Either<UnsealError, A> => {
  if (!isUsableKey(key)) return unsealError(`unusable crypto key of type ${key.type}`)
  const plaintext =
    key.type === CRYPTO_TYPE.aes256k
      ? decryptAes256k(key.secret, usage, ciphertext)
      : decryptAes(key.secret, ciphertext)
  if (plaintext === undefined) return unsealError(`invalid ciphertext of ${ciphertext.length} bytes`)
  const r = new Reader(plaintext)
  r.u8()
  if (r.u64() !== AUTH_ENC_MAGIC) return unsealError('bad magic')
  const value = decode(r)
  return r.failed ? unsealError('malformed plaintext') : E.right(value)
}

// Decrypts, and strips the padding without validating it: the sender of a ciphertext must not learn whether its padding was wrong.
const decryptAes = (secret: Buffer, ciphertext: Buffer): Buffer | undefined => {
  if (ciphertext.length === 0 || ciphertext.length % AES_BLOCK_BYTES !== 0) return undefined
  const decipher = createDecipheriv(AES_CIPHER, secret.subarray(0, AES_KEY_BYTES), CEPH_AES_IV)
  decipher.setAutoPadding(false)
  const plain = Buffer.concat([decipher.update(ciphertext), decipher.final()])
  const padding = Math.min(expectDefined(plain.at(-1), 'a last plaintext byte'), AES_BLOCK_BYTES)
  return plain.subarray(0, plain.length - padding)
}

/** Writes a sealed blob: u32 length, ciphertext. */
export const writeSealedBlob = (w: Writer, key: CryptoKey, usage: Usage, body: (w: Writer) => void): void =>
  w.blob(seal(key, usage, body))

/** Inverse of `writeSealedBlob`: reads the length and that many bytes. A truncated blob also marks `r` as failed. */
export const readSealedBlob = <A>(
  r: Reader,
  key: CryptoKey,
  usage: Usage,
  decode: (r: Reader) => A,
): E.Either<UnsealError, A> => unseal(key, usage, r.blob(), decode)

/** Writes a boxed blob: u32 length, u32 length, ciphertext. */
export const writeBoxedBlob = (w: Writer, key: CryptoKey, usage: Usage, body: (w: Writer) => void): void =>
  w.blob(toBytes((inner) => writeSealedBlob(inner, key, usage, body)))

/** Inverse of `writeBoxedBlob`. */
export const readBoxedBlob = <A>(
  r: Reader,
  key: CryptoKey,
  usage: Usage,
  decode: (r: Reader) => A,
): E.Either<UnsealError, A> => readSealedBlob(new Reader(r.blob()), key, usage, decode)

/**
 * Computes the proof that a client knows its key: both challenges encrypted or hashed with the key, xor-folded into one u64.
 *
 * Result: type aes: the challenges as a sealed blob, u32 length included; type aes256k: their HMAC-SHA256. The bytes are
 *         read as little-endian u64 words; an incomplete last word is left out.
 * Source: ceph src/auth/cephx/CephxProtocol.cc cephx_calc_client_server_challenge.
 */
export const calcClientServerChallenge = (
  key: CryptoKey,
  serverChallenge: bigint,
  clientChallenge: bigint,
): bigint => {
  const proof = proofBytes(key, { serverChallenge, clientChallenge })
  let folded = 0n
  for (let at = 0; at + 8 <= proof.length; at += 8) folded ^= proof.readBigUInt64LE(at)
  return folded
}

const proofBytes = ({ type, secret }: CryptoKey, challenges: CephxChallengeBlob): Buffer => {
  const body = (w: Writer): void => encodeChallengeBlob(w, challenges)
  return type === CRYPTO_TYPE.aes256k
    ? createHmac('sha256', secret).update(toBytes(body)).digest()
    : toBytes((w) => w.blob(encryptAes(secret, encodeEnvelope(body))))
}

/** Returns whether two proofs are equal, compared in constant time. */
export const sameProof = (a: bigint, b: bigint): boolean => {
  const [left, right] = [Buffer.alloc(8), Buffer.alloc(8)]
  left.writeBigUInt64LE(a)
  right.writeBigUInt64LE(b)
  return timingSafeEqual(left, right)
}
