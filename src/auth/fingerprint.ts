/** A short cryptographic hash that identifies a sequence of bytes. */
import { createHash } from 'node:crypto'

const BITS = 128

/** Returns the last 128 bits of the SHA-256 hash of `parts`, each preceded by its length. */
export const fingerprint = (parts: readonly (string | Buffer)[]): bigint => {
  const hash = createHash('sha256')
  for (const part of parts) hash.update(`${Buffer.byteLength(part)}:`).update(part)
  return BigInt.asUintN(BITS, BigInt(`0x${hash.digest('hex')}`))
}
