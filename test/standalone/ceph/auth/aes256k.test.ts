import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { decryptAes256k, encryptAes256k } from '#ceph/auth/aes256k.ts'

const hex = (text: string): Buffer => Buffer.from(text, 'hex')

// RFC 8009, appendix A: sample encryptions by aes256-cts-hmac-sha384-192 with key usage 2.
const SECRET = hex('6d404d37faf79f9df0d33568d320669800eb4836472ea8a026d16b7182460c52')
const SAMPLES: readonly (readonly [confounder: string, plaintext: string, ciphertext: string])[] = [
  [
    'f764e9fa15c276478b2c7d0c4e5f58e4',
    '',
    '41f53fa5bfe7026d91faf9be959195a058707273a96a40f0a01960621ac612748b9bbfbe7eb4ce3c',
  ],
  [
    'b80d3251c1f6471494256ffe712d0b9a',
    '000102030405',
    '4ed7b37c2bcac8f74f23c1cf07e62bc7b75fb3f637b9f559c7f664f69eab7b6092237526ea0d1f61cb20d69d10f2',
  ],
  [
    '53bf8a0d105265d4e276428624ce5e63',
    '000102030405060708090a0b0c0d0e0f',
    'bc47ffec7998eb91e8115cf8d19dac4bbbe2e163e87dd37f49beca92027764f68cf51f14d798c2273f35df574d1f932e' +
      '40c4ff255b36a266',
  ],
  [
    '763e65367e864f02f55153c7e3b58af1',
    '000102030405060708090a0b0c0d0e0f1011121314',
    '40013e2df58e8751957d2878bcd2d6fe101ccfd556cb1eae79db3c3ee86429f2b2a602ac86fef6ecb647d6295fae077a' +
      '1feb517508d2c16b4192e01f62',
  ],
]

describe('the cipher of keys of type aes256k', () => {
  it('reproduces the test vectors of RFC 8009', () => {
    for (const [confounder, plaintext, ciphertext] of SAMPLES) {
      const encrypted = encryptAes256k(SECRET, 2, hex(confounder), hex(plaintext))
      assert.equal(encrypted.toString('hex'), ciphertext)
      assert.equal(decryptAes256k(SECRET, 2, hex(ciphertext))?.toString('hex'), plaintext)
    }
  })

  it('decrypts what it has encrypted, at any length', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        const encrypted = encryptAes256k(SECRET, 0x30, Buffer.alloc(16, 1), Buffer.from(bytes))
        assert.equal(encrypted.length, bytes.length + 40)
        assert.deepEqual(decryptAes256k(SECRET, 0x30, encrypted), Buffer.from(bytes))
        assert.equal(decryptAes256k(SECRET, 0x20, encrypted), undefined)
      }),
    )
  })
})
