/** The pools of a stretch cluster that has lost a site, judged by the model of peering that `whatif` uses. */
import assert from 'node:assert/strict'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { CRUSH_ITEM_NONE, RULE_OP } from '#ceph/map/crush/crush-map.ts'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { storedHealth } from '#service/health/gather.ts'
import { withPool } from '#service/osdmap/pending.ts'
import { conditionOf } from '#toolkit/whatif/availability.ts'
import { BEFORE, EAST, ENABLE, goDown, poolOf, stretch, twoSites, useQuorum, WEST } from './two-sites.ts'

type Cluster = ReturnType<typeof twoSites>

/** Has the rules `ssd`, `hdd`, and `hybrid`, which takes both classes. EAST and WEST are SSDs. */
const withClasses = (): Cluster => {
  const cluster = twoSites()
  const must = (words: Record<string, unknown>, input?: Buffer): void =>
    assert.equal(cluster.command(words, input).code, 0)
  for (const [id, site] of [
    [2, 'east'],
    [3, 'west'],
  ] as const) {
    must({ prefix: 'osd create' })
    must({ prefix: 'osd crush add', id, weight: 1, args: [`host=${site}-1`] })
  }
  for (const [name, ids] of Object.entries({ ssd: ['0', '1'], hdd: ['2', '3'] })) {
    must({ prefix: 'osd crush set-device-class', class: name, ids })
    must({ prefix: 'osd crush rule create-replicated', name, root: 'default', type: 'host', class: name })
  }
  const { crush } = cluster.state.map
  const [, ssd, hdd] = crush.rules
  assert.ok(ssd?.steps[0]?.op === RULE_OP.take && hdd !== undefined)
  const hybrid = { ...ssd, ruleset: 3, steps: [...ssd.steps, ...hdd.steps] }
  const ruleNames = new Map(crush.ruleNames).set(3, 'hybrid')
  must({ prefix: 'osd setcrushmap' }, crushMapBytes({ ...crush, rules: [...crush.rules, hybrid], ruleNames }))
  return cluster
}

const degraded = (rule: string): Cluster => {
  const cluster = withClasses()
  assert.equal(stretch(cluster, { ...ENABLE, new_crush_rule: rule }).code, 0)
  useQuorum(cluster, [0, 2])
  goDown(cluster, WEST)
  cluster.tick()
  assert.equal(cluster.state.map.stretchMode.degraded, 1)
  return cluster
}

const conditionOn = (cluster: Cluster, osd: number) => conditionOf(cluster.state.map, poolOf(cluster), [osd])

/** Commits a pool as Ceph's monitor would have written it. */
const asInCeph = (cluster: Cluster, fields: Partial<Pool>): void =>
  void cluster.propose(
    withPool(cluster.service.createPending(cluster.context), BEFORE, { ...poolOf(cluster), ...fields }),
  )

describe('in degraded stretch mode', () => {
  for (const rule of ['replicated_rule', 'ssd'])
    it(`a pool with the rule ${rule} is active at the surviving site, and only there`, () => {
      const cluster = degraded(rule)
      assert.deepEqual([conditionOn(cluster, EAST), conditionOn(cluster, WEST)], ['degraded', 'inactive'])
    })

  it('a pool whose rule takes two classes is active on either class', () => {
    const cluster = degraded('hybrid')
    assert.deepEqual([conditionOn(cluster, EAST), conditionOn(cluster, 2)], ['degraded', 'degraded'])
  })

  it('a pool stays active when its rule changes', () => {
    const cluster = degraded('replicated_rule')
    for (const [val, osd] of [
      ['ssd', EAST],
      ['hdd', 2],
      ['replicated_rule', EAST],
    ] as const) {
      cluster.command({ prefix: 'osd pool set', pool: 'before', var: 'crush_rule', val })
      cluster.tick()
      assert.deepEqual([conditionOn(cluster, osd), conditionOn(cluster, osd + 1)], ['degraded', 'inactive'])
    }
  })

  it('a new pool has the size and the target of both sites', () => {
    const cluster = degraded('ssd')
    cluster.command({ prefix: 'osd pool create', pool: 'new', pg_num: 1 })
    const { size, minSize, peeringCrushBucketCount, peeringCrushBucketTarget } = poolOf(cluster, 2n)
    assert.deepEqual([size, minSize, peeringCrushBucketCount, peeringCrushBucketTarget], [4, 1, 1, 2])
  })

  it("the pools that Ceph's monitor has left are corrected, once", () => {
    const cluster = degraded('ssd')
    asInCeph(cluster, { peeringCrushMandatoryMember: itemIdOfName(cluster.state.map.crush, 'east') ?? 0 })
    assert.equal(conditionOn(cluster, EAST), 'inactive')
    cluster.tick()
    assert.equal(conditionOn(cluster, EAST), 'degraded')
    asInCeph(cluster, { size: 2, peeringCrushBucketTarget: 1, peeringCrushMandatoryMember: CRUSH_ITEM_NONE })
    cluster.tick()
    const { epoch } = cluster.state.map
    cluster.tick()
    const { size, peeringCrushBucketTarget } = poolOf(cluster)
    assert.deepEqual([size, peeringCrushBucketTarget, cluster.state.map.epoch], [4, 2, epoch])
  })
})

describe('a rule that takes two classes from a site', () => {
  it('gets a warning in the reply and in health, while a stretch pool has it', () => {
    const cluster = withClasses()
    const isWarned = () => storedHealth(cluster.context.store, 'osdmap').has('STRETCH_RULE_SPLITS_SITE')
    const setRule = (val: string): string =>
      cluster.command({ prefix: 'osd pool set', pool: 'before', var: 'crush_rule', val }).text
    const warning = /warning: crush rule hybrid takes several device classes from (east, west|west, east)\./
    assert.match(stretch(cluster, { ...ENABLE, new_crush_rule: 'hybrid' }).text, warning)
    assert.ok(isWarned())
    assert.doesNotMatch(setRule('ssd'), /warning/)
    assert.ok(!isWarned())
    assert.match(setRule('hybrid'), warning)
  })
})
