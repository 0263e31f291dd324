/** How long pools were available, as `osd pool availability-status` shows it after reports of a manager. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { initialOsdMap } from '#ceph/map/osd-map/initial.ts'
import { EMPTY_POOL } from '#ceph/map/osd-map/pool.ts'
import { EMPTY_PG_MAP_DIGEST, encodePgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { mgrstatService } from '#service/mgrstat/service.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { FSID, Harness, testOptions, testSession, loggedIn } from '#tools/harness/service/context.ts'

const ON = testOptions({ enable_availability_tracking: 'true' })
const OFF = testOptions()
const map = {
  ...initialOsdMap(FSID, utimeOfMs(0)),
  pools: new Map([[1n, EMPTY_POOL]]),
  poolNames: new Map([[1n, 'rbd']]),
}

const newCluster = (options = ON): Harness<'mgrstat'> =>
  Harness.created(
    mgrstatService,
    { release: RELEASE.tentacle, options },
    {
      mgr: { map: { activeGid: 10n, activeName: 'x' } } as never,
      osdmap: { ...osdmapService.initial, map },
    },
  )

/** The manager reports after `ms`; `isUsable` says whether all groups of the pool are active. */
const report = (cluster: Harness<'mgrstat'>, ms: number, isUsable = true): void => {
  cluster.wait(ms)
  const unavailablePgs = new Map([[1n, isUsable ? [] : [{ pool: 1n, seed: 0 }]]])
  cluster.message(
    {
      _tag: 'MMonMgrReport',
      version: 0n,
      healthChecks: new Map(),
      serviceMapBytes: Buffer.alloc(0),
      progressEvents: new Map(),
      gid: 10n,
      digestBytes: toBytes((w) => encodePgMapDigest(w, { ...EMPTY_PG_MAP_DIGEST, unavailablePgs })),
    },
    testSession(loggedIn('mgr', 'x')),
  )
}

const status = (cluster: Harness<'mgrstat'>): unknown =>
  JSON.parse(
    cluster.command({ prefix: 'osd pool availability-status', format: 'json' }).data.toString() || 'null',
  )

const row = {
  pool: 'rbd',
  uptime: 0,
  downtime: 0,
  mtbf: 0,
  mttr: 0,
  num_failures: 0,
  score: 1,
  available: true,
}

describe('osd pool availability-status', () => {
  it('counts whole seconds between reports without losing fractions', () => {
    const cluster = newCluster()
    report(cluster, 0)
    for (let i = 0; i < 4; i++) report(cluster, 2500)
    assert.deepEqual(status(cluster), [{ ...row, uptime: 10 }])
  })

  it('shows a pool’s mean time between failures and mean time to recovery', () => {
    const cluster = newCluster()
    report(cluster, 0)
    report(cluster, 90_000, false)
    report(cluster, 30_000, false)
    assert.deepEqual(status(cluster), [
      {
        ...{ pool: 'rbd', uptime: 90, downtime: 30, mtbf: 90, mttr: 30, num_failures: 1, score: 0.75 },
        available: false,
      },
    ])
    assert.equal(
      cluster.command({ prefix: 'osd pool availability-status' }).data.toString(),
      'POOL  UPTIME  DOWNTIME  NUMFAILURES  MTBF  MTTR  SCORE  AVAILABLE\n' +
        'rbd      90s       30s            1   90s   30s   0.75          0\n',
    )
  })

  it('starts from zero again for a pool whose status is cleared', () => {
    const cluster = newCluster()
    report(cluster, 0)
    report(cluster, 5000)
    const clear = (pool: string) => cluster.command({ prefix: 'osd pool clear-availability-status', pool })
    assert.deepEqual([clear('nosuch').text, clear('rbd').code], ["unrecognized pool 'nosuch'", 0])
    assert.deepEqual(status(cluster), [row])
  })

  it('refuses to clear a pool that no manager has reported', () => {
    const { code, text } = newCluster().command({ prefix: 'osd pool clear-availability-status', pool: 'rbd' })
    assert.deepEqual([code, text], [-2, "unrecognized pool 'rbd'"])
  })

  it('does not count the time while tracking is disabled', () => {
    const cluster = newCluster()
    report(cluster, 0)
    report(cluster, 5000)
    cluster.context = { ...cluster.context, options: OFF }
    report(cluster, 60_000)
    assert.match(cluster.command({ prefix: 'osd pool availability-status' }).text, /tracking is disabled/)
    cluster.context = { ...cluster.context, options: ON }
    report(cluster, 1000)
    assert.deepEqual(status(cluster), [{ ...row, uptime: 6 }])
  })
})
