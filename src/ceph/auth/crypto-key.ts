/**
 * CryptoKey: the secret of an entity, of a service, or of a session.
 *
 * Grammar: CryptoKey = u16 type, utime created, u16 length, secret. The text form is this encoding in base64.
 * Source:  ceph src/auth/Crypto.h, Crypto.cc CryptoKey.
 */
import { decodeFrom, type Reader } from '../codec/reader.ts'
import { CRYPTO_TYPE } from '../codec/type/crypto-type.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from '../codec/type/utime.ts'
import { toBytes, type Writer } from '../codec/writer.ts'
import { entropyBytes, recordedResult } from './entropy.ts'

/** The key length of AES-128. */
export const AES_KEY_BYTES = 16
const AES256K_KEY_BYTES = 32

export interface CryptoKey {
  /** One of CRYPTO_TYPE. */
  readonly type: number
  readonly created: Utime
  readonly secret: Buffer
}

/** Ceph's default-constructed key: no type, no secret. */
export const NO_KEY: CryptoKey = { type: CRYPTO_TYPE.none, created: UTIME_ZERO, secret: Buffer.alloc(0) }

export const encodeCryptoKey = (w: Writer, key: CryptoKey): void => {
  w.u16(key.type)
  encodeUtime(w, key.created)
  w.u16(key.secret.length)
  w.raw(key.secret)
}

export const decodeCryptoKey = (r: Reader): CryptoKey => {
  const type = r.u16()
  const created = decodeUtime(r)
  const secret = r.raw(r.u16())
  if (!r.failed && secret.length > 0 && !isSecretOfType(type, secret))
    r.bad(`invalid secret of crypto type ${type}`)
  return { type, created, secret }
}

const isSecretOfType = (type: number, secret: Buffer): boolean =>
  type === CRYPTO_TYPE.none || secret.length >= secretBytes(type)

/** Minimum length of a secret of `type`; Infinity for a type that cannot encrypt. */
const secretBytes = (type: number): number => {
  if (type === CRYPTO_TYPE.aes256k) return AES256K_KEY_BYTES
  return type === CRYPTO_TYPE.aes ? AES_KEY_BYTES : Infinity
}

/**
 * Returns whether `key` can encrypt.
 *
 * Differs (refuses): a cephx key of type "none", which does not encrypt, cannot be used to authenticate.
 */
export const isUsableKey = ({ type, secret }: CryptoKey): boolean => secret.length >= secretBytes(type)

/** Generates a new key. `label` must be unique within the event, as in `entropyBytes`. */
export const generateKey = (
  entropy: Buffer,
  label: string,
  created: Utime,
  type: number = CRYPTO_TYPE.aes,
): CryptoKey =>
  recordedResult(entropy, label, () => ({
    type,
    created,
    secret: entropyBytes(entropy, label, secretBytes(type)),
  }))

/** Prints `key` in base64, the form used in keyrings and by `auth get-key`. */
export const printCryptoKey = (key: CryptoKey): string =>
  toBytes((w) => encodeCryptoKey(w, key)).toString('base64')

const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/

/** Inverse of `printCryptoKey`; undefined for invalid text. */
export const parseCryptoKey = (text: string): CryptoKey | undefined => {
  if (text.length % 4 !== 0 || !BASE64.test(text)) return undefined
  const decoded = decodeFrom(decodeCryptoKey, Buffer.from(text, 'base64'))
  return decoded._tag === 'Right' ? decoded.right : undefined
}

export const sameKey = (a: CryptoKey, b: CryptoKey): boolean => a.type === b.type && a.secret.equals(b.secret)
