/** AES-128-GCM for secure mode frames, without additional authenticated data. The caller provides the output buffer. */
import { createCipheriv, createDecipheriv, type DecipherGCM } from 'node:crypto'

export const GCM_CIPHER = 'aes-128-gcm'
export const TAG_BYTES = 16

/** One authenticated encryption (sealing) or decryption (opening). `end` must be called exactly once. */
export interface GcmRun {
  /** Processes `input` and writes the same number of bytes to the beginning of `output`, which may be the same buffer. */
  readonly update: (input: Buffer, output: Buffer) => void
  /**
   * Finishes the operation. Encryption writes the authentication tag to `tag`; decryption verifies `tag`, and returns false on a mismatch.
   */
  readonly end: (tag: Buffer) => boolean
}

export interface Gcm {
  readonly sealing: (key: Buffer, nonce: Buffer) => GcmRun
  readonly opening: (key: Buffer, nonce: Buffer) => GcmRun
}

/** Finishes a decryption and returns whether `tag` is valid. Node's `final` reports a wrong tag only by throwing. */
export const verifyTag = (decipher: DecipherGCM, tag: Buffer): boolean => {
  try {
    decipher.setAuthTag(tag)
    decipher.final()
    return true
  } catch {
    return false
  }
}

/** The portable implementation, with node:crypto. A monitor uses a faster one: io/os/openssl-gcm.ts. */
export const NODE_GCM: Gcm = {
  sealing: (key, nonce) => {
    const cipher = createCipheriv(GCM_CIPHER, key, nonce)
    return {
      update: (input, output) => void cipher.update(input).copy(output),
      end: (tag) => {
        cipher.final()
        cipher.getAuthTag().copy(tag)
        return true
      },
    }
  },
  opening: (key, nonce) => {
    const decipher = createDecipheriv(GCM_CIPHER, key, nonce)
    return {
      update: (input, output) => void decipher.update(input).copy(output),
      end: (tag) => verifyTag(decipher, tag),
    }
  },
}
