/**
 * The cipher of keys of type aes256k: AES256-CTS-HMAC-SHA384-192 of RFC 8009. Each purpose has a usage number
 * and two keys derived from the secret: one encrypts, the other authenticates the ciphertext.
 *
 * Grammar: ciphertext = AES-256-CBC with ciphertext stealing (CS3) of { confounder, plaintext },
 *                       24 bytes of HMAC-SHA384 over 16 zero bytes and the encrypted bytes
 * Source:  RFC 8009; ceph src/auth/Crypto.cc (20).
 */
import { createCipheriv, createDecipheriv, createHmac, timingSafeEqual } from 'node:crypto'

const BLOCK_BYTES = 16
const CONFOUNDER_BYTES = BLOCK_BYTES
const MAC_BYTES = 24
const ZERO_IV = Buffer.alloc(BLOCK_BYTES)

/** For each derived key: the last byte of its label, and the key's length. */
const ENCRYPTION_KEY_PARAMS = { purpose: 0xaa, bytes: 32 } as const
const INTEGRITY_KEY_PARAMS = { purpose: 0x55, bytes: MAC_BYTES } as const

const deriveKey = (
  secret: Buffer,
  usage: number,
  { purpose, bytes }: typeof ENCRYPTION_KEY_PARAMS | typeof INTEGRITY_KEY_PARAMS,
): Buffer => {
  // The input of the key derivation: counter 1, the label, a zero byte, and the key's length in bits.
  const input = Buffer.alloc(14)
  input.writeUInt32BE(1, 0)
  input.writeUInt32BE(usage, 4)
  input.writeUInt8(purpose, 8)
  input.writeUInt32BE(bytes * 8, 10)
  return createHmac('sha384', secret).update(input).digest().subarray(0, bytes)
}

const macOf = (secret: Buffer, usage: number, encrypted: Buffer): Buffer =>
  createHmac('sha384', deriveKey(secret, usage, INTEGRITY_KEY_PARAMS))
    .update(ZERO_IV)
    .update(encrypted)
    .digest()
    .subarray(0, MAC_BYTES)

/** Encrypts `plaintext`; the ciphertext is 40 bytes longer. `confounder` must be 16 unpredictable bytes. */
export const encryptAes256k = (
  secret: Buffer,
  usage: number,
  confounder: Buffer,
  plaintext: Buffer,
): Buffer => {
  const text = Buffer.concat([confounder, plaintext])
  const padded = Buffer.concat([text, Buffer.alloc(-text.length & (BLOCK_BYTES - 1))])
  const cipher = createCipheriv('aes-256-cbc', deriveKey(secret, usage, ENCRYPTION_KEY_PARAMS), ZERO_IV)
  cipher.setAutoPadding(false)
  const blocks = Buffer.concat([cipher.update(padded), cipher.final()])
  const encrypted = swapLastTwoBlocks(blocks).subarray(0, text.length)
  return Buffer.concat([encrypted, macOf(secret, usage, encrypted)])
}

const swapLastTwoBlocks = (blocks: Buffer): Buffer => {
  if (blocks.length === BLOCK_BYTES) return blocks
  const [before, last] = [blocks.length - 2 * BLOCK_BYTES, blocks.length - BLOCK_BYTES]
  return Buffer.concat([blocks.subarray(0, before), blocks.subarray(last), blocks.subarray(before, last)])
}

/** Inverse of `encryptAes256k`; undefined if the ciphertext was not encrypted with this secret and usage. */
export const decryptAes256k = (secret: Buffer, usage: number, ciphertext: Buffer): Buffer | undefined => {
  if (ciphertext.length < CONFOUNDER_BYTES + MAC_BYTES) return undefined
  const encrypted = ciphertext.subarray(0, -MAC_BYTES)
  if (!timingSafeEqual(macOf(secret, usage, encrypted), ciphertext.subarray(-MAC_BYTES))) return undefined
  const key = deriveKey(secret, usage, ENCRYPTION_KEY_PARAMS)
  const decipher = createDecipheriv('aes-256-cbc', key, ZERO_IV)
  decipher.setAutoPadding(false)
  const text = Buffer.concat([decipher.update(restoreFullBlocks(key, encrypted)), decipher.final()])
  return text.subarray(CONFOUNDER_BYTES, encrypted.length)
}

// Undoes the ciphertext stealing. The bytes missing from the truncated last block are recovered by decrypting the preceding block,
// whose plaintext was padded with zeros.
const restoreFullBlocks = (key: Buffer, encrypted: Buffer): Buffer => {
  const missing = -encrypted.length & (BLOCK_BYTES - 1)
  if (missing === 0) return swapLastTwoBlocks(encrypted)
  const lastBlockStart = encrypted.length + missing - BLOCK_BYTES
  const decipher = createDecipheriv('aes-256-ecb', key, null)
  decipher.setAutoPadding(false)
  const previousBlock = decipher.update(encrypted.subarray(lastBlockStart - BLOCK_BYTES, lastBlockStart))
  return swapLastTwoBlocks(Buffer.concat([encrypted, previousBlock.subarray(-missing)]))
}
