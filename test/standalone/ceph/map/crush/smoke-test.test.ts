import assert from 'node:assert/strict'
import { decodeCrushMap } from '#ceph/map/crush/codec.ts'
import { type CrushBucket, type CrushMap, RULE_OP } from '#ceph/map/crush/crush-map.ts'
import { findCrushFault, findHierarchyFault, mapsWithinWorkLimit } from '#ceph/map/crush/smoke-test.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { decoded } from '#tools/harness/decoded.ts'

const NAMES = ['uniform', 'list', 'tree', 'straw', 'straw2', 'legacy-straw', 'legacy-uniform'] as const
const mapOf = (name: (typeof NAMES)[number]): CrushMap =>
  decoded(decodeCrushMap, fixture(`map/crush/${name}.bin`))

const straw2 = mapOf('straw2')
const ROOT = -1
const HOST = -2

const withBucket = (id: number, change: Partial<CrushBucket>): CrushMap => ({
  ...straw2,
  buckets: straw2.buckets.map((bucket) =>
    bucket?.id === id ? ({ ...bucket, ...change } as CrushBucket) : bucket,
  ),
})

describe('the smoke test of a CRUSH map', () => {
  for (const name of NAMES)
    it(`finds no fault in a map from crushtool: ${name}`, () => {
      const map = mapOf(name)
      assert.equal(findCrushFault(map), undefined)
      assert.equal(findHierarchyFault(map), undefined)
      assert.ok(mapsWithinWorkLimit(map))
    })

  it('finds a bucket that holds a missing item', () => {
    assert.equal(
      findCrushFault(withBucket(ROOT, { items: [-77, -3, -4, -5] })),
      'bucket -1 holds -77, which does not exist',
    )
  })

  it('finds a bucket stored in the slot of another bucket', () => {
    assert.equal(findCrushFault(withBucket(HOST, { id: -99 })), 'bucket -99 is in the place of -2')
  })

  it('gives up mapping a cycle of buckets, and finds the cycle even when no rule uses it', () => {
    const loop = withBucket(HOST, { items: [ROOT, 1, 2] })
    assert.ok(!mapsWithinWorkLimit(loop))
    const unused = { ...loop, rules: [] }
    assert.ok(mapsWithinWorkLimit(unused))
    assert.equal(findHierarchyFault(unused), 'there are too many levels or items below bucket -1')
  })

  it('gives up mapping when the tunables allow too many tries', () => {
    const tunables = { ...straw2.tunables, chooseTotalTries: 4_000_000_000 }
    assert.ok(!mapsWithinWorkLimit({ ...straw2, tunables }))
  })

  it('accepts 1000 MSR descents or tries, as a tunable or as a step, and no more', () => {
    const mapsWith = (count: number): readonly CrushMap[] => [
      ...['msrDescents', 'msrCollisionTries'].map((name) => ({
        ...straw2,
        tunables: { ...straw2.tunables, [name]: count },
      })),
      ...[RULE_OP.set_msr_descents, RULE_OP.set_msr_collision_tries].map((op) => ({
        ...straw2,
        rules: straw2.rules.map(
          (rule) => rule && { ...rule, steps: [{ op, arg1: count, arg2: 0 }, ...rule.steps] },
        ),
      })),
    ]
    assert.ok(mapsWith(1000).every(mapsWithinWorkLimit))
    assert.ok(!mapsWith(1001).some(mapsWithinWorkLimit))
  })
})
