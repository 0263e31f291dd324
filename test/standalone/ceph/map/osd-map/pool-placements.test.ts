/** The placements of a whole pool, and those that are carried over to a changed map, equal those of each PG mapped individually. */
import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import {
  type CrushMap,
  MSR_RULE_TYPE,
  RULE_OP,
  TUNABLES_JEWEL,
  TUNABLES_LEGACY,
} from '#ceph/map/crush/crush-map.ts'
import { NO_OSD, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf, placementsOf } from '#ceph/map/osd-map/placement.ts'
import { crushRuns } from '#tools/harness/crush-runs.ts'
import { Random } from '#tools/harness/random.ts'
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

/** Rule 2 emits OSD 0 without testing it, and rule 3 becomes an MSR rule. Rules 1 and 4 choose more OSDs than a pool of size 3 takes. */
const withRareRules = (crush: CrushMap): CrushMap => ({
  ...crush,
  rules: crush.rules.map((rule, id) => {
    if (rule === undefined) return rule
    const step = (op: keyof typeof RULE_OP, arg1 = 0, arg2 = 0) => ({ op: RULE_OP[op], arg1, arg2 })
    if (id === 2) return { ...rule, steps: [step('take', 0), step('emit'), ...rule.steps] }
    const msrSteps = [
      ...rule.steps.slice(0, 1),
      step('choose_msr', 0, 1),
      step('choose_msr', 1),
      step('emit'),
    ]
    return id === 3 ? { ...rule, type: MSR_RULE_TYPE.indep, steps: msrSteps } : rule
  }),
})

describe('cached placements', () => {
  const allPlacements = (map: OsdMap) => [...map.pools.keys()].map((pool) => placementsOf(map, pool))
  const withWeights = (map: OsdMap, weightOf: (osd: number) => number): OsdMap => ({
    ...map,
    osds: map.osds.map((osd, id) => ({ ...osd, weight: weightOf(id) })),
  })

  it('equal new ones while weights fall and rise, and OSDs are removed and created', () => {
    for (let seed = 1; seed <= 6; seed++) {
      const random = new Random(seed)
      const crush = randomCrushMap(random, 'straw2', seed === 2 ? TUNABLES_LEGACY : TUNABLES_JEWEL, seed > 4)
      const first = smallMap(random, seed % 2 === 0 ? crush : withRareRules(crush))
      const existing = first.osds.find(({ state }) => state !== 0) ?? NO_OSD
      let map = first
      for (let change = 0; change < 8; change++) {
        const osds = map.osds.map((osd, id) =>
          random.chance(id === 0 ? 0.5 : 0.05)
            ? {
                ...random.pick([existing, existing, NO_OSD]),
                weight: random.pick([0, 0x8000, 0x10000, osd.weight]),
              }
            : osd,
        )
        const next = { ...map, osds }
        if (random.chance(0.3)) for (const pool of map.pools.keys()) placementsOf(map, pool, next)
        map = next
        const fresh = { ...map, crush: { ...map.crush } }
        assert.deepEqual(allPlacements(map), allPlacements(fresh), `seed ${seed}, change ${change}`)
      }
    }
  })

  it('need CRUSH again only for the PGs of an OSD that goes out, or comes in', () => {
    const random = new Random(1)
    const small = smallMap(random, randomCrushMap(random, 'straw2', TUNABLES_JEWEL))
    const before = withWeights(small, (osd) => (osd === 1 ? 0 : 0x10000))
    placementsOf(before, 1n)
    for (const out of [[0, 1], [0]]) {
      const after = withWeights(before, (osd) => (out.includes(osd) ? 0 : 0x10000))
      const runs = crushRuns(after.crush, () => placementsOf(after, 1n))
      assert.ok(runs > 0 && runs < PGS / 4, `${runs} runs with ${out.join()} out`)
    }
  })
})
