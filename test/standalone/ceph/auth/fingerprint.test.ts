import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { fingerprint } from '#ceph/auth/fingerprint.ts'

const CASES: readonly (readonly [parts: readonly (string | Buffer)[], hashedAsLatin1: string])[] = [
  [[], ''],
  [['ab', '', Buffer.alloc(0)], '2:ab0:0:'],
  [['é', Buffer.of(0xff, 0), 'x', Buffer.of(1)], '2:\xc3\xa92:\xff\x001:x1:\x01'],
  // Each half of a surrogate pair is encoded as U+FFFD.
  [['\ud83d', '\ude00'], '3:\xef\xbf\xbd3:\xef\xbf\xbd'],
]

describe('fingerprint, which is part of the format of stored replies', () => {
  it('is the second half of the SHA-256 hash of the parts, each preceded by its length in bytes', () => {
    for (const [parts, hashed] of CASES) {
      const digest = createHash('sha256').update(hashed, 'latin1').digest()
      assert.equal(fingerprint(parts), (digest.readBigUInt64BE(16) << 64n) | digest.readBigUInt64BE(24))
    }
  })
})
