/** Rules of releases 18 and 20 that need messages of OSDs, or options; test/ceph/cluster/differential.test.ts has the others. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { packAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { type Placement, placementOf } from '#ceph/map/osd-map/placement.ts'
import { NO_OBJECTS } from '#ceph/map/pg-map-digest/object-stat-sum.ts'
import { EMPTY_PG_MAP_DIGEST } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { NO_POOL_STAT } from '#ceph/map/pg-map-digest/pool-stat.ts'
import { EMPTY_STORE_STATFS } from '#ceph/map/pg-map-digest/store-statfs.ts'
import { buildConfigMap, NO_MASK } from '#service/config/config-map.ts'
import { configService } from '#service/config/service.ts'
import { subscribeConfig } from '#service/config/subscribe.ts'
import { poolUsage } from '#service/mgrstat/pool-usage.ts'
import { checkReleaseHealth } from '#service/osdmap/health-release.ts'
import { type Harness, testContext, testOptions } from '#tools/harness/service/context.ts'
import { addrOf, bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const PG = { pool: 1n, seed: 0 }
const OPTIMIZE = { prefix: 'osd pool set', pool: 'p', var: 'allow_ec_optimizations', val: 'true' }

/** Shards 0 and 1 hold data, 2 and 3 parity. */
const cluster = (): Harness<'osdmap'> => {
  const harness = freshOsdmap({ release: RELEASE.tentacle })
  for (const id of [0, 1, 2, 3]) {
    harness.command({ prefix: 'osd create' })
    harness.message({ ...bootOf(id), osdFeatures: FEATURES_20, metadata: new Map() }, sessionOf(id))
    harness.command({ prefix: 'osd crush add', id, weight: 1, args: ['root=default', `host=h${id}`] })
  }
  harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 1, pool_type: 'erasure' })
  return harness
}

const placement = ({ state }: Harness<'osdmap'>): Placement => placementOf(state.map, pgKey(PG))

const askFor = (harness: Harness<'osdmap'>, osds: readonly number[]): void =>
  void harness.message(
    {
      _tag: 'MOSDPGTemp',
      version: 0n,
      mapEpoch: harness.state.map.epoch,
      pgTemp: [[PG, osds]],
      forced: false,
    },
    sessionOf(placement(harness).actingPrimary),
  )

describe('a pg_temp in a pool with allow_ec_optimizations', () => {
  for (const isBefore of [true, false])
    it(`lists the shards last that cannot be primary, with the flag set ${isBefore ? 'before' : 'afterwards'}`, () => {
      const harness = cluster()
      if (isBefore) harness.command(OPTIMIZE)
      askFor(harness, [CRUSH_ITEM_NONE, 1, 2, 3])
      harness.command(OPTIMIZE)
      assert.deepEqual(harness.state.map.pgTemp.get(pgKey(PG)), [CRUSH_ITEM_NONE, 2, 3, 1])
      assert.deepEqual(placement(harness).acting, [CRUSH_ITEM_NONE, 1, 2, 3])
      assert.equal(placement(harness).actingPrimary, 2)
    })

  it('is kept if it only moves the primary to a shard that can be one', () => {
    const harness = cluster()
    harness.command(OPTIMIZE)
    harness.command({ prefix: 'osd down', ids: [String(placement(harness).upPrimary)] })
    const { up } = placement(harness)
    askFor(harness, up)
    assert.equal(placement(harness).actingPrimary, up[2])
  })

  it('is kept while the first shard is down, and removed when that is back', () => {
    const harness = cluster()
    harness.command(OPTIMIZE)
    const all = placement(harness).up
    harness.command({ prefix: 'osd down', ids: all.slice(0, 2).map(String) })
    askFor(harness, placement(harness).up)
    assert.equal(harness.state.map.pgTemp.size, 1)
    for (const id of all.slice(0, 2))
      harness.message({ ...bootOf(id), version: 99n, osdFeatures: FEATURES_20 }, sessionOf(id))
    askFor(harness, all)
    assert.equal(harness.state.map.pgTemp.size, 0)
  })

  it('keeps its order when the monitor takes a returning OSD out of it', () => {
    const harness = cluster()
    harness.command(OPTIMIZE)
    const [a = 0, b = 0, c = 0, d = 0] = placement(harness).up
    askFor(harness, [d, c, b, a])
    harness.command({ prefix: 'osd down', ids: [String(c)] })
    harness.message({ ...bootOf(c), version: 99n, osdFeatures: FEATURES_20 }, sessionOf(c))
    assert.deepEqual(harness.state.map.pgTemp.get(pgKey(PG)), [d, b, a, CRUSH_ITEM_NONE])
  })

  it('has an entry for each shard', () => {
    const harness = cluster()
    harness.command(OPTIMIZE)
    assert.equal(harness.command({ prefix: 'osd pg-temp', pgid: '1.0', id: [0, 1, 2] }).code, -ERRNO.EINVAL)
    harness.command({ prefix: 'pg repeer', pgid: '1.0' })
    assert.equal(harness.state.map.pgTemp.get(pgKey(PG))?.length, 4)
  })
})

