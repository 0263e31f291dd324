/** How the handling of CRUSH maps has changed since release 16. */
import assert from 'node:assert/strict'
import { FEATURES_18 } from '#ceph/codec/type/feature.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { ERRNO } from '#ceph/errno.ts'
import { crushMapBytes, encodeCrushMap } from '#ceph/map/crush/codec.ts'
import { type CrushMap, type CrushRule, MSR_RULE_TYPE, RULE_OP } from '#ceph/map/crush/crush-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import { type Cluster, firstPool, must, smallCluster } from './small-cluster.ts'
import { DISABLE, stretch, stretchedSites } from './two-sites.ts'

const step = (op: keyof typeof RULE_OP, arg1 = 0, arg2 = 0) => ({ op: RULE_OP[op], arg1, arg2 })

const MSR_RULE = {
  type: MSR_RULE_TYPE.firstn,
  steps: [
    step('set_msr_descents', 7),
    step('set_msr_collision_tries', 8),
    step('take', -1),
    step('choose_msr'),
    step('emit'),
  ],
}

/** The cluster's CRUSH map with a changed copy of rule 0, which is called `added`. */
const withRule = ({ state }: Cluster, changes: Partial<CrushRule>): CrushMap => {
  const { crush } = state.map
  return {
    ...crush,
    rules: [crush.rules[0], { ...crush.rules[0]!, ruleset: 1, ...changes }],
    ruleNames: new Map([...crush.ruleNames, [1, 'added']]),
  }
}

const setCrush = (cluster: Cluster, crush: CrushMap) =>
  cluster.command(
    { prefix: 'osd setcrushmap' },
    toBytes((w) => encodeCrushMap(w, crush, true)),
  )

const allowMsr = (cluster: Cluster): Cluster => {
  must(cluster, 'osd set-require-min-compat-client', { version: 'squid' })
  return cluster
}

describe('the range of sizes of a rule', () => {
  it('does not affect placements once OSDs of release 17 are required', () => {
    const cluster = smallCluster(3)
    must(cluster, 'osd pool create', { pool: 'p' })
    const map = {
      ...cluster.state.map,
      crush: withRule(cluster, { maxSize: 2 }),
      pools: new Map([[1n, { ...firstPool(cluster), crushRule: 1 }]]),
    }
    const sizes = [RELEASE.pacific, RELEASE.quincy].map(
      (requireOsdRelease) =>
        placementOf({ ...map, requireOsdRelease }, pgKey({ pool: 1n, seed: 0 })).up.length,
    )
    assert.deepEqual(sizes, [0, 3])
  })

  it('is widened by the first change after an upgrade, and no longer shown', () => {
    const cluster = smallCluster(1, {}, RELEASE.pacific)
    const maxSize = (): number | undefined => cluster.state.map.crush.rules[0]?.maxSize
    assert.equal(maxSize(), 10)
    cluster.context = { ...cluster.context, release: RELEASE.reef }
    must(cluster, 'osd crush reweight-all')
    assert.equal(maxSize(), 100)
    assert.doesNotMatch(must(cluster, 'osd crush rule dump').data.toString(), /ruleset|max_size/)
  })

  it('keeps a map from being set only in release 16', () => {
    const codes = [RELEASE.pacific, RELEASE.reef].map((release) => {
      const cluster = smallCluster(0, {}, release)
      must(cluster, 'osd pool create', { pool: 'p' })
      const { crush } = cluster.state.map
      return setCrush(cluster, { ...crush, rules: [{ ...crush.rules[0]!, maxSize: 2 }] }).code
    })
    assert.deepEqual(codes, [-ERRNO.EINVAL, 0])
  })
})

describe('a multi-step retry rule', () => {
  it('needs clients and OSDs of release 19', () => {
    const cluster = smallCluster(1)
    const profile = ['crush-num-failure-domains=2', 'crush-osds-per-failure-domain=2']
    must(cluster, 'osd erasure-code-profile set', { name: 'e', profile })
    const create = (): string =>
      cluster.command({ prefix: 'osd crush rule create-erasure', name: 'e', profile: 'e' }).text
    assert.match(create(), /requires client version squid/)
    must(allowMsr(cluster), 'osd create')
    cluster.message({ ...bootOf(1), osdFeatures: FEATURES_18 }, sessionOf(1))
    assert.match(create(), /^Could not change CRUSH: features \d+ unsupported by: osd\.1$/)
    must(cluster, 'osd down', { ids: ['1'] })
    assert.equal(create(), 'created rule e at 1')
    assert.deepEqual(cluster.state.map.crush.rules[1]?.steps.slice(1, 3), [
      step('choose_msr', 2, 1),
      step('choose_msr', 2),
    ])
  })

  it('is shown with the names of its steps, and in the tunables', () => {
    const cluster = allowMsr(smallCluster())
    setCrush(cluster, withRule(cluster, MSR_RULE))
    const dump = must(cluster, 'osd crush dump', { format: 'json' }).data.toString()
    assert.match(dump, /"set_msr_descents","num":7.*"set_msr_collision_tries","num":8.*"choosemsr"/)
    assert.match(dump, /"msr_descents":100.*"minimum_required_version":"squid".*"has_msr_rules":1/)
  })

  it('can be the rule of replicated pools that leave stretch mode', () => {
    const cluster = stretchedSites()
    cluster.context = { ...cluster.context, release: RELEASE.tentacle }
    cluster.propose({ ...cluster.pending, crush: withRule(cluster, MSR_RULE) })
    assert.equal(stretch(cluster, { ...DISABLE, crush_rule: 'added' }).code, 0)
    assert.equal(firstPool(cluster).crushRule, 1)
  })

  it('has fixed tunables, which end the exported map', () => {
    const cluster = allowMsr(smallCluster())
    const { crush } = cluster.state.map
    assert.equal(setCrush(cluster, { ...crush, tunables: { ...crush.tunables, msrDescents: 5 } }).code, 0)
    assert.equal(
      must(cluster, 'osd getcrushmap').data.subarray(crushMapBytes(crush).length).toString('hex'),
      '6400000064000000',
    )
    assert.equal(cluster.state.map.crush.tunables.msrDescents, 100)
  })
})

describe('a rule', () => {
  it('with two roots has one total weight from release 20 on', () => {
    const totals = [RELEASE.squid, RELEASE.tentacle].map((release) => {
      const cluster = smallCluster(2, {}, release)
      const steps = [-2, -3].flatMap((host) => [step('take', host), step('choose_firstn', 1), step('emit')])
      setCrush(cluster, withRule(cluster, { steps }))
      must(cluster, 'osd pool create', { pool: 'p', rule: 'added', size: 2 })
      return /"primary_affinity_weighted":(\d)/.exec(
        must(cluster, 'osd dump', { format: 'json' }).data.toString(),
      )?.[1]
    })
    assert.deepEqual(totals, ['2', '1'])
  })

  it('chooses as many failure domains as its profile says', () => {
    const cluster = smallCluster()
    must(cluster, 'osd erasure-code-profile set', { name: 'e', profile: ['crush-num-failure-domains=4'] })
    must(cluster, 'osd crush rule create-erasure', { name: 'e', profile: 'e' })
    assert.deepEqual(cluster.state.map.crush.rules[1]?.steps[3], step('chooseleaf_indep', 4, 1))
  })

  it('must have its id as its ruleset', () => {
    const cluster = smallCluster()
    assert.equal(setCrush(cluster, withRule(cluster, { ruleset: 5 })).code, -ERRNO.EINVAL)
  })
})
