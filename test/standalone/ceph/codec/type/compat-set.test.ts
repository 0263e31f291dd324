import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  type CompatSet,
  compatMask,
  decodeCompatSet,
  EMPTY_COMPAT_SET,
  encodeCompatSet,
  isReadableBy,
  isWriteableBy,
  printUnsupportedFeatures,
} from '#ceph/codec/type/compat-set.ts'
import { decodeFeatureBitset, encodeFeatureBitset } from '#ceph/codec/type/feature-bitset.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decoded, refused } from '#tools/harness/decoded.ts'

const withIncompat = (...ids: readonly bigint[]): CompatSet => ({
  ...EMPTY_COMPAT_SET,
  incompat: new Map(ids.map((id) => [id, `feature ${id}`])),
})

describe('CompatSet', () => {
  it('round-trips, and the mask has the bits of the ids', () => {
    const set = withIncompat(1n, 3n, 63n)
    assert.deepEqual(
      decoded(
        decodeCompatSet,
        toBytes((w) => encodeCompatSet(w, set)),
      ),
      set,
    )
    assert.equal(compatMask(set.incompat), (1n << 1n) | (1n << 3n) | (1n << 63n))
  })

  it('refuses feature ids that have no bit in the mask', () => {
    // Two empty sets (mask and count), then one feature of an id that no mask can hold.
    for (const id of [0n, 64n]) {
      const bytes = toBytes((w) => {
        w.raw(Buffer.alloc(2 * 12))
        w.u64(0n)
        w.u32(1)
        w.u64(id)
        w.string('x')
      })
      assert.ok(refused(decodeCompatSet, bytes))
    }
  })

  it('needs all incompat features to be read, and all ro_compat features too to be written', () => {
    assert.ok(isReadableBy(withIncompat(1n), withIncompat(1n, 2n)))
    assert.ok(!isReadableBy(withIncompat(1n, 2n), withIncompat(1n)))
    const readOnly = { ...EMPTY_COMPAT_SET, roCompat: new Map([[1n, 'x']]) }
    assert.ok(isReadableBy(readOnly, EMPTY_COMPAT_SET))
    assert.ok(!isWriteableBy(readOnly, EMPTY_COMPAT_SET))
  })

  it('names the features that a reader lacks, as Ceph does', () => {
    assert.equal(
      printUnsupportedFeatures(withIncompat(3n, 2n, 1n), withIncompat(1n)),
      'compat={},rocompat={},incompat={2=feature 2,3=feature 3}',
    )
  })
})

describe('feature_bitset_t', () => {
  it('round-trips in whole words', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(300)), (bits) => {
        const set = new Set(bits)
        const bytes = toBytes((w) => encodeFeatureBitset(w, set))
        assert.equal((bytes.length - 4) % 8, 0)
        assert.deepEqual(decoded(decodeFeatureBitset, bytes), new Set([...set].sort((a, b) => a - b)))
      }),
    )
  })

  it('refuses sets beyond any release', () => {
    assert.ok(
      refused(
        decodeFeatureBitset,
        toBytes((w) => w.blob(Buffer.alloc(4096))),
      ),
    )
  })
})