describe('the health check OSD_UNREACHABLE', () => {
  it('names the OSDs outside public_network', () => {
    const { map } = cluster().state
    const osds = map.osds.with(1, { ...osdOf(map, 1), clientAddrs: packAddrs([addrOf(1, 0), addrOf(1, 1)]) })
    const detail = (networks: string): readonly string[] | undefined => {
      const context = testContext(
        {},
        { release: RELEASE.reef, options: testOptions({ public_network: networks }) },
      )
      return checkReleaseHealth(context, { ...map, osds }).get('OSD_UNREACHABLE')?.detail
    }
    assert.deepEqual(detail('192.0.2.0/24'), ["osd.1's public address is not in '192.0.2.0/24' subnet"])
    assert.equal(detail('192.0.2.0/24, 127.0.0.0/8'), undefined)
  })
})

describe('the usage of a pool', () => {
  it('is scaled by its degraded objects only before release 18', () => {
    const { map } = cluster().state
    const stat = {
      ...NO_POOL_STAT,
      stats: { ...NO_OBJECTS, numObjectCopies: 4n, numObjectsDegraded: 2n },
      storeStats: { ...EMPTY_STORE_STATFS, dataStored: 1000n },
    }
    const stored = (release: number): bigint =>
      poolUsage(map, EMPTY_PG_MAP_DIGEST, expectDefined(map.pools.get(1n), 'a pool'), stat, release)
        .storedData
    assert.deepEqual([RELEASE.quincy, RELEASE.reef].map(stored), [1000n, 500n])
  })
})

describe('an option with the mask host:h1', () => {
  const mask = { ...NO_MASK, locationType: 'host', locationValue: 'h1' }
  const map = buildConfigMap([['osd', { key: '', name: 'osd_max_backfills', value: '3', mask }]])

  it('reaches an OSD that has moved there with the next version, whatever that changes', () => {
    const harness = cluster()
    let subscription = { what: 'config', start: 0n, onetime: false, place: '' }
    const commit = (version: bigint) => {
      const config = {
        ...configService.initial,
        map,
        previousMap: map,
        lastCommitted: version,
        previousVersion: version - 1n,
      }
      const context = testContext({ osdmap: harness.state, config })
      const {
        messages,
        next,
        place = subscription.place,
      } = expectDefined(subscribeConfig(context, sessionOf(0), subscription), 'a reply')
      subscription = { ...subscription, start: next, place }
      return messages
    }
    commit(1n)
    assert.deepEqual(commit(2n), [])
    harness.command({ prefix: 'osd crush move', name: 'osd.0', args: ['host=h1'] })
    assert.deepEqual(commit(3n), [{ _tag: 'MConfig', config: new Map([['osd_max_backfills', '3']]) }])
    assert.deepEqual(commit(4n), [])
  })

  it('is sent to the OSDs of that host only', () => {
    const context = testContext({ osdmap: cluster().state, config: { ...configService.initial, map } })
    const sent = [0, 1].flatMap(
      (osd) =>
        subscribeConfig(context, sessionOf(osd), { what: 'config', start: 0n, onetime: false })?.messages,
    )
    assert.deepEqual(sent, [
      { _tag: 'MConfig', config: new Map() },
      { _tag: 'MConfig', config: new Map([['osd_max_backfills', '3']]) },
    ])
  })
})

describe('upmap pairs of which one is redundant', () => {
  it('are all removed if the others put two shards on one host', () => {
    const harness = cluster()
    harness.command({ prefix: 'osd create' })
    harness.message({ ...bootOf(4), osdFeatures: FEATURES_20, metadata: new Map() }, sessionOf(4))
    harness.command({ prefix: 'osd crush add', id: 4, weight: 1, args: ['root=default', 'host=h0'] })
    const { up } = placement(harness)
    const spare = up.includes(4) ? 0 : 4
    assert.equal(
      harness.command({ prefix: 'osd pg-upmap-items', pgid: '1.0', id: [1, spare, spare, 1] }).code,
      0,
    )
    assert.deepEqual(placement(harness).up, up)
  })
})
