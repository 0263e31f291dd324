/** The placements of a whole pool, and those that are carried over to a changed map, equal those of each PG mapped individually. */
import assert from 'node:assert/strict'
import { pgKey } from '../../../../src/codec/type/pg-key.ts'
import { type CrushMap, TUNABLES_JEWEL, TUNABLES_LEGACY } from '../../../../src/map/crush/crush-map.ts'
import type { OsdMap } from '../../../../src/map/osd-map/osd-map.ts'
import { placementOf, placementsOf } from '../../../../src/map/osd-map/placement.ts'
import { crushRuns } from '../../../../tools/harness/crush-runs.ts'
import { Random } from '../../../../tools/harness/random.ts'
import { randomCrushMap } from '../crush/random-map.ts'
import { randomOsdMap } from './random-map.ts'

const PGS = 128

const smallMap = (random: Random, crush: CrushMap): OsdMap => {
  const map = randomOsdMap(random, crush)
  return { ...map, pools: new Map([...map.pools].map(([id, pool]) => [id, { ...pool, pgNum: PGS }])) }
}

type Change = (map: OsdMap, random: Random) => OsdMap

const withBuckets = (map: OsdMap, buckets: CrushMap['buckets']): OsdMap => ({
  ...map,
  crush: { ...map.crush, buckets },
})

const reweighted = (weights: readonly number[], random: Random): readonly number[] =>
  weights.map((weight) => (random.chance(0.08) ? random.pick([0, weight >> 1, 2 * weight + 9999]) : weight))

const CHANGES: Readonly<Record<string, Change>> = {
  'weights of OSDs': (map, random) => ({
    ...map,
    osds: map.osds.map((osd) =>
      random.chance(0.1) ? { ...osd, weight: random.pick([0, 0x8000, 0x10000]) } : osd,
    ),
  }),
  'weights in buckets': (map, random) =>
    withBuckets(
      map,
      map.crush.buckets.map((bucket) =>
        bucket?.alg === 'straw2' || bucket?.alg === 'list'
          ? { ...bucket, itemWeights: reweighted(bucket.itemWeights, random) }
          : bucket,
      ),
    ),
  'weight sets': (map, random) => {
    const chooseArgs = new Map(
      [...map.crush.chooseArgs].map(([pool, args]) => [
        pool,
        new Map(
          [...args].map(([index, arg]) => [
            index,
            { ...arg, weightSet: arg.weightSet.map((row) => reweighted(row, random)) },
          ]),
        ),
      ]),
    )
    return { ...map, crush: { ...map.crush, chooseArgs } }
  },
  "a host's items": (map) =>
    withBuckets(
      map,
      map.crush.buckets.map((bucket, i) =>
        bucket && i === 0 ? { ...bucket, items: bucket.items.toReversed() } : bucket,
      ),
    ),
  tunables: (map) => ({
    ...map,
    crush: { ...map.crush, tunables: { ...map.crush.tunables, chooseleafVaryR: 3 } },
  }),
}

describe('the placements of a pool', () => {
  for (const [what, change] of Object.entries(CHANGES))
    it(`are correct before and after a change of ${what}`, () => {
      for (let seed = 1; seed <= 6; seed++) {
        const random = new Random(seed)
        const tunables = seed === 2 ? TUNABLES_LEGACY : TUNABLES_JEWEL
        const before = smallMap(
          random,
          randomCrushMap(random, seed === 1 ? 'list' : 'straw2', tunables, seed > 3),
        )
        const after = change(before, random)
        for (const pool of before.pools.keys())
          for (const map of [before, after]) {
            // Nothing is remembered for a copy of the CRUSH map.
            const fresh = { ...map, crush: { ...map.crush } }
            assert.deepEqual(
              placementsOf(map, pool, after),
              Array.from({ length: PGS }, (_, pg) => placementOf(fresh, pgKey({ pool, seed: pg }))),
              `seed ${seed}, pool ${pool}`,
            )
          }
      }
    })

  it('need few new runs of CRUSH when one OSD goes out', () => {
    const random = new Random(1)
    const before = smallMap(random, randomCrushMap(random, 'straw2', TUNABLES_JEWEL))
    const after = { ...before, osds: before.osds.map((osd, id) => (id === 0 ? { ...osd, weight: 1 } : osd)) }
    placementsOf(before, 1n, after)
    assert.ok(crushRuns(after.crush, () => placementsOf(after, 1n)) < PGS / 4)
  })
})
