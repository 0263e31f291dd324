/** A short cryptographic hash that identifies a sequence of bytes. */
import { hash } from 'node:crypto'

const HEX_DIGITS = 32

/** Returns the last 128 bits of the SHA-256 hash of `parts`, each preceded by its length. */
export const fingerprint = (parts: readonly (string | Buffer)[]): bigint => {
  // Text is hashed as one string, because each buffer and each call into the hash costs more than hashing a command.
  const buffers: Buffer[] = []
  let text = ''
  for (const part of parts) {
    text += `${Buffer.byteLength(part)}:`
    if (typeof part === 'string') text += part
    else if (part.length > 0) {
      buffers.push(Buffer.from(text), part)
      text = ''
    }
  }
  const input = buffers.length === 0 ? text : Buffer.concat([...buffers, Buffer.from(text)])
  return BigInt(`0x${hash('sha256', input).slice(-HEX_DIGITS)}`)
}
