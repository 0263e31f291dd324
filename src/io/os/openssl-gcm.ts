/**
 * AES-128-GCM from the OpenSSL inside Node.js, called directly. `node:crypto` creates a cipher object for every encryption and a new
 * buffer for every result, which takes five times as long as the work itself, for a small frame and for a large map. Here
 * contexts are reused, and results are written to the caller's buffer.
 *
 * Source: OpenSSL EVP_EncryptInit(3), "GCM and OCB Modes". Node.js exports OpenSSL's functions for addons: its
 *         doc/api/addons.md, "Linking to libraries included with Node.js".
 */
import { invariant } from '#base/assert.ts'
import { type Gcm, type GcmRun, NODE_GCM, TAG_BYTES } from '../net/msgr2/gcm.ts'
import { loadLibrary } from './ffi.ts'

/** Source: openssl/evp.h EVP_CTRL_AEAD_GET_TAG, EVP_CTRL_AEAD_SET_TAG. */
const GET_TAG = 0x10
const SET_TAG = 0x11
const KEY_BYTES = 16
const NONCE_BYTES = 12

type Pointer = bigint | null

interface Evp {
  readonly newContext: () => Pointer
  readonly cipher: () => Pointer
  readonly init: (
    context: Pointer,
    cipher: Pointer,
    engine: null,
    key: Buffer | null,
    nonce: Buffer | null,
    isEncrypting: number,
  ) => number
  readonly update: (context: Pointer, output: Buffer, written: Buffer, input: Buffer, bytes: number) => number
  readonly final: (context: Pointer, output: Buffer, written: Buffer) => number
  readonly control: (context: Pointer, what: number, bytes: number, tag: Buffer) => number
  readonly clearErrors: () => void
}

const loadEvp = (): Evp => {
  const library = loadLibrary(null)
  const p = 'void *'
  return {
    newContext: library.func('EVP_CIPHER_CTX_new', p, []),
    cipher: library.func('EVP_aes_128_gcm', p, []),
    init: library.func('EVP_CipherInit_ex', 'int', [p, p, p, p, p, 'int']),
    update: library.func('EVP_CipherUpdate', 'int', [p, p, p, p, 'int']),
    final: library.func('EVP_CipherFinal_ex', 'int', [p, p, p]),
    control: library.func('EVP_CIPHER_CTX_ctrl', 'int', [p, 'int', 'int', p]),
    clearErrors: library.func('ERR_clear_error', 'void', []),
  }
}

/** Receives the output length that OpenSSL reports, which is unused. Allocated outside Node's buffer pool, so that it is aligned. */
const UNUSED_LENGTH = Buffer.allocUnsafeSlow(4)

/**
 * An OpenSSL cipher context, which returns to the `idle` pool after each operation. The pool grows to the peak number of concurrent
 * operations.
 */
class Context implements GcmRun {
  private readonly evp: Evp
  private readonly idle: Context[]
  private readonly pointer: Pointer
  private isEncrypting = false

  constructor(evp: Evp, idle: Context[]) {
    this.evp = evp
    this.idle = idle
    this.pointer = evp.newContext()
    invariant(this.pointer !== null, 'OpenSSL has no memory for a cipher')
    invariant(evp.init(this.pointer, evp.cipher(), null, null, null, 1) === 1, 'OpenSSL lacks AES-128-GCM')
  }

  begin(key: Buffer, nonce: Buffer, isEncrypting: boolean): this {
    invariant(key.length === KEY_BYTES && nonce.length === NONCE_BYTES, 'key or nonce of the wrong size')
    this.isEncrypting = isEncrypting
    invariant(
      this.evp.init(this.pointer, null, null, key, nonce, Number(isEncrypting)) === 1,
      'OpenSSL failed to set the key and nonce',
    )
    return this
  }

  update(input: Buffer, output: Buffer): void {
    invariant(output.length >= input.length, 'the cipher output buffer is shorter than the input')
    if (input.length === 0) return
    invariant(
      this.evp.update(this.pointer, output, UNUSED_LENGTH, input, input.length) === 1,
      'a cipher failed',
    )
  }

  end(tag: Buffer): boolean {
    invariant(tag.length >= TAG_BYTES, 'the buffer is too small for a tag')
    const { evp, pointer } = this
    this.idle.push(this)
    if (this.isEncrypting) {
      const hasTag =
        evp.final(pointer, tag, UNUSED_LENGTH) === 1 && evp.control(pointer, GET_TAG, TAG_BYTES, tag) === 1
      invariant(hasTag, 'OpenSSL failed to produce the GCM authentication tag')
      return true
    }
    if (evp.control(pointer, SET_TAG, TAG_BYTES, tag) === 1 && evp.final(pointer, tag, UNUSED_LENGTH) === 1)
      return true
    // Otherwise node:crypto would report the queued OpenSSL errors as its own.
    evp.clearErrors()
    return false
  }
}

const createOpensslGcm = (evp: Evp): Gcm => {
  const idle: Context[] = []
  idle.push(new Context(evp, idle))
  const context = (): Context => idle.pop() ?? new Context(evp, idle)
  return {
    sealing: (key, nonce) => context().begin(key, nonce, true),
    opening: (key, nonce) => context().begin(key, nonce, false),
  }
}

let cachedGcm: Gcm | undefined

/** Returns an AES-GCM implementation that calls OpenSSL directly, or `node:crypto` if this Node.js does not export OpenSSL's functions. */
export const fastestGcm = (): Gcm => {
  try {
    cachedGcm ??= createOpensslGcm(loadEvp())
  } catch {
    cachedGcm = NODE_GCM
  }
  return cachedGcm
}
