/** Commands and requests that Ceph has changed since 16.2.7; the expected values follow the source of 20.2.4. */
import assert from 'node:assert/strict'
import { FEATURE, FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { minCompatClient } from '#ceph/map/osd-map/min-compat-client.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { checkReleaseHealth } from '#service/osdmap/health-release.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import { type Cluster, firstPool, must, poolOp, smallCluster } from './small-cluster.ts'

const PG = { pool: 1n, seed: 0 }

/** The pool `p` is replicated, and `e` is erasure-coded. */
const withPools = (osds = 0, release: number = RELEASE.tentacle): Cluster => {
  const cluster = smallCluster(osds, {}, release)
  must(cluster, 'osd pool create', { pool: 'p', pg_num: 2, pg_num_min: 2, pg_num_max: 8, bulk: true })
  must(cluster, 'osd pool create', { pool: 'e', pool_type: 'erasure' })
  return cluster
}

const set = (pool: string, name: string, val: string) => ({ prefix: 'osd pool set', pool, var: name, val })
const get = (pool: string, name: string) => ({ prefix: 'osd pool get', pool, var: name })
const RULE = { pool: 'p', crush_rule: 'replicated_rule', size: 4, min_size: 2 }
const STRETCH = {
  prefix: 'osd pool stretch set',
  ...RULE,
  peering_crush_bucket_count: 1,
  peering_crush_bucket_target: 1,
  peering_crush_bucket_barrier: 'root',
}
const SHOW = { prefix: 'osd pool stretch show', pool: 'p' }
const PROFILE = { prefix: 'osd erasure-code-profile set', name: 'default', profile: ['k=3'], force: true }
const RANGE = { prefix: 'osd blocklist', range: 'range', blocklistop: 'add', addr: '192.0.2.0/24' }
const LIST = { prefix: 'osd blocklist ls' }
const { EACCES, EBUSY, EINVAL, ENOENT, EPERM, ERANGE } = ERRNO

type Exchange = readonly [command: Readonly<Record<string, unknown>>, errno: number, output?: RegExp]

const CASES: Readonly<Record<string, readonly Exchange[]>> = {
  'keep pg_num between its bounds': [
    [set('p', 'pg_num', '1'), EINVAL, /pg_num_min 2/],
    [set('p', 'pg_num', '9'), EINVAL, /pg_num_max 8/],
    [set('p', 'pg_num', '8'), 0],
    [set('p', 'pg_num_max', '7'), EINVAL],
    [get('p', 'pg_num_max'), 0, /: 8/],
  ],
  'set the flags bulk and eio': [
    [set('p', 'eio', '1'), 0],
    [get('p', 'all'), 0, /eio: true\nbulk: true/],
    [set('p', 'bulk', '0'), 0],
    [get('p', 'bulk'), 0, /false/],
  ],
  'take read_ratio as a percentage of replicated pools': [
    [set('e', 'read_ratio', '5'), EACCES],
    [get('e', 'read_ratio'), EACCES],
    [set('p', 'read_ratio', '101'), ERANGE],
    [set('p', 'read_ratio', '100'), 0],
    [get('p', 'read_ratio'), 0, /: 100/],
  ],
  'store pct_update_delay': [
    [set('p', 'pct_update_delay', '3'), 0],
    [{ prefix: 'osd dump' }, 0, /pct_update_delay 3/],
  ],
  'refuse a negative target_size_ratio': [[set('p', 'target_size_ratio', '-1'), EINVAL]],
  'leave overwrites off, but never turn them off': [
    [set('e', 'allow_ec_overwrites', '0'), 0],
    [set('e', 'allow_ec_overwrites', '1'), 0],
    [set('e', 'allow_ec_overwrites', '0'), EINVAL],
  ],
  'optimize only suitable pools, and for good': [
    [set('p', 'allow_ec_optimizations', '1'), EINVAL],
    [set('e', 'allow_ec_optimizations', '1'), 0],
    [set('e', 'allow_ec_optimizations', '0'), EINVAL],
    [get('e', 'allow_ec_optimizations'), 0, /true/],
    [{ ...PROFILE, name: 'c', profile: ['plugin=clay'] }, 0],
    [{ prefix: 'osd pool create', pool: 'c', pool_type: 'erasure', erasure_code_profile: 'c' }, 0],
    [set('c', 'allow_ec_optimizations', '1'), EINVAL, /not currently supported/],
    [{ ...PROFILE, name: 's', profile: ['stripe_unit=2KiB'] }, 0],
    [{ prefix: 'osd pool create', pool: 's', pool_type: 'erasure', erasure_code_profile: 's' }, 0],
    [set('s', 'allow_ec_optimizations', '1'), EINVAL, /divisible by 4096/],
  ],
  'name a rule that does not fit or is in use': [
    [set('p', 'crush_rule', 'erasure-code'), EINVAL, /crush rule 1 type does not match pool/],
    [{ prefix: 'osd crush rule rm', name: 'erasure-code' }, EBUSY, /crush rule erasure-code \(1\) is in use/],
  ],
  'reserve the names that begin with a dot': [
    [{ prefix: 'osd pool create', pool: '.a' }, 0, /not allowed/],
    [{ prefix: 'osd pool rename', srcpool: 'p', destpool: '.a' }, 0, /not allowed/],
    [{ prefix: 'osd pool create', pool: '.a', yes_i_really_mean_it: true }, 0, /created/],
  ],
  'stretch a single pool, and undo that': [
    [{ ...STRETCH, peering_crush_bucket_barrier: '' }, EINVAL, /must be provided/],
    [{ ...STRETCH, peering_crush_bucket_target: 2 }, EPERM],
    [STRETCH, 0],
    [SHOW, 0, /barrier: root\n.*\nsize: 4/],
    [{ prefix: 'osd pool stretch unset', ...RULE }, 0],
    [SHOW, ENOENT],
  ],
  'stretch a pool only to sizes that `osd pool set` allows': [
    [{ ...STRETCH, size: 1, min_size: 1 }, EPERM, /size as 1/],
    [
      { ...STRETCH, pool: 'e', crush_rule: 'erasure-code', size: 4, min_size: 1 },
      EINVAL,
      /min_size must be between 2/,
    ],
    [{ ...STRETCH, pool: 'e', crush_rule: 'erasure-code', size: 5 }, ERRNO.ENOTSUP],
    [set('p', 'nosizechange', '1'), 0],
    [STRETCH, EPERM, /nosizechange/],
    [{ ...STRETCH, size: 3 }, 0],
    [{ prefix: 'osd pool stretch unset', ...RULE }, EPERM, /nosizechange/],
  ],
  'show no quota without statistics': [[{ prefix: 'osd pool get-quota', pool: 'p' }, ENOENT, /no stats/]],
  'override a profile only with consent': [
    [PROFILE, EPERM],
    [{ ...PROFILE, yes_i_really_mean_it: true }, 0],
  ],
  'set and unset noautoscale': [
    [{ prefix: 'osd set', key: 'noautoscale' }, 0],
    [{ prefix: 'osd stat' }, 0, /flags noautoscale/],
    [{ prefix: 'osd unset', key: 'noautoscale' }, 0, /is unset/],
  ],
  'have one error for a missing PG': [
    'pg map',
    'pg repeer',
    'osd pg-temp',
    'osd rm-pg-upmap',
    'osd force-create-pg',
  ].map((prefix) => [{ prefix, pgid: '1.2' }, ENOENT, /^pgid '1.2' does not exist/]),
  'remove a primary_temp with a command of its own': [
    [{ prefix: 'osd primary-temp', pgid: '1.0', id: -1 }, ENOENT],
    [{ prefix: 'osd rm-primary-temp', pgid: '1.0' }, 0, /to -1/],
  ],
  'add, list and remove ranges of addresses': [
    [{ ...RANGE, addr: '192.0.2.0/33' }, EINVAL],
    [RANGE, 0],
    [LIST, 0, /listed 1/],
    [{ prefix: 'osd dump' }, 0, /range blocklist/],
    [{ ...RANGE, blocklistop: 'rm' }, 0, /un-blocklisting/],
    [RANGE, 0],
    [{ prefix: 'osd blocklist clear' }, 0],
    [LIST, 0, /listed 0/],
  ],
  'remove only the exact entry of a blocklist': [
    [{ prefix: 'osd blocklist', blocklistop: 'add', addr: '192.0.2.1' }, 0],
    [{ prefix: 'osd blocklist', blocklistop: 'rm', addr: '192.0.2.1:0/7' }, 0, /isn't blocklisted/],
  ],
  'offer the cache mode proxy': [
    [{ prefix: 'osd tier add-cache', pool: 'e', tierpool: 'p', size: 1 }, 0],
    [{ prefix: 'osd tier cache-mode', pool: 'p', mode: 'none' }, EINVAL, /only 'proxy','readproxy'/],
  ],
}

describe('the commands of release 20', () => {
  for (const [title, exchanges] of Object.entries(CASES))
    it(title, () => {
      const cluster = withPools()
      for (const [command, errno, output] of exchanges) {
        const { code, text, data } = cluster.command(command)
        assert.equal(Math.abs(code), errno, `${JSON.stringify(command)}: ${text}`)
        if (output !== undefined) assert.match(text + data.toString(), output)
      }
    })

  it('make no epoch when they fail, or repeat the renaming of a bucket', () => {
    const cluster = withPools()
    const { epoch } = cluster.state.map
    cluster.command(set('p', 'size', '0'))
    must(cluster, 'osd crush rename-bucket', { srcname: 'old', dstname: 'default' })
    assert.equal(cluster.state.map.epoch, epoch)
  })

  it('lower the size of a pool that has too many PGs', () => {
    const cluster = withPools()
    cluster.context = {
      ...cluster.context,
      options: smallCluster(0, { mon_max_pg_per_osd: '1' }).context.options,
    }
    cluster.propose(
      withInc(cluster.pending, { newPools: new Map([[1n, { ...firstPool(cluster), size: 5 }]]) }),
    )
    assert.deepEqual(
      ['6', '4'].map((size) => cluster.command(set('p', 'size', size)).code),
      [-ERANGE, 0],
    )
  })
})

describe('a blocklisted range', () => {
  it('is refused while an OSD would ignore it', () => {
    const cluster = smallCluster(0, {}, RELEASE.pacific)
    must(cluster, 'osd create')
    cluster.message({ ...bootOf(0), osdFeatures: FEATURES_16 & ~(1n << 34n) }, sessionOf(0))
    assert.equal(cluster.command(RANGE).text, `features ${FEATURE.RANGE_BLOCKLIST} unsupported by: osd.0`)
  })

  it('expires like an address', () => {
    const cluster = smallCluster(1)
    cluster.command({ ...RANGE, expire: 60 })
    const sizes = [50_000, 20_000].map((ms) => {
      cluster.wait(ms)
      cluster.tick()
      return cluster.state.map.rangeBlocklist.size
    })
    assert.deepEqual(sizes, [1, 0])
  })
})

describe('a removed snapshot', () => {
  it('of a pool is trimmed from release 17 on, and takes no id from release 20 on', () => {
    const results = [RELEASE.pacific, RELEASE.reef, RELEASE.tentacle].map((release) => {
      const cluster = withPools(0, release)
      for (const prefix of ['osd pool mksnap', 'osd pool rmsnap'])
        must(cluster, prefix, { pool: 'p', snap: 's' })
      return `${cluster.state.map.removedSnapsQueue.size} ${firstPool(cluster).snapSeq}`
    })
    assert.deepEqual(results, ['0 2', '1 2', '1 1'])
  })

  it('of a client takes no id from release 20 on', () => {
    const lastIds = [RELEASE.reef, RELEASE.tentacle].map((release) => {
      const cluster = withPools(0, release)
      poolOp(cluster, POOL_OP.CREATE_UNMANAGED_SNAP)
      poolOp(cluster, POOL_OP.DELETE_UNMANAGED_SNAP, { snapId: 2n })
      return firstPool(cluster).snapSeq
    })
    assert.deepEqual(lastIds, [3n, 2n])
  })

  it('is not needed for force-remove-snap to change the snapshot epoch', () => {
    const cluster = withPools()
    must(cluster, 'osd pool mksnap', { pool: 'p', snap: 's' })
    const { snapEpoch } = firstPool(cluster)
    must(cluster, 'osd pool force-remove-snap', { pool: 'p' })
    assert.deepEqual(
      [firstPool(cluster).snapEpoch, cluster.state.map.removedSnapsQueue.size],
      [snapEpoch + 1, 0],
    )
  })
})

describe('a pg_temp', () => {
  it('is compared with the acting set from release 20 on', () => {
    const lengths = [RELEASE.reef, RELEASE.tentacle].map((release) => {
      const cluster = withPools(3, release)
      const id = placementOf(cluster.state.map, pgKey(PG)).up.toReversed()
      must(cluster, 'osd pg-temp', { pgid: '1.0', id })
      must(cluster, 'osd down', { ids: [String(id[2])] })
      cluster.message(
        { _tag: 'MOSDPGTemp', version: 0n, mapEpoch: 1, pgTemp: [[PG, id.slice(0, 2)]], forced: false },
        sessionOf(id[0]!),
      )
      return cluster.state.map.pgTemp.get(pgKey(PG))?.length
    })
    assert.deepEqual(lengths, [2, 3])
  })

  it('is not kept for a PG that does not exist', () => {
    const cluster = withPools(1)
    cluster.propose(withInc(cluster.pending, { newPgTemp: new Map([[pgKey({ pool: 1n, seed: 2 }), [0]]]) }))
    assert.equal(cluster.state.map.pgTemp.size, 0)
  })
})

describe('an upmap primary', () => {
  const REMOVALS: Readonly<Record<string, (cluster: Cluster, id: number) => unknown>> = {
    'together with all others': (cluster) => must(cluster, 'osd rm-pg-upmap-primary-all'),
    'when CRUSH no longer chooses its OSD': (cluster, id) => must(cluster, 'osd out', { ids: [String(id)] }),
    'when PGs of its pool merge': (cluster) =>
      cluster.propose(
        withInc(cluster.pending, { newPools: new Map([[1n, { ...firstPool(cluster), pgNumPending: 1 }]]) }),
      ),
  }
  for (const [when, remove] of Object.entries(REMOVALS))
    it(`needs clients of release 18 until it is removed ${when}`, () => {
      const cluster = withPools(3)
      const id = placementOf(cluster.state.map, pgKey(PG)).up[1]!
      must(cluster, 'osd set-require-min-compat-client', { version: 'reef' })
      must(cluster, 'osd pg-upmap-primary', { pgid: '1.0', id })
      assert.equal(minCompatClient(cluster.state.map), RELEASE.reef)
      remove(cluster, id)
      assert.equal(minCompatClient(cluster.state.map), RELEASE.jewel)
    })
})

describe('OSD_UPGRADE_FINISHED', () => {
  it('is raised while all OSDs are newer than require_osd_release, which a new cluster has at its own release', () => {
    const { context, state } = smallCluster(1)
    const maps = [state.map, { ...state.map, requireOsdRelease: RELEASE.squid }]
    assert.deepEqual(
      maps.map((map) => checkReleaseHealth(context, map).has('OSD_UPGRADE_FINISHED')),
      [false, true],
    )
  })
})
